/* Compares the file's rates, holidays, funders and officers with the rows of the contracts. */
#include "apps/care/apply/change.h"
#include "apps/common/retention/hold_seats.h"
#include "cli/template/values.h"
#include "input/json_access.h"

#define APPROVALS "approval of agreements" /* a type of document in the contract `documents` */
#define NO_END "2100-01-01"                /* entitlements need a last day */

struct registers {
    struct run *run;
    struct changes changes;
    const char *yesterday;
    json_t *rates, *holidays, *funders, *officers; /* of care-office */
    json_t *attesters, *tasks;                     /* of mandates */
    json_t *approvers;                             /* of documents */
    bool hides_officers, hides_tasks, skipped_tasks;
};

#define TEXT(g, ...) RUN_TEXT((g)->run, __VA_ARGS__)

static const json_t *row_of(struct registers *g, const json_t *rows, const char *first,
                            const char *second)
{
    return json_object_get(rows, TEXT(g, "%s/%s", first, second));
}

/* ---- rates and holidays ---- */

static bool is_same_kind(const struct file_rate *a, const struct file_rate *b)
{
    return b != NULL && strcmp(a->law, b->law) == 0 && strcmp(a->kind, b->kind) == 0;
}

static const char *key_of(struct registers *g, const struct file_rate *rate)
{
    return TEXT(g, "%s/%s/%s", rate->law, rate->kind, rate->since);
}

/* The ledger's rate on the first day of this one, or NULL. */
static const char *rate_in_force(struct registers *g, const struct file_rate *rate)
{
    const char *wanted = key_of(g, rate);
    const size_t kind_size = strlen(wanted) - strlen(rate->since);
    const char *found = NULL;
    for (void *at = json_object_iter(g->rates); at != NULL;
         at = json_object_iter_next(g->rates, at)) {
        const char *key = json_object_iter_key(at);
        if (strncmp(key, wanted, kind_size) == 0 && strcmp(key, wanted) <= 0 &&
            (found == NULL || strcmp(key, found) > 0)) {
            found = key;
        }
    }
    return found == NULL
               ? NULL
               : template_canonical_amount(json_get_text(json_object_get(g->rates, found), "rate"),
                                           &g->run->arena);
}

static err apply_rate(struct registers *g, const struct file_rate *rate)
{
    struct run *r = g->run;
    const char *old = rate_in_force(g, rate);
    /* Without a row of its own, it would change together with the rate before it. */
    const bool needs_row = is_same_kind(rate, rate->next) &&
                           strcmp(rate->next->amount, rate->amount) != 0 &&
                           json_object_get(g->rates, key_of(g, rate)) == NULL;
    if (old != NULL && strcmp(old, rate->amount) == 0 && !needs_row) {
        return err_ok();
    }
    const bool corrects = old != NULL && strcmp(rate->since, r->today) < 0;
    const char *what =
        TEXT(g, "%s the %s rate of %s from %s %s%s%sto %s", corrects ? "correct" : "set",
             rate->kind, rate->law, rate->since, old == NULL ? "" : "(now ", old == NULL ? "" : old,
             old == NULL ? "" : ") ", rate->amount);
    if (corrects && !given_has(r->given, "correct-rates")) {
        run_report(r, STEP_WAITING, what, "that day has passed, so it needs --correct-rates");
        run_then(r, "repeat this command with --correct-rates, if the past rate was wrong");
        return err_ok();
    }
    TRY(change_make(
        &g->changes,
        &(struct change){.what = what,
                         .contract = CONTRACT_REGISTERS,
                         .action = corrects ? "correct_cap" : "set_cap",
                         .args = json_pack("{ss ss ss ss}", "law", rate->law, "kind", rate->kind,
                                           "since", rate->since, "rate", rate->amount),
                         .by = corrects ? SIGNERS_WITH_AUDITOR : SIGNERS_OFFICE_AND_CITY}));
    if (corrects) {
        run_then(r, TEXT(g,
                         "an officer of each funder runs `concordat care recalculate %s`, for "
                         "the claims that were paid at the wrong rate",
                         r->file->contracts[CONTRACT_CARE]));
    }
    return err_ok();
}

/* Latest first, because the contract takes a past rate only for a day that has none. */
static err apply_rates(struct registers *g)
{
    for (const struct file_rate *rate = g->run->file->rates; rate != NULL; rate = rate->next) {
        TRY(apply_rate(g, rate));
    }
    for (const struct file_rate *rate = g->run->file->rates; rate != NULL; rate = rate->next) {
        json_object_del(g->rates, key_of(g, rate));
    }
    for (void *at = json_object_iter(g->rates); at != NULL;
         at = json_object_iter_next(g->rates, at)) {
        run_report(g->run, STEP_KEPT,
                   TEXT(g, "the rate %s of %s", json_object_iter_key(at),
                        json_get_text(json_object_iter_value(at), "rate")),
                   "it is not in the file, and still applies; list its day with the right rate");
    }
    return err_ok();
}

static err apply_holidays(struct registers *g)
{
    struct run *r = g->run;
    struct change c = {.contract = CONTRACT_REGISTERS, .by = SIGNERS_OFFICE_AND_CITY};
    for (const struct file_entry *h = r->file->holidays; h != NULL; h = h->next) {
        const json_t *row = json_object_get(g->holidays, h->key);
        const bool is_to_come = strcmp(h->key, r->today) > 0;
        c.what = TEXT(g, "set the holiday %s (%s)", h->key, h->value);
        if (!is_to_come && row == NULL) {
            run_report(r, STEP_KEPT, c.what, "only a day to come can be set; remove its line");
        } else if (is_to_come && strcmp(json_get_text(row, "name"), h->value) != 0) {
            c.action = "set_holiday";
            c.args = json_pack("{ss ss}", "free_day", h->key, "name", h->value);
            TRY(change_make(&g->changes, &c));
        }
    }
    for (void *at = json_object_iter(g->holidays); at != NULL;
         at = json_object_iter_next(g->holidays, at)) {
        const char *day = json_object_iter_key(at);
        if (strcmp(day, r->today) > 0 && file_entry_find(r->file->holidays, day) == NULL) {
            c.what = TEXT(g, "drop the holiday %s", day);
            c.action = "drop_holiday";
            c.args = json_pack("{ss}", "free_day", day);
            c.ends_something = true;
            TRY(change_make(&g->changes, &c));
        }
    }
    return err_ok();
}

/* ---- funders ---- */

/* Empty unless the funder was merged into another. */
static const char *successor_of(const struct registers *g, const char *funder)
{
    return json_get_text(json_object_get(g->funders, funder), "followed_by");
}

/* To the contracts of release 0.4, each officer is one of office and city, and reads all cases. */
static err find_old_contract(struct registers *g, const char **ret)
{
    struct law *care = NULL;
    TRY(run_law(g->run, CONTRACT_CARE, &care));
    const bool is_old = care != NULL && rules_program_event_find(law_today(care),
                                                                 bytes_text("recalculate")) == NULL;
    *ret = g->run->lacks_versions || is_old ? "the contracts are up to date" : NULL;
    return err_ok();
}

static err admit(struct registers *g, const char *party, const char *until, bool ends)
{
    struct change c = {
        .what = until == NULL ? TEXT(g, "admit the funder %s", party)
                              : TEXT(g, "let the funder %s grant budgets until %s", party, until),
        .contract = CONTRACT_REGISTERS,
        .action = "admit_funder",
        .by = SIGNERS_OFFICE_AND_CITY,
        .ends_something = ends};
    TRY(find_old_contract(g, &c.waits_for));
    c.args = json_pack("{ss ss*}", "who", party, "until", until);
    return change_make(&g->changes, &c);
}

/* The contracts take no first day in the past, so a request that goes around needs a later one. */
static json_t *entitlement(struct registers *g, const char *type, const char *party)
{
    const char *since = given_value(g->run->given, "effective");
    return json_pack("{ss ss ss ss}", "type", type, "who", party, "since",
                     since != NULL && strcmp(since, g->run->today) > 0 ? since : g->run->today,
                     "until", NO_END);
}

static bool is_entitled_for_good(const json_t *row)
{
    return strcmp(json_get_text(row, "until"), NO_END) >= 0 ||
           strcmp(json_get_text(row, "next_until"), NO_END) >= 0;
}

/* `attests` is NULL for a funder that has left the file. */
static err apply_attestations(struct registers *g, const char *party, const bool *attests)
{
    struct change adding = {.what = TEXT(g, "entitle %s to attest", party),
                            .contract = CONTRACT_MANDATES,
                            .action = "entitle",
                            .args = json_array(),
                            .by = SIGNERS_COUNCIL_AND_COURT};
    struct change ending = {.what = TEXT(g, "end the entitlement of %s to attest", party),
                            .contract = CONTRACT_MANDATES,
                            .action = "end_entitlement",
                            .args = json_array(),
                            .by = SIGNERS_COUNCIL_AND_COURT,
                            .ends_something = true};
    for (size_t i = 0; i < MANDATE_TYPE_COUNT; i++) {
        const json_t *row = row_of(g, g->attesters, MANDATE_TYPES[i], party);
        const bool is_wanted = attests != NULL && attests[i];
        json_auto_t *args = entitlement(g, MANDATE_TYPES[i], party);
        struct change *c = is_wanted ? &adding : &ending;
        if (is_wanted ? !is_entitled_for_good(row)
                      : strcmp(json_get_text(row, "until"), json_get_text(args, "since")) > 0) {
            if (!is_wanted) {
                json_object_del(args, "until");
            }
            c->what = TEXT(g, "%s%s %s", c->what, json_array_size(c->args) == 0 ? "" : ",",
                           MANDATE_TYPES[i]);
            json_array_append(c->args, args);
        }
    }
    const err e = change_make(&g->changes, &adding);
    if (failed(e)) {
        json_decref(ending.args);
        return e;
    }
    return change_make(&g->changes, &ending);
}

static err apply_identification(struct registers *g, const char *party, bool ends)
{
    const json_t *row = row_of(g, g->tasks, "identify", party);
    struct change c = {.what = TEXT(g, "%s %s to identify people and note deaths",
                                    ends ? "end the appointment of" : "appoint", party),
                       .contract = CONTRACT_MANDATES,
                       .action = "appoint",
                       .by = SIGNERS_COUNCIL_AND_COURT,
                       .ends_something = ends};
    bool is_ours = false;
    if (ends ? strcmp(json_get_text(row, "until"), g->run->today) < 0 : is_entitled_for_good(row)) {
        return err_ok();
    }
    TRY(change_is_ours(g->run, &c, &is_ours));
    if (row == NULL && g->hides_tasks && !is_ours && !run_has_key(g->run, party)) {
        g->skipped_tasks = true;
        return err_ok();
    }
    c.args = json_pack("{ss ss ss}", "task", "identify", "who", party, "until",
                       ends ? g->yesterday : NO_END);
    return change_make(&g->changes, &c);
}

static err apply_funder(struct registers *g, const struct file_funder *f)
{
    struct run *r = g->run;
    const json_t *row = json_object_get(g->funders, f->party);
    if (json_get_text(row, "followed_by")[0] !=
        '\0') { /* admitting it again would undo the merger */
        run_report(r, STEP_KEPT, f->party,
                   TEXT(g, "it was merged into %s; move its officers there, and remove it",
                        json_get_text(row, "followed_by")));
        if (version_list_find(&r->deployed, bytes_text(HOLDS_CONTRACT)) != NULL) {
            run_warn(r,
                     TEXT(g,
                          "legal holds in " HOLDS_CONTRACT " do not follow a merger; if %s has a "
                          "custodian there, hand that role over to the custodian of %s "
                          "(docs/how-to/govern/hand-over-a-role.md)",
                          f->party, json_get_text(row, "followed_by")));
        }
        return err_ok();
    }
    if (row == NULL ? roles_need_admission(r, f)
                    : strcmp(json_get_text(row, "until"), f->until == NULL ? "" : f->until) != 0) {
        TRY(admit(g, f->party, f->until, false));
    }
    if (strcmp(f->party, r->roles[ROLE_OFFICE]) != 0 &&
        !is_entitled_for_good(row_of(g, g->approvers, APPROVALS, f->party))) {
        TRY(change_make(
            &g->changes,
            &(struct change){.what = TEXT(g, "entitle %s to approve agreements", f->party),
                             .contract = CONTRACT_DOCUMENTS,
                             .action = "entitle",
                             .args = entitlement(g, APPROVALS, f->party),
                             .by = SIGNERS_COUNCIL_AND_COURT}));
    }
    TRY(apply_attestations(g, f->party, f->attests));
    return apply_identification(g, f->party, false);
}

/* A merger does not reach the issuers of documents and mandates. */
static err name_missing_successors(struct registers *g, enum care_contract contract,
                                   json_t *issuers)
{
    struct run *r = g->run;
    json_auto_t *successors = json_object();
    TRY(change_read_table(r, contract, "successor", successors, NULL));
    for (void *at = json_object_iter(issuers); at != NULL;
         at = json_object_iter_next(issuers, at)) {
        const char *key = json_object_iter_key(at); /* TYPE/PARTY */
        const char *slash = strrchr(key, '/');
        const char *former = slash == NULL ? "" : slash + 1;
        const char *heir = successor_of(g, former);
        const char *named = json_get_text(json_object_get(successors, key), "who");
        if (heir[0] == '\0' || (named[0] != '\0' && successor_of(g, named)[0] == '\0')) {
            continue;
        }
        const char *type = TEXT(g, "%.*s", (int)(slash - key), key);
        run_report(r, STEP_WAITING, TEXT(g, "let %s succeed %s for '%s'", heir, former, type),
                   "a merger does not do that");
        run_then(r, TEXT(g,
                         "council and court sign `concordat submit %s end_entitlement --arg "
                         "'type=%s' --arg who=%s --arg since=%s --arg followed_by=%s`",
                         r->file->contracts[contract], type, former, r->today, heir));
    }
    return err_ok();
}

/* One that has left still approves agreements, since it must be able to end and correct its own. */
static err apply_funders(struct registers *g)
{
    for (const struct file_funder *f = g->run->file->funders; f != NULL; f = f->next) {
        TRY(apply_funder(g, f));
    }
    for (void *at = json_object_iter(g->funders); at != NULL;
         at = json_object_iter_next(g->funders, at)) {
        const char *party = json_object_iter_key(at);
        const json_t *row = json_object_iter_value(at);
        const char *until = json_get_text(row, "until");
        if (scheme_file_funder(g->run->file, party) != NULL) {
            continue;
        }
        if (json_get_text(row, "followed_by")[0] == '\0' &&
            (until[0] == '\0' || strcmp(until, g->run->today) >= 0)) {
            TRY(admit(g, party, g->yesterday, true));
        }
        TRY(apply_attestations(g, party, NULL));
        TRY(apply_identification(g, party, true));
    }
    return err_ok();
}

/* ---- officers ---- */

static err appoint(struct registers *g, const char *funder, const struct file_entry *officer,
                   struct change c)
{
    c.contract = CONTRACT_REGISTERS;
    c.action = "appoint";
    c.args = json_pack("{ss ss}", "who", officer->key, "until", officer->value);
    c.by = SIGNERS_FUNDER;
    c.funder = funder;
    return change_make(&g->changes, &c);
}

static bool serves(const struct registers *g, const json_t *row)
{
    return strcmp(json_get_text(row, "until"), g->run->today) >= 0;
}

static err apply_officers(struct registers *g, const struct file_funder *f)
{
    struct run *r = g->run;
    const json_t *admission = json_object_get(g->funders, f->party);
    const bool waits = admission == NULL && roles_need_admission(r, f);
    if (json_get_text(admission, "followed_by")[0] != '\0') {
        return err_ok();
    }
    if (g->hides_officers && !waits && !run_has_key(r, f->party)) {
        run_report(r, STEP_UNCHECKED, TEXT(g, "the officers of %s", f->party),
                   "left to its own run");
        if (r->has_new_officers) {
            run_then_party(r, f->party);
        }
        return err_ok();
    }
    const bool has_role = strcmp(f->party, r->roles[ROLE_OFFICE]) == 0;
    for (const struct file_entry *o = f->officers; o != NULL; o = o->next) {
        const json_t *row = json_object_get(g->officers, o->key);
        const bool is_same = strcmp(json_get_text(row, "of"), f->party) == 0 &&
                             strcmp(json_get_text(row, "until"), o->value) == 0;
        const bool is_over = strcmp(o->value, r->today) < 0 && !serves(g, row);
        if (!is_same && !is_over) {
            TRY(appoint(g, f->party, o,
                        (struct change){.what = TEXT(g, "appoint %s as an officer of %s until %s",
                                                     o->key, f->party, o->value),
                                        .waits_for = waits && !has_role ? "its admission" : NULL}));
        }
    }
    return err_ok();
}

/* Also one who has moved to another funder of the file, which can appoint her only afterwards. */
static err end_unlisted_officers(struct registers *g)
{
    for (void *at = json_object_iter(g->officers); at != NULL;
         at = json_object_iter_next(g->officers, at)) {
        const char *party = json_object_iter_key(at);
        const json_t *row = json_object_iter_value(at);
        const char *successor = successor_of(g, json_get_text(row, "of"));
        const char *funder = successor[0] != '\0' ? successor : json_get_text(row, "of");
        const struct file_funder *listed = scheme_file_employer(g->run->file, party);
        const bool has_moved = listed != NULL && strcmp(listed->party, funder) != 0 &&
                               scheme_file_funder(g->run->file, funder) != NULL;
        if (serves(g, row) && (listed == NULL || has_moved)) {
            TRY(appoint(
                g, funder, &(struct file_entry){party, g->yesterday, NULL},
                (struct change){.what = TEXT(g, "end the appointment of %s by %s", party, funder),
                                .ends_something = true}));
        }
    }
    return err_ok();
}

/* ---- all ---- */

static err apply_all(struct registers *g)
{
    struct run *r = g->run;
    TRY(change_read_table(r, CONTRACT_REGISTERS, "cap", g->rates, NULL));
    TRY(change_read_table(r, CONTRACT_REGISTERS, "past_cap", g->rates, NULL));
    TRY(change_read_table(r, CONTRACT_REGISTERS, "holiday", g->holidays, NULL));
    TRY(change_read_table(r, CONTRACT_REGISTERS, "funder", g->funders, NULL));
    TRY(change_read_table(r, CONTRACT_REGISTERS, "officer", g->officers, &g->hides_officers));
    TRY(change_read_table(r, CONTRACT_MANDATES, "issuer", g->attesters, NULL));
    TRY(change_read_table(r, CONTRACT_MANDATES, "appointed", g->tasks, &g->hides_tasks));
    TRY(change_read_table(r, CONTRACT_DOCUMENTS, "issuer", g->approvers, NULL));
    TRY(apply_rates(g));
    TRY(apply_holidays(g));
    TRY(apply_funders(g));
    TRY(name_missing_successors(g, CONTRACT_DOCUMENTS, g->approvers));
    TRY(name_missing_successors(g, CONTRACT_MANDATES, g->attesters));
    if (g->skipped_tasks) {
        run_report(r, STEP_UNCHECKED, "which funders identify people",
                   TEXT(g, "left to the run of %s", r->roles[ROLE_COUNCIL]));
    }
    TRY(change_read_table(r, CONTRACT_REGISTERS, "funder", g->funders,
                          NULL)); /* with those admitted */
    TRY(end_unlisted_officers(g));
    for (const struct file_funder *f = r->file->funders; f != NULL; f = f->next) {
        TRY(apply_officers(g, f));
    }
    return changes_write(&g->changes);
}

err registers_apply(struct run *r)
{
    struct registers g = {.run = r, .changes = {.run = r, .for_signer = json_array()}};
    json_t **const owned[] = {&g.changes.unsent, &g.rates,     &g.holidays, &g.funders,
                              &g.officers,       &g.attesters, &g.tasks,    &g.approvers};
    int32_t today = 0;
    (void)rules_day_parse(bytes_text(r->today), &today);
    g.yesterday = setting_day(today - 1, &r->arena);
    for (size_t i = 0; i < sizeof owned / sizeof *owned; i++) {
        *owned[i] = json_object();
    }
    const err e = apply_all(&g);
    json_decref(g.changes.for_signer);
    for (size_t i = 0; i < sizeof owned / sizeof *owned; i++) {
        json_decref(*owned[i]);
    }
    return e;
}
