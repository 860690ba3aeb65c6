#include "apps/common/bank/export/bank_recoveries.h"

#include <stdlib.h>

#include "apps/common/bank/export/bank_export_run.h"
#include "apps/common/bank/statements/bank_account.h"
#include "apps/common/paused.h"
#include "apps/common/retention/retention.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/profile_options.h"
#include "clients/core/state_cache.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

enum { OTHER_ARENA_MAX = 1 << 30 };

struct bank_recoveries {
    struct bank_tables *care, *recovery; /* the export's and `other`; NULL without a pair */
    struct bank_tables *other;           /* owned */
    json_t *taken;                       /* by number, as text: whether it is undone */
    json_t *unfinished;                  /* by party: the reason for her obstacle */
    int64_t last_no;                     /* the highest that either contract has */
    int32_t floor;                       /* of the recovery contract */
    struct bank_tables_event *events;    /* owned, with their arguments */
    size_t event_count;
};

static bool has_event(const struct law *law, const char *name)
{
    return rules_program_event_find(law_today(law), bytes_text(name)) != NULL;
}

/* The contract that has the table's rows; empty if this one does not declare it. */
static struct bytes owner_of(const struct law *law, const char *table)
{
    const struct rules_program *p = law_today(law);
    for (size_t i = 0; i < rules_program_facts(p)->table_count; i++) {
        if (bytes_equal(rules_program_table(p, i)->name, bytes_text(table))) {
            return rules_program_table(p, i)->owner;
        }
    }
    return bytes_of(NULL, 0);
}

static bool owns(const struct law *law, const char *table)
{
    return bytes_equal(owner_of(law, table), bytes_text(law->name));
}

static bool forbids_set_off(const struct bank_export *x, const struct law *law)
{
    return rules_term_is_false(law_today(law), bytes_text("sets_off"), x->options->today);
}

/* Takes the reference to the arguments. */
static void add_event(struct bank_recoveries *r, struct bank_tables_event event)
{
    r->events = mem_resize(r->events, r->event_count + 1, sizeof *r->events);
    r->events[r->event_count++] = event;
}

/* Takes the reference to the arguments. *ret lives in the arena. */
static err try_event(struct state_cache *mirror, struct bank_tables_event event, struct arena *a,
                     struct rules_out *ret)
{
    arena_reset(a);
    return bank_export_try(event.contract, mirror, event, a, ret);
}

/* The `amount` in an emitted event; 0 if it has none. */
static int64_t cents_in(struct bytes json)
{
    json_auto_t *fields = json_loadb((const char *)json.data, json.size, 0, NULL);
    int64_t cents = 0;
    const bool found = bank_tables_cents(json_object_get(fields, "amount"), &cents);
    return found ? cents : 0;
}

static int64_t emitted_cents(const struct rules_out *out, const char *name)
{
    for (size_t i = 0; i < out->emit_count; i++) {
        if (bytes_equal(out->emits[i].name, bytes_text(name))) {
            return cents_in(out->emits[i].json);
        }
    }
    return 0;
}

/* ---- proposals of earlier versions ---- */

static err note_proposal(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const char *status = "";
    const char *debtor = "";
    if (json_unpack((json_t *)row, "{s:s,s:s}", "status", &status, "debtor", &debtor) == 0 &&
        strcmp(status, "proposed") == 0) {
        json_object_set_new(ctx, debtor, json_true());
    }
    return err_ok();
}

/* An order cannot scan each party's recoveries, so it relies on a sum that old versions lack. */
static err plan_recounts(struct bank_export *x, struct arena *a)
{
    json_auto_t *debtors = json_object();
    err e = bank_tables_each_row(x->tables, "recovery", note_proposal, debtors);
    for (void *at = json_object_iter(debtors); at != NULL && !failed(e);
         at = json_object_iter_next(debtors, at)) {
        const struct bank_tables_event event = {
            .contract = x->tables,
            .action = "recount",
            .args = json_pack("{s:s}", "debtor", json_object_iter_key(at))};
        struct rules_out out = {0};
        json_incref(event.args);
        e = try_event(x->mirror, event, a, &out);
        if (!failed(e) && out.end == RULES_ACCEPTED) {
            state_cache_assume(x->mirror, &out);
            add_event(x->recoveries, event);
        } else {
            json_decref(event.args);
        }
    }
    return e;
}

/* ---- the pair ---- */

struct candidates {
    const char *linked;   /* names this care contract */
    const char *unlinked; /* names none, so it may be meant for this one */
    size_t linked_count;
};

static err find_candidates(struct bank_tables *b, struct candidates *ret)
{
    json_auto_t *all = json_object();
    err e = bank_list_contracts(&b->session, all);
    json_object_del(all, b->law.name);
    for (void *at = json_object_iter(all); at != NULL && !failed(e);
         at = json_object_iter_next(all, at)) {
        const char *name = arena_text(&b->arena, bytes_text(json_object_iter_key(at)));
        struct law law;
        e = law_load_outline(&b->session, name, &law);
        if (failed(e)) {
            if (err_is(e, ERR_DENIED) || err_is(e, ERR_INVALID)) {
                e = err_ok();
            }
            continue;
        }
        if (owns(&law, "recovery") && has_event(&law, "bank_order")) {
            const struct bytes care = owner_of(&law, "overpaid");
            const bool linked = bytes_equal(care, bytes_text(b->law.name));
            if (linked) {
                ret->linked = name;
            }
            ret->linked_count += linked;
            if (care.size == 0) {
                ret->unlinked = name;
            }
        }
        law_done(&law);
    }
    return e;
}

/* The functions below fail with DENIED if the set-off cannot be checked. The reason is then in the
 * session of `other`, once that is open. */
static err open_other(struct bank_export *x, const char *contract)
{
    struct bank_tables *b = x->tables;
    struct bank_tables *other = mem_new(1, sizeof *other);
    other->settings = (struct bank_settings){.contract = contract, .signer = b->settings.signer};
    if (session_open(b->session.given, &other->session) != EXIT_DONE) {
        free(other);
        return err_fail(&b->session.why, ERR_DENIED, "no session could be opened");
    }
    x->recoveries->other = other;
    /* Not bank_tables_load: it needs no folder, which a gateway's job might not be given. */
    arena_init(&other->arena, OTHER_ARENA_MAX);
    TRY(law_load(&other->session, contract, &other->law));
    other->schema = bank_schema_of(other->law.programs[0]);
    return err_ok();
}

static err check_interface(struct bank_recoveries *r)
{
    struct errtext *why = &r->other->session.why;
    if (!has_event(&r->care->law, "send_set_off") ||
        !has_event(&r->recovery->law, "take_set_off")) {
        return err_fail(why, ERR_DENIED, "upgrade both contracts to version 5 of their templates");
    }
    if (!bytes_equal(session_text(bank_tables_signer(r->care, "send_set_off")),
                     session_text(bank_tables_signer(r->recovery, "take_set_off")))) {
        return err_fail(why, ERR_DENIED, "the two contracts have different payers");
    }
    return err_ok();
}

/* ---- set-offs that only one contract has booked ---- */

static const char *take_number(struct bank_recoveries *r, struct bank_tables *b, const json_t *key)
{
    const int64_t no = json_integer_value(json_array_get(key, 0));
    if (no > r->last_no) {
        r->last_no = no;
    }
    return arena_printf(&b->arena, "%lld", (long long)no);
}

static err note_taken(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    struct bank_recoveries *r = ctx;
    json_object_set_new(r->taken, take_number(r, b, key),
                        json_boolean(json_get_bool(row, "undone")));
    return err_ok();
}

static err note_sent(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    struct bank_recoveries *r = ctx;
    const char *no = take_number(r, b, key);
    const char *who = "";
    const char *day_text = "";
    int32_t day = 0;
    if (json_unpack((json_t *)row, "{s:s,s:s}", "who", &who, "day", &day_text) != 0 ||
        !rules_day_parse(bytes_text(day_text), &day)) {
        return err_fail(&b->session.why, ERR_INVALID, "%s: set_off_sent lacks `who` or `day`",
                        b->law.name);
    }
    const bool stands_in_care = json_object_get(row, "undone") == NULL;
    const bool stands_in_recovery = json_is_false(json_object_get(r->taken, no));
    const bool may_be_forgotten = r->floor != NO_DAY && day < r->floor;
    if (stands_in_care != stands_in_recovery && !may_be_forgotten) {
        json_object_set_new(r->unfinished, who,
                            json_sprintf("only %s has booked %sset-off %s; submit take_set_off "
                                         "with that number to %s%s",
                                         b->law.name, stands_in_care ? "" : "the undoing of ", no,
                                         r->recovery->law.name,
                                         stands_in_care ? ", or undo it" : ""));
    }
    return err_ok();
}

static err read_all(struct bank_recoveries *r, struct bank_tables *b, const char *table,
                    bank_tables_on_row *take, void *ctx)
{
    const bool was_filtered = b->filtered;
    b->filtered = false;
    const err e = bank_tables_each_row(b, table, take, ctx);
    const bool partly = b->filtered;
    b->filtered = was_filtered;
    if (partly || err_is(e, ERR_DENIED)) {
        return err_fail(&r->other->session.why, ERR_DENIED, "this profile may not read %s of %s",
                        table, b->law.name);
    }
    if (failed(e)) {
        r->other->session.why = b->session.why;
    }
    return e;
}

static err read_unfinished(struct bank_recoveries *r)
{
    struct retention_floors floors;
    const err e = retention_read_floors(&r->recovery->law, NULL, &floors);
    if (failed(e)) {
        r->other->session.why = r->recovery->session.why;
        return e;
    }
    r->floor = floors.earliest;
    TRY(read_all(r, r->recovery, "set_off_taken", note_taken, r));
    return read_all(r, r->care, "set_off_sent", note_sent, r);
}

/* ---- new set-offs ---- */

/* A debt that is too small for a direct debit is set off all the same. */
static void take_small_debt(const struct rules_emit *emit, json_t *debts)
{
    if (bytes_equal(emit->name, bytes_text("order_waits"))) {
        json_auto_t *fields = json_loadb((const char *)emit->json.data, emit->json.size, 0, NULL);
        json_set_int(debts, json_get_text_or_null(fields, "who"), cents_in(emit->json));
    }
}

/* What a direct debit would collect today is final, and under no other direct debit. */
static err try_debits(struct bank_export *x, struct state_cache *mirror, json_t *whom,
                      struct arena *a, json_t *debts)
{
    struct bank_tables *recovery = x->recoveries->recovery;
    const struct bank_tables_event order = {
        .contract = recovery,
        .action = "bank_order",
        .args = bank_export_order_arguments(x, "trial", true, whom)};
    struct rules_out out = {0};
    TRY(try_event(mirror, order, a, &out));
    if (out.end != RULES_ACCEPTED || state_cache_filtered(mirror)) {
        return err_fail(&recovery->session.why, ERR_DENIED, "%s",
                        state_cache_filtered(mirror) ? "this profile reads only some of the debts"
                                                     : arena_text(a, out.why));
    }
    for (size_t i = 0; i < out.row_count; i++) {
        struct match_order debit;
        TRY(bank_export_tried_item(recovery, &out.rows[i], a, &debit));
        if (debit.who != NULL) {
            json_set_int(debts, debit.who, debit.cents);
        }
    }
    for (size_t i = 0; i < out.emit_count; i++) {
        take_small_debt(&out.emits[i], debts);
    }
    return err_ok();
}

/* Fills the object with cents by party. */
static err find_debts(struct bank_export *x, struct arena *a, json_t *debts)
{
    struct bank_tables *recovery = x->recoveries->recovery;
    require(recovery == x->recoveries->other);
    if (recovery->schema.orders_max == 0 || !recovery->schema.who_is_party) {
        return err_fail(&recovery->session.why, ERR_DENIED, "its bank_order takes no parties");
    }
    TRY(paused_check(&recovery->session, recovery->law.name));
    bank_window_set(recovery, x->options->today); /* so that its accounts name the parties */
    TRY(bank_tables_read_known(recovery, &recovery->holders, false));
    struct state_cache *mirror = state_cache_new(&recovery->session, recovery->law.programs[0]);
    err e = err_ok();
    for (size_t i = 0; i < recovery->known_count && !failed(e);) {
        json_t *whom = json_array();
        while (i < recovery->known_count && json_array_size(whom) < recovery->schema.orders_max) {
            json_array_append_new(whom, json_string(recovery->known[i++]));
        }
        e = try_debits(x, mirror, whom, a, debts);
    }
    state_cache_free(mirror);
    return e;
}

static struct bank_tables_event sending(struct bank_recoveries *r, const char *who, int64_t cents)
{
    return (struct bank_tables_event){
        .contract = r->care,
        .action = "send_set_off",
        .with_next = true,
        .args = json_pack("{s:I,s:s,s:s}", "no", (json_int_t)r->last_no + 1, "who", who, "at_most",
                          bank_tables_amount(r->care, cents))};
}

static err plan_set_off(struct bank_export *x, const char *who, int64_t debt_cents, struct arena *a)
{
    struct bank_recoveries *r = x->recoveries;
    const struct match_order party = {.who = who, .holder = who};
    struct rules_out out = {0};
    if (bank_export_names(&x->options->except, &party) ||
        json_object_get(r->unfinished, who) != NULL) {
        return err_ok();
    }
    if (r->last_no == INT64_MAX) {
        return err_fail(&r->care->session.why, ERR_LIMIT, "no number is left for a set-off");
    }
    TRY(try_event(x->mirror, sending(r, who, debt_cents), a, &out));
    const int64_t cents = emitted_cents(&out, "credit_sent");
    if (cents == 0) {
        return err_ok(); /* she has no credit to spare */
    }
    require(cents <= debt_cents);
    if (bank_doubts_defer_set_off(x, who, cents)) {
        return err_ok();
    }
    state_cache_assume(x->mirror, &out);
    state_cache_assume_postings(x->mirror, &out);
    add_event(r, sending(r, who, cents));
    r->last_no++;
    add_event(r,
              (struct bank_tables_event){.contract = r->recovery,
                                         .action = "take_set_off",
                                         .args = json_pack("{s:I}", "no", (json_int_t)r->last_no)});
    json_array_append_new(x->report->set_off,
                          json_pack("{s:s,s:s,s:b,s:s,s:I}", "who", who, "amount",
                                    bank_tables_amount(r->care, cents), "with_order", false,
                                    "contract", r->recovery->law.name, "no",
                                    (json_int_t)r->last_no));
    return err_ok();
}

/* ---- recoveries that exceed what is still overpaid ---- */

struct excesses {
    const struct bank_export *export;
    json_t *overpaid; /* cents by claim */
};

static err note_overpaid(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct excesses *all = ctx;
    int64_t cents = 0;
    if (bank_tables_cents(json_object_get(row, "amount"), &cents)) {
        json_set_int(all->overpaid, json_string_value(json_array_get(key, 0)), cents);
    }
    return err_ok();
}

static err plan_lowering(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct excesses *all = ctx;
    const char *claim = json_get_text_or_null(row, "matter");
    const json_t *overpaid = claim == NULL ? NULL : json_object_get(all->overpaid, claim);
    const char *debtor = "";
    const char *ref = "";
    int64_t total = 0;
    if (overpaid == NULL || json_unpack((json_t *)key, "[ss]", &debtor, &ref) != 0 ||
        !bank_tables_cents(json_object_get(row, "total"), &total) ||
        total <= json_integer_value(overpaid)) {
        return err_ok();
    }
    report_note("claim %s is now overpaid by only %s, so recovery %s from %s %s lowered. "
                "The next export of %s pays back what was repaid or set off beyond that",
                claim, bank_tables_amount(b, json_integer_value(overpaid)), ref, debtor,
                all->export->options->writes ? "is" : "will be", b->law.name);
    add_event(all->export->recoveries,
              (struct bank_tables_event){.contract = b,
                                         .action = "follow_correction",
                                         .args = json_pack("{s:s}", "ref", ref)});
    /* One for each claim, since it may leave nothing for a second, which would be rejected. */
    json_object_del(all->overpaid, claim);
    return err_ok();
}

/* The contract collects no such excess in any case; this returns what the debtor has paid of it.
 * It is not tried first, because the payer may not read the claim. */
static err plan_lowerings(struct bank_export *x)
{
    struct bank_recoveries *r = x->recoveries;
    if (!bank_tables_has(r->recovery, "reclaimed")) {
        return err_ok();
    }
    TRY(paused_check(&r->recovery->session, r->recovery->law.name));
    struct excesses all = {x, json_object()};
    err e = read_all(r, r->care, "overpaid", note_overpaid, &all);
    e = failed(e) ? e : read_all(r, r->recovery, "reclaimed", plan_lowering, &all);
    json_decref(all.overpaid);
    return e;
}

/* ---- the plan ---- */

static void warn_unchecked(const char *contract, const char *why)
{
    report_warning("could not check for a set-off with %s: %s", contract, why);
}

static err read_pair(struct bank_export *x, const char *other, struct arena *a, json_t *debts)
{
    struct bank_recoveries *r = x->recoveries;
    const bool is_care = owns(&x->tables->law, "overpaid");
    TRY(open_other(x, other));
    r->care = is_care ? x->tables : r->other;
    r->recovery = is_care ? r->other : x->tables;
    TRY(check_interface(r));
    TRY(read_unfinished(r));
    const bool wanted = is_care && bank_export_wants(x, false) &&
                        !forbids_set_off(x, &r->care->law) &&
                        !forbids_set_off(x, &r->recovery->law);
    return wanted ? find_debts(x, a, debts) : err_ok();
}

static err plan_pair(struct bank_export *x, const char *other, struct arena *a)
{
    struct bank_recoveries *r = x->recoveries;
    json_auto_t *debts = json_object();
    err e = read_pair(x, other, a, debts);
    if (failed(e) && r->other != NULL) {
        x->tables->session.why = r->other->session.why;
    }
    const bool is_paired = !failed(e);
    if (err_is(e, ERR_DENIED) || err_is(e, ERR_INVALID)) {
        warn_unchecked(other, x->tables->session.why.text);
        json_object_clear(debts);
        e = err_ok();
    }
    for (void *at = json_object_iter(debts); at != NULL && !failed(e);
         at = json_object_iter_next(debts, at)) {
        e = plan_set_off(x, json_object_iter_key(at),
                         json_integer_value(json_object_iter_value(at)), a);
    }
    TRY(e);
    /* After the set-offs, which were tried on the debts as they are. */
    e = is_paired ? plan_lowerings(x) : err_ok();
    if (failed(e)) {
        report_warning("could not check whether a recovery of %s is too high: %s",
                       r->recovery->law.name,
                       err_is(e, ERR_DENIED) ? "it is paused, or hidden from this profile"
                                             : r->other->session.why.text);
    }
    return err_ok();
}

static err plan_for_care(struct bank_export *x, struct arena *a)
{
    struct candidates found = {0};
    TRY(find_candidates(x->tables, &found));
    if (found.linked_count == 1) {
        return plan_pair(x, found.linked, a);
    }
    if (found.linked_count > 1) {
        warn_unchecked(found.linked, "another recovery contract names this one too");
    } else if (found.unlinked != NULL && !forbids_set_off(x, &x->tables->law)) {
        warn_unchecked(found.unlinked, "its settings do not name this contract under `uses`");
    }
    return err_ok();
}

static err plan_all(struct bank_export *x, struct arena *a)
{
    struct bank_tables *b = x->tables;
    if (owns(&b->law, "overpaid")) {
        return plan_for_care(x, a);
    }
    if (owns(&b->law, "recovery") && has_event(&b->law, "recount")) {
        TRY(plan_recounts(x, a));
    }
    const struct bytes care = owner_of(&b->law, "set_off_sent");
    return care.size > 0 && has_event(&b->law, "take_set_off")
               ? plan_pair(x, arena_text(&b->arena, care), a)
               : err_ok();
}

err bank_recoveries_plan(struct bank_export *x)
{
    require(x->recoveries == NULL);
    require(x->mirror != NULL);
    x->recoveries = mem_new(1, sizeof *x->recoveries);
    *x->recoveries = (struct bank_recoveries){.taken = json_object(), .unfinished = json_object()};
    SCOPED(arena) a = arena_empty(RULES_APPLY_ARENA_MAX);
    return plan_all(x, &a);
}

err bank_recoveries_send(struct bank_export *x)
{
    struct bank_recoveries *r = x->recoveries;
    if (r->event_count == 0) {
        return err_ok();
    }
    TRY(bank_tables_send(x->tables, r->events, r->event_count));
    const struct bank_tables_event *refused = NULL;
    for (const struct bank_tables_event *e = r->events; e < r->events + r->event_count; e++) {
        /* Clause 0.7 only says that the other half of an atomic request has failed. */
        if (e->refusal != NULL && (refused == NULL || strstr(refused->refusal, " 0.7 ") != NULL)) {
            refused = e;
        }
    }
    return refused == NULL ? err_ok()
                           : err_fail(&x->tables->session.why, ERR_DENIED,
                                      "%s was %s. Nothing was ordered; run the command again",
                                      refused->action, refused->refusal);
}

struct bank_obstacle bank_recoveries_obstacle(const struct bank_recoveries *r, const char *who)
{
    const char *why = json_get_text_or_null(r->unfinished, who);
    return (struct bank_obstacle){.cause = why == NULL ? NULL : "set_off", .why = why};
}

void bank_recoveries_free(struct bank_recoveries *r)
{
    if (r == NULL) {
        return;
    }
    for (size_t i = 0; i < r->event_count; i++) {
        json_decref(r->events[i].args);
    }
    if (r->other != NULL) {
        (void)bank_tables_close(r->other, err_ok(), EXIT_DONE);
    }
    json_decref(r->taken);
    json_decref(r->unfinished);
    free(r->other);
    free(r->events);
    free(r);
}
