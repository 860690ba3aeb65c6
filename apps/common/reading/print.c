/* The reading version on a terminal. */
#include "apps/common/reading/reading.h"

#include <stdio.h>

#include "apps/common/reading/parts.h"
#include "input/json_access.h"

enum { LINE_WIDTH = 100, INDENT = 2, DETAIL_INDENT = 6, CLAUSE_INDENT = 9 };

static size_t width_of(const char *text, size_t size)
{
    size_t count = 0;
    for (size_t i = 0; i < size; i++) {
        count += (text[i] & 0xC0) != 0x80;
    }
    return count;
}

/* Breaks the text at blanks. `mark` stands in the margin of its first line. */
static void paragraph(const char *mark, size_t indent, const char *text)
{
    size_t column = (size_t)printf("%-*s", (int)indent, mark);
    for (bool is_first = true; *text != '\0'; is_first = false) {
        const size_t size = strcspn(text, " \n");
        const size_t width = width_of(text, size);
        if (!is_first && column + 1 + width > LINE_WIDTH) {
            column = (size_t)printf("\n%*s", (int)indent, "") - 1;
        } else if (!is_first) {
            column += (size_t)printf(" ");
        }
        printf("%.*s", (int)size, text);
        column += width;
        text += size + (text[size] != '\0');
    }
    putchar('\n');
}

static void heading(const char *text)
{
    printf("\n== %s\n\n", text);
}

static void print_texts(const json_t *texts, const char *mark, size_t indent)
{
    for (size_t i = 0; i < json_array_size(texts); i++) {
        paragraph(mark, indent, json_string_value(json_array_get(texts, i)));
    }
}

static void print_facts(const json_t *facts, size_t indent, const struct locale *l)
{
    JSON_EACH (f, facts) {
        paragraph("", indent,
                  SAID(l, LABEL_PAIR, json_get_text(f, "label"), json_get_text(f, "value")));
    }
}

static void print_section(const struct translation *title, const json_t *facts,
                          const struct locale *l)
{
    if (json_array_size(facts) > 0) {
        heading(locale_word(l, title));
        print_facts(facts, INDENT, l);
    }
}

static void print_change(const json_t *item, const struct locale *l)
{
    const char *before = json_get_text_or_null(item, "before");
    const char *after = json_get_text_or_null(item, "after");
    paragraph("", INDENT, json_get_text(item, "label"));
    if (before == NULL || after == NULL) {
        paragraph("", DETAIL_INDENT,
                  before == NULL ? SAID(l, READING_NEW, after) : SAID(l, READING_GONE, before));
    } else if (strcmp(before, after) == 0) {
        paragraph("", DETAIL_INDENT, after);
    } else {
        paragraph("", DETAIL_INDENT, SAID(l, READING_BEFORE, before));
        paragraph("", DETAIL_INDENT, SAID(l, READING_AFTER, after));
    }
    if (json_get_text(item, "note")[0] != '\0') {
        paragraph("", DETAIL_INDENT, json_get_text(item, "note"));
    }
}

static const char *number_in(const json_t *object, const char *key, const struct locale *l)
{
    return locale_digits(l->arena, json_get_int(object, key), 0, 0);
}

static void print_changes(const json_t *changes, const struct locale *l)
{
    const json_t *items = json_object_get(changes, "items");
    heading(SAID(l, READING_CHANGES, number_in(changes, "compared_with", l)));
    for (size_t i = 0; i < json_array_size(items); i++) {
        print_change(json_array_get(items, i), l);
    }
    if (json_array_size(items) == 0) {
        paragraph("", INDENT, locale_word(l, READING_NO_CHANGES));
    }
    if (json_get_int(changes, "other_parts") > 0) {
        paragraph("", INDENT, SAID(l, READING_OTHER_CHANGES, number_in(changes, "other_parts", l)));
    }
}

/* `annex` is "" for the main part. The title is left out with an empty part. */
static void print_clauses(const json_t *clauses, const char *annex, const char *title,
                          const struct locale *l)
{
    JSON_EACH (c, clauses) {
        if (strcmp(json_get_text(c, "annex"), annex) != 0) {
            continue;
        }
        if (title != NULL) {
            heading(title);
            title = NULL;
        }
        paragraph(arena_printf(l->arena, "  %s ", json_get_text(c, "number")), CLAUSE_INDENT,
                  json_get_text(c, "title"));
        if (json_get_text(c, "note")[0] != '\0') {
            paragraph("", CLAUSE_INDENT + INDENT, json_get_text(c, "note"));
        }
    }
}

static void print_action(const json_t *a, const struct locale *l)
{
    const json_t *refusals = json_object_get(a, "refusals");
    const char *label = json_get_text(a, "label");
    const char *clause = json_get_text(a, "clause");
    const char *text =
        SAID(l, LABEL_PAIR, clause[0] == '\0' ? label : SAID(l, READING_CITES, label, clause),
             json_get_text(a, "signers"));
    if (json_array_size(refusals) > 0) {
        text = arena_printf(l->arena, "%s %s", text, locale_word(l, READING_REFUSALS));
    }
    paragraph("-", INDENT, text);
    for (size_t i = 0; i < json_array_size(refusals); i++) {
        paragraph("", DETAIL_INDENT,
                  SAID(l, READING_QUOTED, json_string_value(json_array_get(refusals, i))));
    }
}

static void print_part(const json_t *reading, const char *annex, const struct translation *title,
                       const struct locale *l)
{
    const json_t *actions = json_object_get(reading, "actions");
    bool is_first = true;
    print_clauses(json_object_get(reading, "clauses"), annex, locale_word(l, title), l);
    for (size_t i = 0; i < json_array_size(actions); i++) {
        if (strcmp(json_get_text(json_array_get(actions, i), "annex"), annex) == 0) {
            if (is_first) {
                printf("\n%s %s\n\n", annex[0] == '\0' ? "==" : "--",
                       locale_word(l, READING_ACTIONS));
            }
            is_first = false;
            print_action(json_array_get(actions, i), l);
        }
    }
}

static void print_example(const json_t *steps, const struct locale *l)
{
    for (size_t i = 0; i < json_array_size(steps); i++) {
        const json_t *step = json_array_get(steps, i);
        if (i == 0) {
            heading(locale_word(l, READING_EXAMPLE));
        }
        paragraph(arena_printf(l->arena, "%2zu.", i + 1), INDENT + INDENT,
                  json_get_text(step, "label"));
        print_facts(json_object_get(step, "facts"), DETAIL_INDENT, l);
        print_texts(json_object_get(step, "results"), "    >", DETAIL_INDENT);
    }
}

void reading_print_changes(const json_t *reading, const struct locale *locale)
{
    if (json_is_object(json_object_get(reading, "changes"))) {
        print_changes(json_object_get(reading, "changes"), locale);
        heading(locale_word(locale, READING_SCOPE));
        print_texts(json_object_get(reading, "scope"), "-", INDENT);
    }
}

void reading_print(const json_t *reading, const struct locale *locale)
{
    const json_t *retention = json_object_get(reading, "retention");
    const char *name = json_get_text(reading, "contract");
    const char *title = json_get_text(reading, "title");
    int32_t effective = 0;
    (void)rules_day_parse(bytes_text(json_get_text(reading, "effective")), &effective);
    paragraph("", 0, title[0] == '\0' ? name : SAID(locale, LABEL_PAIR, name, title));
    paragraph("", 0,
              SAID(locale, READING_VERSION, number_in(reading, "version", locale),
                   locale_day(locale, effective)));
    paragraph("", 0, locale_word(locale, READING_CAVEAT));
    if (json_array_size(json_object_get(reading, "warnings")) > 0) {
        putchar('\n');
        print_texts(json_object_get(reading, "warnings"), "!", INDENT);
    }
    reading_print_changes(reading, locale);
    print_section(READING_ROLES, json_object_get(reading, "roles"), locale);
    print_section(READING_SETTINGS, json_object_get(reading, "settings"), locale);
    print_part(reading, "", READING_CLAUSES, locale);
    heading(locale_word(locale, READING_RETENTION));
    print_facts(json_object_get(retention, "periods"), INDENT, locale);
    print_texts(json_object_get(retention, "notes"), "-", INDENT);
    print_example(json_object_get(reading, "example"), locale);
    print_part(reading, "bank", READING_ANNEX_BANK, locale);
    print_part(reading, "retention", READING_ANNEX_RETENTION, locale);
    if (json_array_size(json_object_get(retention, "tables")) > 0) {
        printf("\n-- %s\n\n", locale_word(locale, READING_UNLIMITED));
        print_texts(json_object_get(retention, "tables"), "-", INDENT);
    }
}
