/* concordat contract show: what may happen by a contract, who signs it, and who sees what. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <unistd.h>

#include "base/limits.h"
#include "base/scoped.h"
#include "cli/common/applications.h"
#include "cli/common/law.h"
#include "cli/common/measures.h"
#include "cli/common/policy_file.h"
#include "cli/common/policy_show.h"
#include "cli/common/show.h"
#include "cli/governance/deployment.h"
#include "input/plain_text.h"
#include "ledger/state/level.h"
#include "rules/access/rights.h"
#include "rules/explain/placeholders.h"
#include "rules/tools/event_summary.h"

enum { SHOW_ARENA = RULES_RIGHTS_ARENA_MAX };

static const struct option SHOW_OPTIONS[] = {
    {"rights", NULL, "show the read permissions and the read policy", false},
    {"text", NULL, "show the reading version, for those who vote on it", false},
    {"proposal", "NUMBER", "with --text: the contract of this proposal, instead of FILE or NAME",
     false},
    {"against", "FILE", "with --text and a file: the earlier version to compare it with", false},
    {"lang", "LANGUAGE", "with --text: en, fr, nl or de; default: LANG", false},
    {"presentation", "FILE", "with --text: NAME.ui.json, with your own contract's translations",
     false},
    REGISTRY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

/* ---- for people ---- */

/* Of an event that any one party may submit: what its clauses require of that party. */
static void print_conditions(const struct rules_program *p, size_t event, struct arena *a)
{
    const struct rules_event_summary s = rules_event_summary(p, event, a);
    printf("%s", s.one_of != NULL ? "" : s.reasons != NULL ? "one party" : "any one party");
    for (const struct rules_text_list *one = s.one_of; one != NULL; one = one->next) {
        printf("%s%.*s", one == s.one_of ? "" : " or ", BYTES_ARG(one->text));
    }
    for (const struct rules_text_list *r = s.reasons; r != NULL; r = r->next) {
        printf("%s\n        %s", r == s.reasons ? ", unless it is rejected with:" : "",
               plain_text(a, rules_filled(r->text, p, 0, RULES_ENGLISH, a)));
    }
}

static void print_event(const struct rules_program *p, size_t index, struct arena *a)
{
    const struct rules_event_facts *e = rules_program_event(p, index);
    printf("%.*s\n    signed by %s", BYTES_ARG(e->signature),
           e->clock ? "nobody: the ledger does it in time" : "");
    if (e->anyone) {
        print_conditions(p, index, a);
    }
    for (size_t i = 0; i < e->signer_count; i++) {
        printf("%s%.*s", i == 0 ? "" : " and ", BYTES_ARG(e->signers[i]));
    }
    printf("\n");
}

static void print_contract(const struct rules_program *p, struct arena *a)
{
    const struct rules_facts *f = rules_program_facts(p);
    char day[11];
    rules_day_print(f->effective, day);
    printf("%.*s, version %lld, from %s\n%s\n\n", BYTES_ARG(f->contract), (long long)f->version,
           day, rules_filled(f->title, p, 0, RULES_ENGLISH, a));
    for (size_t i = 0; i < f->event_count; i++) {
        print_event(p, i, a);
    }
}

/* The names of those of which `is` is true; "nothing" if there is none. */
static void print_names(const struct rules_program *p, const bool *tables, const bool *families,
                        bool is)
{
    const struct rules_facts *f = rules_program_facts(p);
    size_t count = 0;
    for (size_t i = 0; i < f->table_count; i++) {
        const struct rules_table_facts *t = rules_program_table(p, i);
        if (tables[i] == is && bytes_equal(t->owner, f->contract)) {
            printf("%s%.*s", count++ == 0 ? "" : ", ", BYTES_ARG(t->name));
        }
    }
    for (size_t i = 0; i < f->family_count; i++) {
        if (families[i] == is) {
            printf("%s%.*s", count++ == 0 ? "" : ", ", BYTES_ARG(rules_program_family(p, i)->name));
        }
    }
    printf("%s\n", count == 0 ? "nothing" : "");
}

static void print_rights(const struct rules_program *p, const struct rules_rights *s)
{
    printf("With read access control on (see `concordat status`):\n\n");
    printf("%-28s  %s\n", "WHO", "READS ALL ROWS AND ACCOUNTS OF");
    for (size_t i = 0; i < s->viewer_count; i++) {
        printf("%-28.*s  ", BYTES_ARG(s->viewers[i].party));
        print_names(p, s->viewers[i].tables, s->viewers[i].families, true);
    }
    printf("\neach party reads the rows and accounts that name it, in\n  ");
    print_names(p, s->table_has_party, s->family_has_party, true);
    printf("nobody else reads these, because they name no party%s\n  ",
           s->table_secret != NULL ? " or are secret" : "");
    print_names(p, s->table_has_party, s->family_has_party, false);
}

/* ---- for programs ---- */

static json_t *names_json(const struct rules_program *p, const bool *tables, const bool *families)
{
    const struct rules_facts *f = rules_program_facts(p);
    json_t *names = json_array();
    for (size_t i = 0; i < f->table_count; i++) {
        const struct rules_table_facts *t = rules_program_table(p, i);
        if (tables[i] && bytes_equal(t->owner, f->contract)) {
            json_array_append_new(names, show_text(t->name));
        }
    }
    for (size_t i = 0; i < f->family_count; i++) {
        if (families[i]) {
            json_array_append_new(names, show_text(rules_program_family(p, i)->name));
        }
    }
    return names;
}

static json_t *event_json(const struct rules_event_facts *e)
{
    json_t *signers = json_array();
    for (size_t i = 0; i < e->signer_count; i++) {
        json_array_append_new(signers, show_text(e->signers[i]));
    }
    return json_pack("{s:o,s:o,s:o,s:b,s:b}", "name", show_text(e->name), "signature",
                     show_text(e->signature), "signers", signers, "anyone", (int)e->anyone, "clock",
                     (int)e->clock);
}

static json_t *contract_json(const struct rules_program *p, const struct rules_rights *s)
{
    const struct rules_facts *f = rules_program_facts(p);
    char day[11];
    json_t *events = json_array();
    json_t *viewers = json_array();
    rules_day_print(f->effective, day);
    for (size_t i = 0; i < f->event_count; i++) {
        json_array_append_new(events, event_json(rules_program_event(p, i)));
    }
    for (size_t i = 0; i < s->viewer_count; i++) {
        const struct rules_viewer *v = &s->viewers[i];
        json_array_append_new(viewers, json_pack("{s:o,s:o}", "party", show_text(v->party), "sees",
                                                 names_json(p, v->tables, v->families)));
    }
    return json_pack("{s:o,s:I,s:s,s:o,s:o,s:o,s:o}", "name", show_text(f->contract), "version",
                     (json_int_t)f->version, "effective", day, "title", show_text(f->title),
                     "events", events, "rights", viewers, "own_rows",
                     names_json(p, s->table_has_party, s->family_has_party));
}

/* ---- the command ---- */

static int check_usage(const struct given *g)
{
    static const char *const NEED_TEXT[] = {"proposal", "against", "lang", "presentation"};
    for (size_t i = 0; i < sizeof NEED_TEXT / sizeof *NEED_TEXT; i++) {
        if (given_has(g, NEED_TEXT[i]) && !given_has(g, "text")) {
            return complain(EXIT_USAGE, "--%s needs --text", NEED_TEXT[i]);
        }
    }
    if (given_has(g, "text") && given_has(g, "rights")) {
        return complain(EXIT_USAGE, "give --text or --rights, not both");
    }
    return (g->argument_count == 1) != given_has(g, "proposal")
               ? EXIT_DONE
               : complain(EXIT_USAGE, "give one of FILE, NAME and --proposal NUMBER");
}

static struct rules_rights rights_at(uint32_t level, const struct rules_program *p,
                                     struct bytes policy_text, struct arena *a)
{
    struct rules_policy *policy = NULL;
    struct rules_diag diag;
    if (level < LEVEL_4 || rules_policy_language(policy_text) < RULES_POLICY_REMOVING) {
        return rules_rights_of(p, a);
    }
    if (level < LEVEL_5 && rules_policy_language(policy_text) >= RULES_POLICY_HIDING) {
        return rules_rights_under(p, bytes_text("access 2"), NULL, a); /* as the nodes do */
    }
    const bool valid = !failed(rules_policy_compile(p, policy_text, &policy, &diag));
    const struct rules_rights rights = rules_rights_under(p, policy_text, valid ? policy : NULL, a);
    rules_policy_free(policy);
    return rights;
}

static void show(const struct given *g, const struct rules_program *p, struct bytes policy_text,
                 uint32_t level)
{
    SCOPED(arena) a = arena_empty(SHOW_ARENA);
    const struct rules_rights s = rights_at(level, p, policy_text, &a);
    json_auto_t *policy = policy_show_json(p, policy_text);
    if (g->json) {
        json_t *j = contract_json(p, &s);
        json_object_set(j, "policy", policy);
        show_json_line(j);
    } else if (given_has(g, "rights")) {
        print_rights(p, &s);
        policy_show_print(policy, &(struct reader){RULES_ENGLISH, &a});
    } else {
        print_contract(p, &a);
    }
}

static int show_file(const struct given *g, const struct rules_program *p)
{
    SCOPED(arena) a = arena_empty(SHOW_ARENA);
    struct errtext why;
    struct bytes policy = {0};
    const char *path = policy_file_beside(g->arguments[0], &a);
    const err e = path != NULL ? policy_file_read(path, &a, &policy, &why) : err_ok();
    if (!failed(e)) {
        show(g, p, policy, LEVEL_KNOWN);
    }
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

static int run_show(const struct given *g)
{
    struct law_file file;
    struct session s;
    struct law law;
    const int usage = check_usage(g);
    if (usage != EXIT_DONE) {
        return usage;
    }
    if (given_has(g, "text")) {
        const struct applications *apps = applications_of(g);
        return apps != NULL ? apps->show_contract_text(g)
                            : complain_of_missing_applications("contract show --text");
    }
    if (access(g->arguments[0], F_OK) == 0) {
        int code = law_file_open(g, &file);
        if (code == EXIT_DONE) {
            code = show_file(g, file.program);
        }
        return law_file_close(&file, code);
    }
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = law_load(&s, g->arguments[0], &law);
    if (failed(e)) {
        return session_fail(&s, e);
    }
    const struct rules_program *shown = given_has(g, "rights") ? law_today(&law) : law.programs[0];
    const struct rules_facts *f = rules_program_facts(shown);
    struct bytes policy = {0};
    e = deployment_fetch_policy(&s, f->contract, (uint64_t)f->version, &policy);
    uint32_t level = LEVEL_KNOWN;
    if (!failed(e) && rules_policy_language(policy) >= RULES_POLICY_REMOVING) {
        e = session_level(&s, &level);
    }
    if (!failed(e)) {
        show(g, shown, policy, level);
    }
    law_done(&law);
    return session_finish(&s, e, EXIT_DONE);
}

const struct command CONTRACT_SHOW = {
    "contract show",
    "[FILE|NAME]",
    0,
    1,
    "Show a contract's events, signers and read permissions\n\n"
    "With --text, it shows the reading version in your language: what an upgrade\n"
    "changes, roles, settings, clauses in order, who may sign, retention periods and\n"
    "the template's worked example. For a NAME, that is its latest version.",
    SHOW_OPTIONS,
    "  concordat contract show contracts/community.rules --rights\n"
    "  concordat contract show solar.roq\n"
    "  concordat contract show --proposal 7 --text --lang nl\n"
    "  concordat contract show tax-2.rules --text --against tax-1.rules\n",
    run_show};
