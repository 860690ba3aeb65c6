#include "apps/care/apply/describe.h"

#include <stdlib.h>

#include "apps/care/apply/change.h"
#include "apps/care/scheme.h"
#include "base/compare.h"
#include "cli/template/header.h"
#include "cli/template/values.h"
#include "input/json_access.h"
#include "rules/model/program.h"
#include "rules/tools/contract_zone.h"

struct writer {
    struct run run; /* only to read the ledger; its file has just the contracts' names */
    struct buf *out;
    json_t *rates, *holidays, *funders, *officers, *attesters;
};

/* YAML would read some names as another value, or end them early. */
static const char *quoted(struct writer *w, const char *text)
{
    const size_t plain = strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                                      "0123456789._-");
    return plain > 0 && text[plain] == '\0' && text[0] != '-' && strcmp(text, "null") != 0
               ? text
               : setting_quote(text, &w->run.arena);
}

/* ---- contracts ---- */

static bool reads_from(const struct rules_program *p, const char *table, const char *owner)
{
    for (size_t i = 0; i < rules_program_facts(p)->table_count; i++) {
        if (bytes_equal(rules_program_table(p, i)->name, bytes_text(table))) {
            return bytes_equal(rules_program_table(p, i)->owner, bytes_text(owner));
        }
    }
    return false;
}

/* No other contract of the scheme names it. */
static err find_recoveries(struct run *r)
{
    const char **ret = &r->file->contracts[CONTRACT_RECOVERY];
    for (const struct contract_versions *c = r->deployed.first; c != NULL; c = c->next) {
        struct law law;
        arena_reset(&r->session->arena);
        TRY(law_load_version(r->session, c->name, 0, &law));
        const bool found =
            reads_from(law.programs[0], "recovery", c->name) &&
            reads_from(law.programs[0], "officer", r->file->contracts[CONTRACT_REGISTERS]);
        law_done(&law);
        if (found && **ret != '\0') {
            report_warning("%s has recoveries of this scheme too; check `contracts`", c->name);
        } else if (found) {
            *ret = c->name;
        }
    }
    return err_ok();
}

static err find_contracts(struct run *r, const char *care)
{
    static const enum scheme_part PARTS[] = {[CONTRACT_MANDATES] = SCHEME_MANDATES,
                                             [CONTRACT_DOCUMENTS] = SCHEME_DOCUMENTS,
                                             [CONTRACT_REGISTERS] = SCHEME_REGISTERS,
                                             [CONTRACT_CARE] = SCHEME_CARE};
    struct scheme scheme;
    const err e = scheme_load(r->session, care, &scheme);
    for (size_t i = 0; i < sizeof PARTS / sizeof *PARTS && !failed(e); i++) {
        r->file->contracts[i] = RUN_TEXT(r, "%s", scheme.names[PARTS[i]]);
    }
    scheme_done(&scheme);
    TRY(e);
    r->file->contracts[CONTRACT_RECOVERY] = "";
    TRY(run_refresh(r));
    return find_recoveries(r);
}

static const char *laws_of(struct writer *w, const struct rules_program *care)
{
    const struct term *term = program_term(care, bytes_text("laws"));
    struct template_setting setting;
    if (term == NULL || !template_term_setting(care, term, &w->run.arena, &setting)) {
        return "Wlz, Wmo, Jw, Zvw"; /* fixed in the first releases */
    }
    const char *list = "";
    for (const char *at = setting.values[0].text; *at != '\0'; at += strspn(at, "| ")) {
        const size_t end = strcspn(at, "|");
        size_t size = end;
        while (size > 0 && at[size - 1] == ' ') {
            size--;
        }
        list = RUN_TEXT(&w->run, "%s%s%s", list, list[0] == '\0' ? "" : ", ",
                        quoted(w, arena_text(&w->run.arena, bytes_of(at, size))));
        at += end;
    }
    return list;
}

static err put_heading(struct writer *w, const char *name)
{
    struct run *r = &w->run;
    struct law *law = NULL;
    TRY(run_law(r, CONTRACT_CARE, &law));
    const struct rules_program *care = law->programs[0];
    const struct version_history *h =
        &version_list_find(&r->deployed, bytes_text(law->name))->history;
    const char *first_day = setting_day(version_next_date(h, INT32_MIN), &r->arena);
    const struct bytes title = rules_program_facts(care)->title;
    buf_printf(w->out, "# The care scheme of %s. Run `concordat care apply FILE --dry-run`.\n",
               law->name);
    buf_printf(w->out, "name: %s\n", name);
    if (title.size > 0) {
        buf_printf(w->out, "title: %s\n", quoted(w, arena_text(&r->arena, title)));
    }
    buf_printf(w->out,
               "zone: %s\neffective: %s\nlaws: [%s]\n"
               "\ncontracts:\n",
               quoted(w, arena_text(&r->arena, contract_zone_name(care))), first_day,
               laws_of(w, care));
    for (size_t i = 0; i < CARE_CONTRACTS; i++) {
        if (r->file->contracts[i][0] != '\0') {
            buf_printf(w->out, "  %s: %s\n", CARE_TEMPLATES[i].name, r->file->contracts[i]);
        }
    }
    return err_ok();
}

/* A role that the contracts give to different parties is left out, and so stays as it is. */
static err put_roles(struct writer *w)
{
    struct run *r = &w->run;
    buf_put_text(w->out, "\n");
    for (enum care_role role = 0; role < CARE_ROLES; role++) {
        bool differs = false;
        for (enum care_contract contract = 0; contract < CARE_CONTRACTS; contract++) {
            struct law *law = NULL;
            TRY(run_law(r, contract, &law));
            const char *holder = law == NULL ? NULL : run_role_holder(r, law->programs[0], role);
            differs |=
                holder != NULL && r->roles[role] != NULL && strcmp(holder, r->roles[role]) != 0;
            if (r->roles[role] == NULL) {
                r->roles[role] = holder;
            }
        }
        if (r->roles[role] == NULL) {
            return err_fail(&r->session->why, ERR_INVALID,
                            "no contract of the scheme has the role %s", CARE_ROLE_NAMES[role]);
        }
        buf_printf(w->out, "%s%s: %s%s\n", differs ? "# " : "", CARE_ROLE_NAMES[role],
                   quoted(w, r->roles[role]),
                   differs ? "  # the contracts differ in this role" : "");
    }
    return err_ok();
}

static err put_terms(struct writer *w)
{
    struct run *r = &w->run;
    buf_put_text(w->out, "\n# Terms that are not listed keep their values.\nterms:\n");
    for (size_t i = 0; i < CARE_CONTRACTS && r->file->contracts[i][0] != '\0'; i++) {
        struct get_contract_reply *reply = NULL;
        struct template_header header;
        struct template_settings terms = {.count = 0};
        struct buf text;
        TRY(version_fetch(r->session, bytes_text(r->file->contracts[i]), 0, &reply));
        const bool has_settings =
            template_header_read(reply->text, &r->arena, &header) && !header.edited;
        for (size_t k = 0; has_settings && k < header.settings.count; k++) {
            const struct template_setting *s = &header.settings.list[k];
            if (s->kind == SETTING_TERM && strcmp(s->name, "laws") != 0 &&
                !setting_is_obsolete_term(s)) {
                terms.list[terms.count++] = *s;
            }
        }
        buf_init_in(&text, &r->arena, SETTINGS_BYTES_MAX);
        template_settings_print(&terms, "  ", &text);
        if (terms.count > 0) { /* the template's name takes the place of the heading `terms` */
            buf_printf(w->out, "  %s%s", CARE_TEMPLATES[i].name,
                       strchr(arena_text(&r->arena, buf_bytes(&text)), ':'));
        }
    }
    return err_ok();
}

/* ---- rows ---- */

static bool has_officers(struct writer *w, const char *party)
{
    for (void *at = json_object_iter(w->officers); at != NULL;
         at = json_object_iter_next(w->officers, at)) {
        if (strcmp(json_get_text(json_object_iter_value(at), "of"), party) == 0) {
            return true;
        }
    }
    return false;
}

static void put_funder(struct writer *w, const char *party, const json_t *admission)
{
    struct run *r = &w->run;
    const char *attests = "";
    buf_printf(w->out, "  %s:\n", quoted(w, party));
    if (json_get_text(admission, "until")[0] != '\0') {
        buf_printf(w->out, "    until: %s\n", json_get_text(admission, "until"));
    }
    for (size_t i = 0; i < MANDATE_TYPE_COUNT; i++) {
        const json_t *row =
            json_object_get(w->attesters, RUN_TEXT(r, "%s/%s", MANDATE_TYPES[i], party));
        if (strcmp(json_get_text(row, "until"), r->today) > 0) {
            attests =
                RUN_TEXT(r, "%s%s%s", attests, attests[0] == '\0' ? "" : ", ", MANDATE_TYPES[i]);
        }
    }
    buf_printf(w->out, "    attests: [%s]  # without this line, all types\n    officers:\n",
               attests);
    for (void *at = json_object_iter(w->officers); at != NULL;
         at = json_object_iter_next(w->officers, at)) {
        const json_t *row = json_object_iter_value(at);
        const char *successor =
            json_get_text(json_object_get(w->funders, json_get_text(row, "of")), "followed_by");
        if (strcmp(successor[0] != '\0' ? successor : json_get_text(row, "of"), party) == 0 &&
            strcmp(json_get_text(row, "until"), r->today) >= 0) {
            buf_printf(w->out, "      %s: %s\n", quoted(w, json_object_iter_key(at)),
                       json_get_text(row, "until"));
        }
    }
}

/* Beside admitted funders, a role holder without officers is a board. */
static void put_funders(struct writer *w)
{
    const char *const *roles = w->run.roles;
    const bool has_two = strcmp(roles[ROLE_OFFICE], roles[ROLE_CITY]) != 0;
    buf_put_text(w->out, "\nfunders:\n");
    for (size_t role = ROLE_OFFICE; role <= (has_two ? ROLE_CITY : ROLE_OFFICE); role++) {
        if (json_object_get(w->funders, roles[role]) == NULL &&
            (json_object_size(w->funders) == 0 || has_two || has_officers(w, roles[role]))) {
            put_funder(w, roles[role], NULL);
        }
    }
    for (void *at = json_object_iter(w->funders); at != NULL;
         at = json_object_iter_next(w->funders, at)) {
        if (json_get_text(json_object_iter_value(at), "followed_by")[0] == '\0') {
            put_funder(w, json_object_iter_key(at), json_object_iter_value(at));
        }
    }
}

/* A key is LAW/KIND/DAY, and only the law can contain a slash. */
static void put_rates(struct writer *w)
{
    struct arena *a = &w->run.arena;
    const char **keys = arena_new(a, json_object_size(w->rates) + 1, sizeof *keys);
    const char *previous = "";
    size_t count = 0;
    for (void *at = json_object_iter(w->rates); at != NULL;
         at = json_object_iter_next(w->rates, at)) {
        keys[count++] = json_object_iter_key(at);
    }
    qsort((void *)keys, count, sizeof *keys, compare_texts);
    buf_put_text(w->out, "\nrates:\n");
    for (size_t i = 0; i < count; previous = keys[i++]) {
        const char *day = strrchr(keys[i], '/') + 1;
        const char *kind = (const char *)memrchr(keys[i], '/', (size_t)(day - 1 - keys[i])) + 1;
        if (strncmp(previous, keys[i], (size_t)(kind - keys[i])) != 0) {
            buf_printf(w->out, "  %s:\n",
                       quoted(w, arena_text(a, bytes_of(keys[i], (size_t)(kind - 1 - keys[i])))));
        }
        if (strncmp(previous, keys[i], (size_t)(day - keys[i])) != 0) {
            buf_printf(w->out, "    %.*s:\n", (int)(day - 1 - kind), kind);
        }
        buf_printf(w->out, "      - %s from %s\n",
                   json_get_text(json_object_get(w->rates, keys[i]), "rate"), day);
    }
}

static void put_holidays(struct writer *w)
{
    buf_put_text(w->out, "\nholidays:\n");
    for (void *at = json_object_iter(w->holidays); at != NULL;
         at = json_object_iter_next(w->holidays, at)) {
        if (strcmp(json_object_iter_key(at), w->run.today) > 0) {
            buf_printf(w->out, "  %s: %s\n", json_object_iter_key(at),
                       quoted(w, json_get_text(json_object_iter_value(at), "name")));
        }
    }
}

static err put_all(struct writer *w, const char *name, const char *care)
{
    struct run *r = &w->run;
    bool hides_officers = false;
    int32_t today = 0;
    TRY(find_contracts(r, care));
    TRY(law_ledger_day(r->session, &today));
    r->today = setting_day(today, &r->arena);
    TRY(change_read_table(r, CONTRACT_REGISTERS, "cap", w->rates, NULL));
    TRY(change_read_table(r, CONTRACT_REGISTERS, "past_cap", w->rates, NULL));
    TRY(change_read_table(r, CONTRACT_REGISTERS, "holiday", w->holidays, NULL));
    TRY(change_read_table(r, CONTRACT_REGISTERS, "funder", w->funders, NULL));
    TRY(change_read_table(r, CONTRACT_REGISTERS, "officer", w->officers, &hides_officers));
    TRY(change_read_table(r, CONTRACT_MANDATES, "issuer", w->attesters, NULL));
    TRY(put_heading(w, name));
    TRY(put_roles(w));
    if (hides_officers) {
        report_warning("this profile may not read all officers, so the file lacks "
                       "some; use the profile of %s",
                       r->roles[ROLE_OFFICE]);
        buf_put_text(w->out,
                     "\n# INCOMPLETE: the profile that wrote this could not read all officers.");
    }
    put_funders(w);
    put_rates(w);
    put_holidays(w);
    return put_terms(w);
}

err describe_scheme(struct session *s, const char *name, const char *care, struct buf *out)
{
    struct writer w = {.run = {.session = s, .given = s->given}, .out = out};
    json_t **const owned[] = {&w.rates, &w.holidays, &w.funders, &w.officers, &w.attesters};
    arena_init(&w.run.arena, TEMPLATE_ARENA_MAX);
    w.run.file = arena_new(&w.run.arena, 1, sizeof *w.run.file);
    for (size_t i = 0; i < sizeof owned / sizeof *owned; i++) {
        *owned[i] = json_object();
    }
    const err e = put_all(&w, name, care);
    for (size_t i = 0; i < sizeof owned / sizeof *owned; i++) {
        json_decref(*owned[i]);
    }
    for (size_t i = 0; i < CARE_CONTRACTS; i++) {
        law_done(&w.run.laws[i]);
    }
    arena_done(&w.run.arena);
    return e;
}
