#include "cli/template/values.h"

#include "base/limits.h"
#include "rules/model/canon.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"
#include "rules/model/unit_name.h"
#include "rules/model/zones.h"

#define DIGITS "0123456789"
#define UPPER "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define LOWER "abcdefghijklmnopqrstuvwxyz"

static bool consists_of(const char *text, const char *characters)
{
    return text[0] != '\0' && text[strspn(text, characters)] == '\0';
}

bool template_is_currency(const char *name)
{
    return consists_of(name, UPPER) && strlen(name) >= 3;
}

static bool is_contract_name(const char *name)
{
    for (const char *dot = strchr(name, '.'); dot != NULL; dot = strchr(dot + 1, '.')) {
        if (strspn(dot + 1, LOWER) == 0) {
            return false;
        }
    }
    return strspn(name, LOWER) > 0 && consists_of(name, LOWER DIGITS "_.") &&
           strlen(name) <= NAME_BYTES_MAX;
}

/* ---- terms ---- */

/* Word processors put a no-break space before a unit. */
static const char *skip_spaces(const char *text)
{
    static const char *const SPACES[] = {"\xC2\xA0", "\xE2\x80\xAF"};
    text += strspn(text, " ");
    for (size_t i = 0; i < sizeof SPACES / sizeof *SPACES; i++) {
        text += strncmp(text, SPACES[i], strlen(SPACES[i])) == 0 ? strlen(SPACES[i]) : 0;
    }
    return text;
}

const char *template_canonical_amount(const char *text, struct arena *a)
{
    const char *digits = text + (text[0] == '-');
    const char *point = digits + strspn(digits, DIGITS);
    const char *end = *point == '.' ? point + 1 + strspn(point + 1, DIGITS) : point;
    const char *unit = strcmp(skip_spaces(end), "%") == 0 ? "pct" : skip_spaces(end);
    if (point == digits || !unit_name_is_valid(unit)) {
        return NULL;
    }
    while (end > point && (end[-1] == '0' || end[-1] == '.')) {
        end--;
    }
    return arena_printf(a, "%.*s %s", (int)(end - text), text, unit);
}

/* Much of Europe writes a thousand as "1.000 EUR". */
static bool may_be_thousands(const struct type *type, const char *text)
{
    const char *point = strchr(text, '.');
    return point != NULL && strspn(point + 1, DIGITS) == 3 && text[text[0] == '-'] != '0' &&
           type->measure->decimals < 3;
}

static err check_term(const struct contract_template *t, const struct template_setting *s,
                      const char **value, struct errtext *reterr)
{
    const struct type *type = program_term(t->program, bytes_text(s->name))->type;
    const char *text = *value;
    bool valid = true; /* other types are quoted, and checked by the compiler */
    if (type->kind == TYPE_AMOUNT) {
        *value = template_canonical_amount(text, t->arena);
        valid = *value != NULL;
        if (valid && may_be_thousands(type, text)) {
            return setting_refuse(s, reterr, "'%s' is ambiguous; write %s, or omit the point", text,
                                  *value);
        }
    } else if (type->kind == TYPE_INT) {
        valid = consists_of(text + (text[0] == '-'), DIGITS);
    } else if (type->kind == TYPE_BOOL) {
        valid = strcmp(text, "true") == 0 || strcmp(text, "false") == 0;
    }
    return valid ? err_ok()
                 : setting_refuse(s, reterr, "'%s' is not a value like '%s'%s", text,
                                  template_settings_text(&t->defaults, s->kind, s->name),
                                  strchr(text, ',') == NULL
                                      ? ""
                                      : "; decimals follow a point, and a dated list needs [ ]");
}

const char *template_literal(const struct type *type, const char *value, struct arena *a)
{
    if (type->kind == TYPE_AMOUNT || type->kind == TYPE_INT || type->kind == TYPE_BOOL) {
        return value;
    }
    const char *function = type->kind == TYPE_DATE        ? "date"
                           : type->kind == TYPE_TIMESTAMP ? "timestamp"
                           : type->kind == TYPE_DURATION  ? "duration"
                                                          : NULL;
    const char *quoted = setting_quote(value, a);
    return function == NULL ? quoted : arena_printf(a, "%s(%s)", function, quoted);
}

/* The content of a JSON scalar; NULL if it has an escaped control character. */
static const char *unquote(struct bytes json, struct arena *a)
{
    char *text = arena_new(a, json.size + 1, 1);
    const size_t quote = json.data[0] == '"';
    for (size_t i = quote, size = 0; i + quote < json.size; i++) {
        if (json.data[i] == '\\') {
            i++;
            if (json.data[i] != '"' && json.data[i] != '\\') {
                return NULL;
            }
        }
        text[size++] = (char)json.data[i];
    }
    return text;
}

bool template_term_setting(const struct rules_program *p, const struct term *term, struct arena *a,
                           struct template_setting *ret)
{
    if (term->type->kind == TYPE_BYTES || term->count > SETTING_VALUES_MAX) {
        return false;
    }
    struct setting_value *values = arena_new(a, term->count, sizeof *values);
    for (size_t i = 0; i < term->count; i++) {
        struct buf json;
        buf_init_in(&json, a, (size_t)4 * SETTING_TEXT_MAX);
        canon_put_value(&json, p->env.registry, term->type, term->values[i].value);
        const char *text = json.overflow ? NULL : unquote(buf_bytes(&json), a);
        if (text != NULL && term->type->kind == TYPE_AMOUNT) {
            text = template_canonical_amount(text, a);
        }
        if (text == NULL) {
            return false;
        }
        const int32_t from = term->values[i].from;
        values[i] = (struct setting_value){text, from == CIVIL_DAY_MIN ? SETTING_UNDATED : from};
    }
    *ret = (struct template_setting){.kind = SETTING_TERM,
                                     .name = arena_text(a, term->name),
                                     .values = values,
                                     .count = term->count};
    return true;
}

/* ---- all settings ---- */

/* What a value must be, or NULL if it is valid. */
static const char *expected_form(enum setting_kind kind, const char *text)
{
    int32_t day = 0;
    struct civil_zone zone;
    switch (kind) {
    case SETTING_NAME:
    case SETTING_USES:
        return is_contract_name(text) ? NULL
                                      : "a contract name such as solar.mill_lane: up to 64 of a-z "
                                        "0-9 _ and dots, each part starting with a letter";
    case SETTING_EFFECTIVE:
        return rules_day_parse(bytes_text(text), &day) ? NULL : "a date; write YYYY-MM-DD";
    case SETTING_ZONE:
        return zones_find(bytes_text(text)) != NULL ||
                       civil_zone_parse(bytes_text(text), &zone) == NUM_OK
                   ? NULL
                   : "an IANA time zone such as Europe/Vienna";
    case SETTING_EXACT_READS:
        return strcmp(text, "true") == 0 || strcmp(text, "false") == 0 ? NULL : "true or false";
    case SETTING_PARTY:
        return value_party_valid(bytes_text(text)) ? NULL
                                                   : "a party name: 1 to 64 of a-z 0-9 . _ : -";
    case SETTING_MEASURE:
        return template_is_currency(text) ? NULL : "a currency code such as CHF";
    case SETTING_TITLE:
    case SETTING_TERM:
    case SETTING_KINDS:
        break;
    }
    return NULL;
}

static err refuse_unknown(const struct contract_template *t, const struct template_setting *s,
                          struct errtext *reterr)
{
    struct buf known;
    if (s->kind == SETTING_ZONE) {
        return setting_refuse(s, reterr, "the template does not use exactly one time zone");
    }
    if (s->kind == SETTING_EXACT_READS) {
        return setting_refuse(s, reterr,
                              "remove this line; a current template has one read policy, by which "
                              "each care funder reads only its own clients");
    }
    if (setting_is_obsolete_term(s)) {
        return setting_refuse(
            s, reterr, "remove this line; a funder that works alone always has its own list");
    }
    buf_init_in(&known, t->arena, ERR_TEXT_MAX);
    for (size_t i = 0; i < t->defaults.count; i++) {
        if (t->defaults.list[i].kind == s->kind) {
            buf_printf(&known, "%s%s", known.size == 0 ? "" : ", ", t->defaults.list[i].name);
        }
    }
    return setting_refuse(s, reterr, "unknown; template %s has %s", t->source.name,
                          known.size == 0 ? "none" : arena_text(t->arena, buf_bytes(&known)));
}

static err check_setting(const struct contract_template *t, struct template_setting *s,
                         struct errtext *reterr)
{
    if (s->kind != SETTING_TERM) {
        const char *form = expected_form(s->kind, s->values[0].text);
        return form == NULL ? err_ok()
                            : setting_refuse(s, reterr, "'%s' is not %s", s->values[0].text, form);
    }
    struct setting_value *values = arena_new(t->arena, s->count, sizeof *values);
    for (size_t i = 0; i < s->count; i++) {
        values[i] = s->values[i];
        TRY(check_term(t, s, &values[i].text, reterr));
    }
    s->values = values;
    return err_ok();
}

err template_check_settings(const struct contract_template *t,
                            const struct template_settings *given, struct template_settings *ret,
                            struct errtext *reterr)
{
    ret->count = 0;
    for (const struct template_setting *s = given->list; s < given->list + given->count; s++) {
        if (template_settings_find(&t->defaults, s->kind, s->name) == NULL) {
            return refuse_unknown(t, s, reterr);
        }
    }
    for (size_t i = 0; i < t->defaults.count; i++) {
        const struct template_setting *known = &t->defaults.list[i];
        const struct template_setting *s = template_settings_find(given, known->kind, known->name);
        if (s != NULL) {
            struct template_setting *copy = &ret->list[ret->count++];
            *copy = *s;
            copy->comment = NULL;
            TRY(check_setting(t, copy, reterr));
        }
    }
    return err_ok();
}
