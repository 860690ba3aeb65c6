#include "apps/energy/keys/key_layout.h"

#include <string.h>
#include <unistd.h>

#include "config/config_file.h"

enum { DECIMALS_MAX = 9, METER_DIGITS_MAX = 40, TEMPLATE_BYTES_MAX = 400 };

#define FIELD(f) (1U << (f))

static const char *const FIELD_NAMES[KEY_FIELDS] = {
    "operation", "producer", "YYYY",   "MM",           "DD",    "last_DD",
    "hh",        "mm",       "offset", "hour_of_year", "meter", "coefficient",
};

/* The file's values. */
struct settings {
    const char *title, *coefficients, *unit, *stamped, *decimal, *line_end;
    const char *file, *header, *header_each, *row, *row_each;
    uint32_t decimals, meter_digits;
    bool final_line_end, expects_whole;
};

#define SETTING(key, type, ...)                                                                    \
    {.name = #key, .offset = offsetof(struct settings, key), .kind = (type), __VA_ARGS__}

static const struct config_key KEYS[] = {
    SETTING(title, CONFIG_TEXT, .needed = false),
    SETTING(coefficients, CONFIG_TEXT, .needed = true, .meaning = "quarter_hour, hour or key"),
    SETTING(unit, CONFIG_TEXT, .needed = true, .meaning = "percent or fraction"),
    SETTING(decimals, CONFIG_U32, .needed = true, .most = DECIMALS_MAX, .meaning = "0 to 9"),
    SETTING(decimal, CONFIG_TEXT, .needed = false),
    SETTING(stamped, CONFIG_TEXT, .needed = false),
    SETTING(meter_digits, CONFIG_U32, .most = METER_DIGITS_MAX),
    SETTING(expects_whole, CONFIG_BOOL, .needed = false),
    SETTING(file, CONFIG_TEXT, .needed = true, .meaning = "the name of the file to write"),
    SETTING(header, CONFIG_TEXT, .needed = false),
    SETTING(header_each, CONFIG_TEXT, .needed = false),
    SETTING(row, CONFIG_TEXT, .needed = true, .meaning = "the template of a line"),
    SETTING(row_each, CONFIG_TEXT, .needed = false),
    SETTING(line_end, CONFIG_TEXT, .needed = false),
    SETTING(final_line_end, CONFIG_BOOL, .needed = false),
};

static const struct settings DEFAULTS = {
    .stamped = "start", .decimal = "comma", .line_end = "crlf", .final_line_end = true};

static const struct config_schema SCHEMA = {
    .not_a_mapping = "a layout has lines such as `coefficients: quarter_hour`",
    .keys = KEYS,
    .key_count = sizeof KEYS / sizeof *KEYS,
    .defaults = &DEFAULTS,
    .flat = true,
};

struct compiler {
    struct arena *arena;
    struct errtext *why;
    unsigned used; /* the fields of the last template */
};

static err compile(struct compiler *c, const char *key, const char *text, unsigned allowed,
                   const struct key_part **ret)
{
    c->used = 0;
    if (text != NULL && strlen(text) > TEMPLATE_BYTES_MAX) {
        return err_fail(c->why, ERR_LIMIT, "`%s` has more than %d bytes", key, TEMPLATE_BYTES_MAX);
    }
    while (text != NULL) {
        struct key_part *part = arena_new(c->arena, 1, sizeof *part);
        part->text = bytes_of(text, strcspn(text, "{"));
        *ret = part;
        ret = &part->next;
        text += part->text.size;
        if (*text == '\0') {
            break;
        }
        const struct bytes name = bytes_of(text + 1, strcspn(text + 1, "}"));
        while (part->field < KEY_FIELDS &&
               !bytes_equal(name, bytes_text(FIELD_NAMES[part->field]))) {
            part->field++;
        }
        if ((allowed & FIELD(part->field)) == 0 || text[name.size + 1] != '}') {
            return err_fail(c->why, ERR_INVALID,
                            "`%s` cannot have {%.*s}; see docs/reference/key-files.md", key,
                            (int)name.size, (const char *)name.data);
        }
        c->used |= FIELD(part->field);
        text += name.size + 2;
    }
    return err_ok();
}

static err compile_templates(struct compiler *c, const struct settings *s, struct key_layout *l)
{
    const unsigned meter = FIELD(KEY_METER);
    const unsigned coefficient = FIELD(KEY_COEFFICIENT);
    TRY(compile(c, "file", s->file, FIELD(KEY_HOUR) - 1, &l->file));
    l->per_producer = (c->used & FIELD(KEY_PRODUCER)) != 0;
    const unsigned absent = l->per_producer ? 0 : FIELD(KEY_PRODUCER);
    const unsigned of_file = (FIELD(KEY_HOUR) - 1) & ~absent;
    const unsigned of_row = l->source == KEY_STATIC ? of_file : (meter - 1) & ~absent;
    const unsigned of_consumer = of_row | meter | coefficient;
    TRY(compile(c, "header", s->header, of_file, &l->header));
    TRY(compile(c, "header_each", s->header_each, of_file | meter, &l->header_each));
    TRY(compile(c, "row", s->row, s->row_each == NULL ? of_consumer : of_row, &l->row));
    if (s->row_each != NULL) {
        TRY(compile(c, "row_each", s->row_each, of_consumer, &l->row_each));
    }
    if ((c->used & coefficient) == 0) {
        return err_fail(c->why, ERR_INVALID, "`%s` needs {coefficient}",
                        s->row_each == NULL ? "row" : "row_each");
    }
    if (strchr(s->file, '/') != NULL || s->file[0] == '.' || s->file[0] == '\0') {
        return err_fail(c->why, ERR_INVALID, "`file` is a name without a folder or a leading dot");
    }
    return err_ok();
}

static err is_first(struct compiler *c, const char *key, const char *value,
                    const char *const words[2], bool *ret)
{
    *ret = strcmp(value, words[0]) == 0;
    return *ret || strcmp(value, words[1]) == 0
               ? err_ok()
               : err_fail(c->why, ERR_INVALID, "`%s` is %s or %s", key, words[0], words[1]);
}

static err convert(struct compiler *c, const struct settings *s, struct key_layout *l)
{
    static const char *const SOURCES[] = {"quarter_hour", "hour", "key"};
    bool is_comma = false;
    *l = (struct key_layout){.final_line_end = s->final_line_end,
                             .expects_whole = s->expects_whole,
                             .decimals = s->decimals,
                             .meter_digits = s->meter_digits};
    while (l->source < KEY_STATIC && strcmp(s->coefficients, SOURCES[l->source]) != 0) {
        l->source++;
    }
    if (strcmp(s->coefficients, SOURCES[l->source]) != 0) {
        return err_fail(c->why, ERR_INVALID, "`coefficients` is quarter_hour, hour or key");
    }
    TRY(is_first(c, "unit", s->unit, (const char *[]){"percent", "fraction"}, &l->is_percent));
    TRY(is_first(c, "stamped", s->stamped, (const char *[]){"end", "start"}, &l->stamps_end));
    TRY(is_first(c, "line_end", s->line_end, (const char *[]){"crlf", "lf"}, &l->uses_crlf));
    TRY(is_first(c, "decimal", s->decimal, (const char *[]){"comma", "point"}, &is_comma));
    l->decimal_sign = is_comma ? ',' : '.';
    return compile_templates(c, s, l);
}

static err load_settings(const char *name, struct arena *a, struct settings *ret,
                         struct errtext *reterr)
{
    const char *names = "";
    for (const struct delivered_layout *d = DELIVERED_LAYOUTS; d->name != NULL; d++) {
        if (strcmp(d->name, name) == 0) {
            return config_text_load(&SCHEMA, (struct config_text){name, bytes_text(d->text)}, ret,
                                    a, reterr);
        }
        names = arena_printf(a, "%s%s, ", names, d->name);
    }
    if (access(name, F_OK) != 0) {
        return err_fail(reterr, ERR_INVALID, "there is no layout '%s'; give %sor a file", name,
                        names);
    }
    return config_file_load(&SCHEMA, name, ret, a, reterr);
}

err key_layout_load(const char *name_or_path, struct arena *a, struct key_layout *ret,
                    struct errtext *reterr)
{
    struct settings settings = DEFAULTS;
    struct compiler compiler = {.arena = a, .why = reterr};
    TRY(load_settings(name_or_path, a, &settings, reterr));
    const err e = convert(&compiler, &settings, ret);
    return failed(e) ? err_wrapf(reterr, e, "%s", name_or_path) : e;
}
