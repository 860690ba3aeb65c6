#include "cli/template/settings.h"

#include <ctype.h>
#include <stdio.h>

#include "cli/template/settings_reader.h"
#include "rules/rules.h"

static const char *const KEYS[SETTING_KINDS] = {
    "name", "title", "effective", "zone", "exact_reads", "parties", "terms", "uses", "measures"};

/* ---- access ---- */

const struct template_setting *template_settings_find(const struct template_settings *s,
                                                      enum setting_kind kind, const char *name)
{
    for (size_t i = 0; i < s->count; i++) {
        if (s->list[i].kind == kind && strcmp(s->list[i].name, name) == 0) {
            return &s->list[i];
        }
    }
    return NULL;
}

err template_settings_complete(struct template_settings *s, const struct template_settings *more,
                               struct errtext *reterr)
{
    for (size_t i = 0; i < more->count; i++) {
        if (template_settings_find(s, more->list[i].kind, more->list[i].name) == NULL) {
            TRY(template_settings_put(s, more->list[i], reterr));
        }
    }
    return err_ok();
}

const char *template_settings_text(const struct template_settings *s, enum setting_kind kind,
                                   const char *name)
{
    const struct template_setting *found = template_settings_find(s, kind, name);
    return found == NULL ? NULL : found->values[0].text;
}

err template_settings_put(struct template_settings *s, struct template_setting setting,
                          struct errtext *reterr)
{
    const struct template_setting *found = template_settings_find(s, setting.kind, setting.name);
    if (found == NULL && s->count == SETTINGS_COUNT_MAX) {
        return err_fail(reterr, ERR_LIMIT, "more than %d settings", SETTINGS_COUNT_MAX);
    }
    s->list[found == NULL ? s->count++ : (size_t)(found - s->list)] = setting;
    return err_ok();
}

struct template_setting setting_of(enum setting_kind kind, const char *name, const char *text,
                                   struct arena *a)
{
    struct setting_value *value = arena_new(a, 1, sizeof *value);
    *value = (struct setting_value){text, SETTING_UNDATED};
    return (struct template_setting){.kind = kind, .name = name, .values = value, .count = 1};
}

bool setting_equal(const struct template_setting *a, const struct template_setting *b)
{
    bool equal = a->count == b->count;
    for (size_t i = 0; equal && i < a->count; i++) {
        equal = a->values[i].from == b->values[i].from &&
                strcmp(a->values[i].text, b->values[i].text) == 0;
    }
    return equal;
}

bool setting_is_obsolete_term(const struct template_setting *s)
{
    return s->kind == SETTING_TERM && strcmp(s->name, "separate_doubts") == 0;
}

err setting_refuse(const struct template_setting *s, struct errtext *reterr, const char *fmt, ...)
{
    char why[ERR_TEXT_MAX];
    va_list args;
    va_start(args, fmt);
    (void)vsnprintf(why, sizeof why, fmt, args);
    va_end(args);
    const err e = err_fail(reterr, ERR_INVALID, "%s%s%s: %s", KEYS[s->kind],
                           s->name[0] == '\0' ? "" : ".", s->name, why);
    return s->line == 0 ? e : err_wrapf(reterr, e, "line %zu", s->line);
}

/* ---- printing ---- */

const char *setting_key(const struct template_setting *s, struct arena *a)
{
    return s->kind < SETTING_PARTY ? KEYS[s->kind]
                                   : arena_printf(a, "%s.%s", KEYS[s->kind], s->name);
}

const char *setting_day(int32_t day, struct arena *a)
{
    char text[11];
    rules_day_print(day, text);
    return arena_text(a, bytes_text(text));
}

const char *setting_dated(const char *text, int32_t from, struct arena *a)
{
    char day[11];
    if (from == SETTING_UNDATED) {
        return text;
    }
    rules_day_print(from, day);
    return arena_printf(a, "%s from %s", text, day);
}

const char *setting_display(const struct template_setting *s, struct arena *a)
{
    struct buf out;
    buf_init_in(&out, a, SETTINGS_BYTES_MAX);
    for (size_t i = 0; i < s->count; i++) {
        buf_printf(&out, "%s%s", i == 0 ? "" : ", ",
                   setting_dated(s->values[i].text, s->values[i].from, a));
    }
    return arena_text(a, buf_bytes(&out));
}

const char *setting_quote(const char *text, struct arena *a)
{
    char *quoted = arena_new(a, 2 * strlen(text) + 3, 1);
    char *to = quoted;
    *to++ = '"';
    for (; *text != '\0'; text++) {
        if (*text == '"' || *text == '\\') {
            *to++ = '\\';
        }
        *to++ = *text;
    }
    *to = '"';
    return quoted;
}

static void print_values(const struct template_setting *s, struct buf *out)
{
    struct arena a;
    arena_init(&a, (size_t)64 * SETTINGS_BYTES_MAX);
    buf_put_text(out, s->count > 1 ? "[" : "");
    for (size_t i = 0; i < s->count; i++) {
        const char *text = setting_dated(s->values[i].text, s->values[i].from, &a);
        const bool plain = isalnum((unsigned char)text[0]) && !settings_is_null(text) &&
                           strpbrk(text, ":#,?[]{}") == NULL && text[strlen(text) - 1] != ' ';
        buf_printf(out, "%s%s", i == 0 ? "" : ", ", plain ? text : setting_quote(text, &a));
    }
    buf_put_text(out, s->count > 1 ? "]\n" : "\n");
    arena_done(&a);
}

void template_settings_print(const struct template_settings *s, const char *prefix, struct buf *out)
{
    for (enum setting_kind kind = 0; kind < SETTING_KINDS; kind++) {
        const bool nested = kind >= SETTING_PARTY;
        const char *indent = nested ? "  " : "";
        size_t printed = 0;
        for (const struct template_setting *one = s->list; one < s->list + s->count; one++) {
            if (one->kind != kind) {
                continue;
            }
            if (nested && printed++ == 0) {
                buf_printf(out, "%s%s:\n", prefix, KEYS[kind]);
            }
            for (const char *line = one->comment; line != NULL && *line != '\0';) {
                const size_t size = strcspn(line, "\n");
                buf_printf(out, "%s%s# %.*s\n", prefix, indent, (int)size, line);
                line += size + (line[size] == '\n');
            }
            buf_printf(out, "%s%s%s%s: ", prefix, indent, one->is_omitted ? "# " : "",
                       nested ? one->name : KEYS[kind]);
            print_values(one, out);
        }
    }
}

/* ---- parsing ---- */

static err read_value(const struct settings_reader *r, const struct template_setting *s,
                      struct setting_value *ret)
{
    static const char FROM[] = " from ";
    if (r->text == NULL) {
        return setting_refuse(s, r->why, "%s",
                              isdigit((unsigned char)s->name[0])
                                  ? "a comma ends a value here; write decimals with a point"
                                  : "expected one value (not empty, nested or an alias)");
    }
    *ret = (struct setting_value){r->text, SETTING_UNDATED};
    const char *last = strrchr(r->text, ' ');
    const size_t before = last == NULL ? 0 : (size_t)(last + 1 - r->text);
    if (s->kind != SETTING_TERM || before < strlen(FROM) || !isdigit((unsigned char)last[1]) ||
        strncmp(last + 1 - strlen(FROM), FROM, strlen(FROM)) != 0) {
        return err_ok();
    }
    ret->text = arena_text(r->arena, bytes_of(r->text, before - strlen(FROM)));
    return rules_day_parse(bytes_text(last + 1), &ret->from)
               ? err_ok()
               : setting_refuse(s, r->why, "'%s' is not a date; write YYYY-MM-DD", last + 1);
}

static err read_list(struct settings_reader *r, struct template_setting *s,
                     struct setting_value *values)
{
    TRY(settings_reader_next(r));
    for (s->count = 0; s->count == 0 || r->type != YAML_SEQUENCE_END_EVENT; s->count++) {
        if (s->count == SETTING_VALUES_MAX) {
            return setting_refuse(s, r->why, "more than %d values", SETTING_VALUES_MAX);
        }
        TRY(read_value(r, s, &values[s->count]));
        if (s->count > 0 && values[s->count].from <= values[s->count - 1].from) {
            return setting_refuse(s, r->why,
                                  "each further value needs a later date, and decimals follow a "
                                  "point: [5.5 pct, 6 pct from 2027-01-01]");
        }
        TRY(settings_reader_next(r));
    }
    return err_ok();
}

static err read_setting(struct settings_reader *r, enum setting_kind kind, const char *name)
{
    struct setting_value *values = arena_new(r->arena, SETTING_VALUES_MAX, sizeof *values);
    struct template_setting s = {
        .kind = kind, .name = name, .values = values, .count = 1, .line = r->line};
    const struct template_setting *first = template_settings_find(r->settings, kind, name);
    if (first != NULL) {
        return setting_refuse(&s, r->why, "already set on line %zu", first->line);
    }
    TRY(settings_reader_next(r));
    TRY(kind == SETTING_TERM && r->type == YAML_SEQUENCE_START_EVENT ? read_list(r, &s, values)
                                                                     : read_value(r, &s, values));
    return template_settings_put(r->settings, s, r->why);
}

err settings_read_section(struct settings_reader *r, enum setting_kind kind)
{
    TRY(settings_reader_next(r));
    if (r->type == YAML_SCALAR_EVENT && r->text == NULL) {
        return err_ok(); /* all of its lines were deleted */
    }
    TRY(settings_reader_expect(r, YAML_MAPPING_START_EVENT));
    TRY(settings_reader_next(r));
    while (r->text != NULL) {
        TRY(read_setting(r, kind, r->text));
        TRY(settings_reader_next(r));
    }
    return settings_reader_expect(r, YAML_MAPPING_END_EVENT);
}

static err read_document(struct settings_reader *r)
{
    TRY(settings_reader_next(r));
    while (r->text != NULL) {
        enum setting_kind kind = 0;
        while (kind < SETTING_KINDS && strcmp(KEYS[kind], r->text) != 0) {
            kind++;
        }
        if (kind == SETTING_KINDS) {
            return err_fail(r->why, ERR_INVALID,
                            "line %zu: unknown key '%s'; use name, title, effective or zone, or "
                            "indent it with spaces under parties, terms, uses or measures",
                            r->line, r->text);
        }
        TRY(kind < SETTING_PARTY ? read_setting(r, kind, "") : settings_read_section(r, kind));
        TRY(settings_reader_next(r));
    }
    return err_ok();
}

err template_settings_parse(struct bytes yaml, struct arena *a, struct template_settings *ret,
                            struct errtext *reterr)
{
    struct settings_reader r = {.arena = a, .settings = ret, .why = reterr};
    ret->count = 0;
    if (yaml.size == 0) {
        return err_fail(reterr, ERR_INVALID, "is empty; --print-settings prints an example");
    }
    return settings_reader_run(&r, yaml, read_document);
}
