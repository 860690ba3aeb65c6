#include "apps/care/apply/scheme_file.h"

#include <stdio.h>

#include "base/name.h"
#include "cli/template/settings_reader.h"
#include "cli/template/values.h"

enum {
    SCHEME_NAME_MAX = 32,  /* leaves room for the suffixes of contracts and parties */
    HOLIDAY_NAME_MAX = 40, /* as in the contract */
};

const struct care_template CARE_TEMPLATES[CARE_CONTRACTS] = {
    [CONTRACT_MANDATES] = {"mandates", "registry.mandates", "mandates"},
    [CONTRACT_DOCUMENTS] = {"documents", "documents.care", "agreements"},
    [CONTRACT_REGISTERS] = {"care-office", "care.office", "registers"},
    [CONTRACT_CARE] = {"care", "care.pgb", "care"},
    [CONTRACT_RECOVERY] = {"care-recovery", "care.recovery", "recoveries"},
};

const char *const CARE_ROLE_NAMES[CARE_ROLES] = {"office", "city",    "council",
                                                 "court",  "auditor", "payer"};
const char *const MANDATE_TYPES[MANDATE_TYPE_COUNT] = {"parent",        "guardian", "curator",
                                                       "administrator", "mentor",   "manager"};

struct parser {
    struct settings_reader yaml; /* first, so that settings_reader_run's callback finds the rest */
    struct scheme_file *file;
};

/* Reads what follows a key, or the current item of a list. */
typedef err read_part(struct parser *p, const char *text, void *target);

/* ---- access ---- */

bool scheme_name_valid(const char *name)
{
    const size_t size = strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789_");
    return name[0] >= 'a' && name[size] == '\0' && size <= SCHEME_NAME_MAX;
}

const struct file_entry *file_entry_find(const struct file_entry *first, const char *key)
{
    while (first != NULL && strcmp(first->key, key) != 0) {
        first = first->next;
    }
    return first;
}

const struct file_funder *scheme_file_funder(const struct scheme_file *file, const char *party)
{
    const struct file_funder *f = file->funders;
    while (f != NULL && strcmp(f->party, party) != 0) {
        f = f->next;
    }
    return f;
}

const struct file_funder *scheme_file_employer(const struct scheme_file *file, const char *officer)
{
    const struct file_funder *f = file->funders;
    while (f != NULL && file_entry_find(f->officers, officer) == NULL) {
        f = f->next;
    }
    return f;
}

const struct file_party *scheme_file_party(const struct scheme_file *file, const char *party)
{
    const struct file_party *p = file->parties;
    while (p != NULL && strcmp(p->party, party) != 0) {
        p = p->next;
    }
    return p;
}

/* ---- mappings, lists and values ---- */

static err refuse(struct parser *p, const char *fmt, ...) ERR_PRINTF(2, 3);

static err refuse(struct parser *p, const char *fmt, ...)
{
    char why[ERR_TEXT_MAX];
    va_list args;
    va_start(args, fmt);
    (void)vsnprintf(why, sizeof why, fmt, args);
    va_end(args);
    return err_fail(p->yaml.why, ERR_INVALID, "line %zu: %s", p->yaml.line, why);
}

static void append_entry(struct parser *p, struct file_entry **list, const char *key,
                         const char *value)
{
    while (*list != NULL) {
        list = &(*list)->next;
    }
    *list = arena_new(p->yaml.arena, 1, sizeof **list);
    **list = (struct file_entry){key, value, NULL};
}

/* From the start of a mapping to its end. */
static err read_pairs(struct parser *p, read_part *read, void *target)
{
    struct file_entry *seen = NULL;
    TRY(settings_reader_next(&p->yaml));
    while (p->yaml.text != NULL) {
        const char *key = p->yaml.text;
        if (file_entry_find(seen, key) != NULL) {
            return refuse(p, "'%s' is already set; remove one of the two", key);
        }
        append_entry(p, &seen, key, NULL);
        TRY(read(p, key, target));
        TRY(settings_reader_next(&p->yaml));
    }
    return settings_reader_expect(&p->yaml, YAML_MAPPING_END_EVENT);
}

static bool is_empty(const struct parser *p)
{
    return p->yaml.type == YAML_SCALAR_EVENT && p->yaml.text == NULL;
}

static err read_mapping(struct parser *p, read_part *read, void *target)
{
    TRY(settings_reader_next(&p->yaml));
    if (is_empty(p)) {
        return err_ok();
    }
    TRY(settings_reader_expect(&p->yaml, YAML_MAPPING_START_EVENT));
    return read_pairs(p, read, target);
}

/* A single value counts as a list. */
static err read_list(struct parser *p, read_part *read, void *target)
{
    TRY(settings_reader_next(&p->yaml));
    if (p->yaml.type == YAML_SCALAR_EVENT) {
        return is_empty(p) ? err_ok() : read(p, p->yaml.text, target);
    }
    if (p->yaml.type == YAML_SEQUENCE_START_EVENT) {
        TRY(settings_reader_next(&p->yaml));
    }
    while (p->yaml.text != NULL) {
        TRY(read(p, p->yaml.text, target));
        TRY(settings_reader_next(&p->yaml));
    }
    return p->yaml.type == YAML_SEQUENCE_END_EVENT
               ? err_ok()
               : refuse(p, "expected a value, or a list such as [a, b]");
}

enum form { FORM_TEXT, FORM_NAME, FORM_DAY, FORM_PARTY, FORM_INSTITUTION };

static err check(struct parser *p, enum form form, const char *text)
{
    const struct bytes view = bytes_text(text);
    int32_t day = 0;
    const char *expected = NULL;
    switch (form) {
    case FORM_TEXT:
        expected = view.size > 0 ? NULL : "a value";
        break;
    case FORM_NAME:
        expected = scheme_name_valid(text) ? NULL : "up to 32 of a-z, 0-9 and _, after a letter";
        break;
    case FORM_DAY:
        expected = rules_day_parse(view, &day) ? NULL : "a date; write YYYY-MM-DD";
        break;
    case FORM_PARTY:
        expected = name_party_valid(view) && !name_party_reserved(view)
                       ? NULL
                       : "a party name: 1 to 64 of a-z 0-9 . _ : -";
        break;
    case FORM_INSTITUTION:
        expected = name_institution_valid(view) ? NULL : "a name from `institution list`";
        break;
    }
    return expected == NULL ? err_ok() : refuse(p, "'%s' is not %s", text, expected);
}

static err read_value(struct parser *p, const char *key, enum form form, const char **ret)
{
    TRY(settings_reader_next(&p->yaml));
    if (p->yaml.text == NULL) {
        return refuse(p, "%s: expected %s", key,
                      form == FORM_DAY ? "a date" : "one value (not empty, nested or an alias)");
    }
    *ret = p->yaml.text;
    return check(p, form, *ret);
}

/* ---- sections ---- */

static err read_law(struct parser *p, const char *law, void *target)
{
    struct file_entry **laws = target;
    if (law[0] == '\0' || law[0] == ' ' || law[strlen(law) - 1] == ' ' ||
        strchr(law, '|') != NULL || file_entry_find(*laws, law) != NULL) {
        return refuse(p, "laws: list each law once, as in [Wlz, Wmo]");
    }
    append_entry(p, laws, law, NULL);
    const char *before = p->file->laws;
    p->file->laws = before == NULL ? law : arena_printf(p->yaml.arena, "%s | %s", before, law);
    return strlen(p->file->laws) <= SETTING_TEXT_MAX
               ? err_ok()
               : refuse(p, "laws: together they have at most %d bytes", SETTING_TEXT_MAX);
}

static err find_template(struct parser *p, const char *name, size_t *ret)
{
    for (*ret = 0; *ret < CARE_CONTRACTS; ++*ret) {
        if (strcmp(CARE_TEMPLATES[*ret].name, name) == 0) {
            return err_ok();
        }
    }
    return refuse(
        p, "unknown key '%s'; use care, care-office, care-recovery, documents or mandates", name);
}

static err read_contract(struct parser *p, const char *key, void *target)
{
    size_t i = 0;
    TRY(find_template(p, key, &i));
    return read_value(p, key, FORM_PARTY, &p->file->contracts[i]);
}

static err read_title(struct parser *p, const char *key, void *target)
{
    size_t i = 0;
    TRY(find_template(p, key, &i));
    return read_value(p, key, FORM_TEXT, &p->file->titles[i]);
}

static err read_terms(struct parser *p, const char *key, void *target)
{
    size_t i = 0;
    TRY(find_template(p, key, &i));
    p->yaml.settings = &p->file->terms[i];
    TRY(settings_read_section(&p->yaml, SETTING_TERM));
    const struct template_setting *laws =
        template_settings_find(p->yaml.settings, SETTING_TERM, "laws");
    return laws == NULL ? err_ok()
                        : setting_refuse(laws, p->yaml.why, "use the top-level key laws");
}

static err read_officer(struct parser *p, const char *party, void *target)
{
    struct file_funder *funder = target;
    const struct file_funder *other = scheme_file_employer(p->file, party);
    const char *until = NULL;
    TRY(check(p, FORM_PARTY, party));
    if (other != NULL) {
        return refuse(p, "%s is already an officer of %s; a person serves one funder", party,
                      other->party);
    }
    TRY(read_value(p, party, FORM_DAY, &until));
    append_entry(p, &funder->officers, party, until);
    return err_ok();
}

static err read_mandate_type(struct parser *p, const char *type, void *target)
{
    struct file_funder *funder = target;
    for (size_t i = 0; i < MANDATE_TYPE_COUNT; i++) {
        if (strcmp(MANDATE_TYPES[i], type) == 0) {
            funder->attests[i] = true;
            return err_ok();
        }
    }
    return refuse(p, "'%s' is not parent, guardian, curator, administrator, mentor or manager",
                  type);
}

static err read_funder_key(struct parser *p, const char *key, void *target)
{
    struct file_funder *funder = target;
    if (strcmp(key, "officers") == 0) {
        return read_mapping(p, read_officer, funder);
    }
    if (strcmp(key, "attests") == 0) {
        memset(funder->attests, 0, sizeof funder->attests);
        return read_list(p, read_mandate_type, funder);
    }
    return strcmp(key, "until") == 0
               ? read_value(p, key, FORM_DAY, &funder->until)
               : refuse(p, "unknown key '%s'; a funder has officers, attests and until", key);
}

static err read_funder(struct parser *p, const char *party, void *target)
{
    struct file_funder **end = &p->file->funders;
    TRY(check(p, FORM_PARTY, party));
    while (*end != NULL) {
        end = &(*end)->next;
    }
    *end = arena_new(p->yaml.arena, 1, sizeof **end);
    **end = (struct file_funder){.party = party};
    for (size_t i = 0; i < MANDATE_TYPE_COUNT; i++) {
        (*end)->attests[i] = true;
    }
    return read_mapping(p, read_funder_key, *end);
}

/* A third decimal could be a separator of thousands. */
static bool is_hourly_rate(const char *text, const char *canonical)
{
    const char *point = strchr(text, '.');
    const char *slash = canonical == NULL ? NULL : strchr(canonical, '/');
    return slash != NULL && strcmp(slash, "/h") == 0 && canonical[0] != '-' &&
           canonical[strspn(canonical, "0.")] != ' ' &&
           (point == NULL || strspn(point + 1, "0123456789") <= 2);
}

/* `target` is the previous rate of the list, or only its law and kind. */
static err read_rate(struct parser *p, const char *text, void *target)
{
    struct file_rate *previous = target;
    const char *from = strstr(text, " from ");
    const char *amount =
        from == NULL ? text : arena_text(p->yaml.arena, bytes_of(text, (size_t)(from - text)));
    struct file_rate *rate = arena_new(p->yaml.arena, 1, sizeof *rate);
    *rate = (struct file_rate){.law = previous->law,
                               .kind = previous->kind,
                               .amount = template_canonical_amount(amount, p->yaml.arena),
                               .since = from == NULL ? NULL : from + strlen(" from "),
                               .line = p->yaml.line,
                               .next = p->file->rates};
    if (!is_hourly_rate(amount, rate->amount) || rate->since == NULL) {
        return refuse(p, "'%s' is not a rate like '24.50 EUR/h from 2027-01-01'", text);
    }
    TRY(check(p, FORM_DAY, rate->since));
    if (previous->since != NULL && strcmp(previous->since, rate->since) >= 0) {
        return refuse(p, "each further rate needs a later date than %s", previous->since);
    }
    *previous = *rate;
    p->file->rates = rate;
    return err_ok();
}

static err read_rates_of_kind(struct parser *p, const char *kind, void *target)
{
    const struct file_rate *of_law = target;
    if (strcmp(kind, "formal") != 0 && strcmp(kind, "informal") != 0) {
        return refuse(p, "unknown key '%s'; a law has the rates formal and informal", kind);
    }
    return read_list(p, read_rate, &(struct file_rate){.law = of_law->law, .kind = kind});
}

static err read_rates_of_law(struct parser *p, const char *law, void *target)
{
    return read_mapping(p, read_rates_of_kind, &(struct file_rate){.law = law});
}

static err read_holiday(struct parser *p, const char *day, void *target)
{
    const char *name = "";
    TRY(check(p, FORM_DAY, day));
    TRY(read_value(p, day, FORM_TEXT, &name));
    append_entry(p, &p->file->holidays, day, name);
    return strlen(name) <= HOLIDAY_NAME_MAX
               ? err_ok()
               : refuse(p, "a holiday's name has at most %d bytes", HOLIDAY_NAME_MAX);
}

static err read_people(struct parser *p, const char *path, void *target)
{
    append_entry(p, &p->file->people, path, NULL);
    return check(p, FORM_TEXT, path);
}

static err read_party_key(struct parser *p, const char *key, void *target)
{
    struct file_party *party = target;
    if (strcmp(key, "institution") == 0) {
        return read_value(p, key, FORM_INSTITUTION, &party->institution);
    }
    return strcmp(key, "key") == 0
               ? read_value(p, key, FORM_TEXT, &party->key)
               : refuse(p, "unknown key '%s'; a party has institution and key", key);
}

static err read_party(struct parser *p, const char *name, void *target)
{
    struct file_party *party = arena_new(p->yaml.arena, 1, sizeof *party);
    *party = (struct file_party){.party = name, .line = p->yaml.line, .next = p->file->parties};
    p->file->parties = party;
    return read_mapping(p, read_party_key, party);
}

static err read_key(struct parser *p, const char *key, void *target)
{
    static const struct {
        const char *key;
        read_part *read;
    } MAPPINGS[] = {
        {"contracts", read_contract}, {"titles", read_title},       {"terms", read_terms},
        {"funders", read_funder},     {"rates", read_rates_of_law}, {"holidays", read_holiday},
        {"parties", read_party},
    };
    struct scheme_file *f = p->file;
    const struct {
        const char *key;
        enum form form;
        const char **value;
    } values[] = {
        {"name", FORM_NAME, &f->name},
        {"title", FORM_TEXT, &f->title},
        {"zone", FORM_TEXT, &f->zone},
        {"effective", FORM_DAY, &f->effective},
        {"institution", FORM_INSTITUTION, &f->institution},
        {"board", FORM_PARTY, &f->board},
        {"checker", FORM_PARTY, &f->checker},
    };
    for (size_t i = 0; i < sizeof values / sizeof *values; i++) {
        if (strcmp(values[i].key, key) == 0) {
            return read_value(p, key, values[i].form, values[i].value);
        }
    }
    for (size_t i = 0; i < CARE_ROLES; i++) {
        if (strcmp(CARE_ROLE_NAMES[i], key) == 0) {
            return read_value(p, key, FORM_PARTY, &f->roles[i]);
        }
    }
    for (size_t i = 0; i < sizeof MAPPINGS / sizeof *MAPPINGS; i++) {
        if (strcmp(MAPPINGS[i].key, key) == 0) {
            return read_mapping(p, MAPPINGS[i].read, NULL);
        }
    }
    if (strcmp(key, "upgrade_from") == 0) {
        return refuse(p,
                      "remove the line `upgrade_from`; a new release applies from the first day");
    }
    if (strcmp(key, "exact_reads") == 0) {
        return refuse(p, "remove the line `exact_reads`; each funder reads only its own clients");
    }
    if (strcmp(key, "laws") == 0) {
        return read_list(p, read_law, target);
    }
    return strcmp(key, "people") == 0
               ? read_list(p, read_people, NULL)
               : refuse(p,
                        "unknown key '%s'; check its spelling and indentation against a file from "
                        "`concordat care new`",
                        key);
}

/* ---- the whole file ---- */

static bool has_role(const struct scheme_file *f, const char *party)
{
    bool found = f->board != NULL && strcmp(f->board, party) == 0;
    for (size_t i = 0; i < CARE_ROLES; i++) {
        found |= f->roles[i] != NULL && strcmp(f->roles[i], party) == 0;
    }
    return found || scheme_file_funder(f, party) != NULL;
}

static err check_parties(const struct scheme_file *f, struct errtext *reterr)
{
    for (const struct file_funder *funder = f->funders; funder != NULL; funder = funder->next) {
        for (const struct file_entry *o = funder->officers; o != NULL; o = o->next) {
            if (has_role(f, o->key)) {
                return err_fail(reterr, ERR_INVALID,
                                "%s is an officer and has a role; give each officer a party of her "
                                "own",
                                o->key);
            }
        }
    }
    for (const struct file_party *p = f->parties; p != NULL; p = p->next) {
        if (!has_role(f, p->party) && scheme_file_employer(f, p->party) == NULL &&
            (f->checker == NULL || strcmp(f->checker, p->party) != 0)) {
            return err_fail(reterr, ERR_INVALID,
                            "line %zu: %s is no funder or officer, and has no role; check the name",
                            p->line, p->party);
        }
    }
    return err_ok();
}

static err check_file(const struct scheme_file *f, const struct file_entry *laws,
                      struct errtext *reterr)
{
    const char *missing = f->name == NULL                ? "name"
                          : f->zone == NULL              ? "zone"
                          : f->effective == NULL         ? "effective"
                          : laws == NULL                 ? "laws"
                          : f->roles[ROLE_PAYER] == NULL ? "payer"
                          : f->funders == NULL           ? "funders"
                                                         : NULL;
    if (missing != NULL) {
        return err_fail(reterr, ERR_INVALID, "%s: is required; `concordat care new` shows how",
                        missing);
    }
    if (laws->next == NULL) {
        return err_fail(reterr, ERR_INVALID,
                        "laws: needs two or more names; add one in reserve, as in [%s, other]",
                        laws->key);
    }
    for (const struct file_rate *r = f->rates; r != NULL; r = r->next) {
        if (file_entry_find(laws, r->law) == NULL) {
            return err_fail(reterr, ERR_INVALID, "line %zu: '%s' is not one of the laws %s",
                            r->line, r->law, f->laws);
        }
    }
    return check_parties(f, reterr);
}

static err name_contracts(struct scheme_file *f, struct arena *a, struct errtext *reterr)
{
    for (size_t i = 0; i < CARE_CONTRACTS; i++) {
        if (f->contracts[i] == NULL) {
            f->contracts[i] = arena_printf(a, "%s.%s", f->name, CARE_TEMPLATES[i].suffix);
        }
        for (size_t k = 0; k < i; k++) {
            if (strcmp(f->contracts[k], f->contracts[i]) == 0) {
                return err_fail(reterr, ERR_INVALID, "contracts: %s and %s have the same name",
                                CARE_TEMPLATES[k].name, CARE_TEMPLATES[i].name);
            }
        }
    }
    return err_ok();
}

static err read_file(struct settings_reader *yaml)
{
    struct parser *p = (struct parser *)yaml;
    struct file_entry *laws = NULL;
    TRY(read_pairs(p, read_key, &laws));
    TRY(check_file(p->file, laws, yaml->why));
    return name_contracts(p->file, yaml->arena, yaml->why);
}

err scheme_file_parse(struct bytes yaml, struct arena *a, struct scheme_file **ret,
                      struct errtext *reterr)
{
    struct parser p = {.yaml = {.arena = a, .why = reterr},
                       .file = arena_new(a, 1, sizeof *p.file)};
    TRY(settings_reader_run(&p.yaml, yaml.size == 0 ? bytes_text("") : yaml, read_file));
    *ret = p.file;
    return err_ok();
}
