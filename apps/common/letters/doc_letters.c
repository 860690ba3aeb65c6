#include "apps/common/letters/doc_letters.h"

#include <stdio.h>

#include "apps/common/letters/doc_tables.h"
#include "base/scoped.h"
#include "rules/model/civil.h"
#include "rules/model/num.h"

enum { ARENA_MAX = 1 << 30, TEXT_BYTES_MAX = 1 << 20 };

struct writer {
    struct letters *letters;
    struct labels labels;
    const struct doc_head *head;
    json_t *fields; /* of the head */
};

/* ---- values ---- */

static const char *quantity_text(const struct locale *locale, int128 count, unsigned decimals,
                                 const char *unit)
{
    return arena_printf(locale->arena, "%s%s%s", locale_number(locale, count, decimals, 0),
                        unit[0] == '\0' ? "" : "\u00a0", locale_unit(unit));
}

/* "12.50 EUR", "0.23000 EUR/km", "3.000 m3". */
static const char *amount_text(const struct locale *locale, const char *text)
{
    const size_t size = strcspn(text, " ");
    const char *unit = text + size + (text[size] != '\0');
    int128 count = 0;
    unsigned decimals = 0;
    if (num_decimal_parse(bytes_of(text, size), &count, &decimals) != NUM_OK) {
        return text;
    }
    if (strcmp(unit, "EUR") != 0 && strncmp(unit, "EUR/", strlen("EUR/")) != 0) {
        return strcmp(unit, "Wh") == 0 ? quantity_text(locale, count, decimals + 3, "kWh")
                                       : quantity_text(locale, count, decimals, unit);
    }
    const char *per = strchr(unit, '/');
    return arena_printf(
        locale->arena, "%s%s%s",
        locale_euros(locale, locale_number(locale, count, decimals, decimals < 2 ? decimals : 2)),
        per == NULL ? "" : "/", per == NULL ? "" : locale_unit(per + 1));
}

static const char *choice_text(const struct writer *w, const char *field, const char *word)
{
    const struct locale *locale = &w->letters->document.locale;
    struct arena *a = locale->arena;
    const char *own = labels_find(&w->labels, locale, arena_printf(a, "choice.%s.%s", field, word));
    const char *shared = labels_find(&w->labels, locale, arena_printf(a, "choice.%s", word));
    return own != NULL ? own : shared != NULL ? shared : word;
}

/* NULL: the row lacks this optional field. */
static const char *value_text(const struct writer *w, const char *field, enum doc_field type)
{
    const struct locale *locale = &w->letters->document.locale;
    const json_t *value = json_object_get(w->fields, field);
    const char *text = strcmp(field, "number") == 0 ? w->head->number : json_string_value(value);
    int32_t day = 0;
    if (json_is_integer(value)) { /* it may be a year, so it has no groups */
        return arena_printf(locale->arena, "%lld", json_integer_value(value));
    }
    if (json_is_boolean(value)) {
        return choice_text(w, field, json_is_true(value) ? "true" : "false");
    }
    if (text == NULL) {
        return NULL;
    }
    if (type == DOC_FIELD_DATE && civil_day_parse(bytes_text(text), &day) == NUM_OK) {
        return locale_day(locale, day);
    }
    if (type == DOC_FIELD_AMOUNT) {
        return amount_text(locale, text);
    }
    return type == DOC_FIELD_CHOICE ? choice_text(w, field, text) : text;
}

/* Puts values in the place of {field} and {name}. *ret is NULL if a field is absent. */
static err fill(const struct writer *w, struct bytes pattern, const char **ret)
{
    struct letters *l = w->letters;
    const char *rest = arena_text(&l->arena, pattern);
    struct buf text;
    bool complete = true;
    buf_init_in(&text, &l->arena, TEXT_BYTES_MAX);
    for (const char *open; (open = strchr(rest, '{')) != NULL;) {
        const struct bytes name = bytes_of(open + 1, strcspn(open + 1, "}"));
        const char *field = arena_text(&l->arena, name);
        const enum doc_field type = doc_field_of(&l->law, field);
        if (open[1 + name.size] != '}' || (type == DOC_FIELD_NONE && strcmp(field, "name") != 0)) {
            return err_fail(&l->session.why, ERR_INVALID,
                            "a label of letter.%s has {%.40s}, which is neither {name} nor a plain "
                            "field of doc_head",
                            l->kind, field);
        }
        const char *value =
            type == DOC_FIELD_NONE ? l->document.recipient.name : value_text(w, field, type);
        complete = complete && value != NULL;
        buf_put(&text, rest, (size_t)(open - rest));
        buf_put_text(&text, value == NULL ? "" : value);
        rest = open + name.size + 2;
    }
    buf_put_text(&text, rest);
    *ret = complete ? arena_text(&l->arena, buf_bytes(&text)) : NULL;
    return err_ok();
}

/* ---- a letter ---- */

static err require_label(const struct writer *w, const char *key, const char *found)
{
    return found != NULL ? err_ok()
                         : err_fail(&w->letters->session.why, ERR_INVALID,
                                    "%s needs the label %s; name its file with --presentation",
                                    w->head->number, key);
}

static err find_label(const struct writer *w, const char *suffix, const char **ret)
{
    struct letters *l = w->letters;
    const char *key = arena_printf(&l->arena, "letter.%s%s", l->kind, suffix);
    *ret = labels_find(&w->labels, &l->document.locale, key);
    return require_label(w, key, *ret);
}

static err put_text(const struct writer *w)
{
    struct document *d = &w->letters->document;
    const char *pattern = NULL;
    const char *text = NULL;
    TRY(find_label(w, "", &pattern));
    TRY(fill(w, bytes_text(pattern), &text));
    document_title(d, text == NULL ? w->head->number : text);
    TRY(find_label(w, ".text", &pattern));
    while (pattern[0] != '\0') {
        const size_t size = strcspn(pattern, "\n");
        TRY(fill(w, bytes_of(pattern, size), &text));
        document_text(d, STYLE_NORMAL, text);
        pattern += size + (pattern[size] != '\0');
    }
    return err_ok();
}

static err put_lines(const struct writer *w)
{
    struct document *d = &w->letters->document;
    const struct locale *locale = &d->locale;
    int64_t sum = 0;
    document_table(d, "lrr");
    for (const struct doc_line *l = w->head->lines; l != NULL; l = l->next) {
        const char *name = doc_line_name(l, &w->labels, locale);
        TRY(require_label(w, arena_printf(locale->arena, "item.%s", l->item), name));
        DOCUMENT_ROW(d, STYLE_NORMAL, name,
                     l->unit == NULL
                         ? ""
                         : quantity_text(locale, l->quantity, DOC_QUANTITY_DECIMALS, l->unit),
                     l->has_net ? locale_money(locale, l->net) : "");
        sum += l->net;
    }
    if (w->head->has_net && sum != w->head->net) {
        return err_fail(&w->letters->session.why, ERR_CONFLICT,
                        "%s: its lines add up to %s EUR, but its `net` is %s EUR", w->head->number,
                        locale_digits(locale->arena, sum, EUR_DECIMALS, EUR_DECIMALS),
                        locale_digits(locale->arena, w->head->net, EUR_DECIMALS, EUR_DECIMALS));
    }
    if (w->head->has_net) {
        DOCUMENT_ROW(d, STYLE_STRONG, document_phrase(d, PHRASE_REMITTANCE_TOTAL),
                     locale_money(locale, sum));
    }
    return err_ok();
}

static err write_letter(const struct writer *w)
{
    struct letters *l = w->letters;
    const struct doc_head *head = w->head;
    struct document *d = &l->document;
    char issued[CIVIL_DATE_TEXT_MAX];
    civil_day_print(head->issued, issued);
    const char *facts = arena_printf(&l->arena, "kind=%s issued=%s net=%lld lines=%zu", head->kind,
                                     issued, (long long)head->net, head->line_count);
    if (!l->date_given) {
        l->date = head->issued;
    }
    TRY(letters_begin(l, &(struct letter){.id = {"letter", head->number, head->who, facts}}));
    document_fact(d, document_phrase(d, PHRASE_OUR_REFERENCE), head->number);
    TRY(put_text(w));
    if (head->lines != NULL) {
        TRY(put_lines(w));
    }
    l->total_cents += head->net + head->tax;
    return letters_end(l, arena_printf(&l->arena, "%s-%s", head->number, head->who));
}

/* A year, the first day, or else a document's number. */
static struct doc_query query_of(const struct letters *l)
{
    struct doc_query q = {l->kind, NULL, INT32_MIN, INT32_MAX, &l->to, l->local};
    const char *text = l->selection;
    char day[CIVIL_DATE_TEXT_MAX];
    if (text == NULL || civil_day_parse(bytes_text(text), &q.first) == NUM_OK) {
        return q;
    }
    q.first = INT32_MIN;
    if (strlen(text) == 4 && strspn(text, "0123456789") == 4) {
        (void)snprintf(day, sizeof day, "%s-01-01", text);
        const bool starts = civil_day_parse(bytes_text(day), &q.first) == NUM_OK;
        (void)snprintf(day, sizeof day, "%s-12-31", text);
        if (starts && civil_day_parse(bytes_text(day), &q.end) == NUM_OK) {
            q.end++;
            return q;
        }
    }
    return (struct doc_query){l->kind, text, INT32_MIN, INT32_MAX, &l->to, l->local};
}

static err write_all(struct writer *w, struct arena *a)
{
    struct letters *l = w->letters;
    const struct doc_query query = query_of(l);
    struct doc_list all;
    TRY(labels_read(given_value(l->session.given, "presentation"), l->law.programs[0], &w->labels,
                    &l->session.why));
    TRY(doc_tables_read(&l->law, &query, a, &all));
    if (query.number != NULL && all.count == 0) {
        return err_fail(
            &l->session.why, ERR_NOT_FOUND,
            "%s has no %s '%s' that this profile may read; give a number, a year or a first day",
            l->contract, l->kind, query.number);
    }
    if (all.count == 0 && l->to.count > 0) {
        return err_fail(&l->session.why, ERR_NOT_FOUND,
                        "%s has no %s for those recipients that this profile may read; check --to",
                        l->contract, l->kind);
    }
    if (all.partial && l->to.count == 0) {
        session_note_filtered("the letters to others are missing; " DOC_READERS_HINT);
    }
    err e = err_ok();
    for (w->head = all.first; w->head != NULL && !failed(e); w->head = w->head->next) {
        w->fields = json_loads(w->head->fields, JSON_ALLOW_NUL, NULL);
        e = write_letter(w);
        json_decref(w->fields);
    }
    return e;
}

err doc_letters_write(struct letters *l)
{
    struct writer w = {.letters = l};
    SCOPED(arena) arena = arena_empty(ARENA_MAX);
    const err e = write_all(&w, &arena);
    labels_done(&w.labels);
    return e;
}
