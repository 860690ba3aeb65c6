#include "apps/common/bank/tables/bank_tables.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/common/up_to_date.h"
#include "apps/formats/table/decimal.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/progress.h"
#include "base/scoped.h"
#include "cli/common/profile_options.h"
#include "clients/core/state_cache.h"
#include "crypto/random.h"
#include "rules/host/lookup.h"
#include "rules/model/civil.h"

#define BOOKS_ARENA ((size_t)4 << 30)
enum { REQUEST_EVENTS = 500 };

/* ---- texts ---- */

const char *bank_tables_amount(struct bank_tables *b, int64_t cents)
{
    char text[SEPA_AMOUNT_SIZE];
    return arena_printf(&b->arena, "%s EUR", sepa_amount(cents, text));
}

const char *bank_tables_day(struct bank_tables *b, int32_t day)
{
    char *text = arena_new(&b->arena, 1, CIVIL_DATE_TEXT_MAX);
    civil_day_print(day, text);
    return text;
}

bool bank_tables_cents(const json_t *value, int64_t *ret)
{
    const char *text = json_is_string(value) ? json_string_value(value) : "";
    size_t size = strcspn(text, " ");
    struct decimal d;
    bool rounded = false;
    if (strcmp(text + size, " EUR") != 0 || !decimal_parse(bytes_of(text, size), &d) ||
        !decimal_to_mwh(d, 100, ret, &rounded) || rounded || *ret > 1000 * SEPA_CENTS_MAX) {
        return false;
    }
    if (d.negative) {
        *ret = -*ret;
    }
    return true;
}

/* ---- events ---- */

err bank_tables_type(struct bank_tables *b, const char *action, const json_t *args,
                     struct law_event *ret)
{
    SCOPED_FREE char *json = json_dumps(args, JSON_COMPACT);
    *ret = (struct law_event){.action = bytes_text(action), .json = session_text(json)};
    err e = state_cache_type_event(&b->law, ret, &b->arena);
    ret->json = bytes_of(NULL, 0);
    return e;
}

const char *bank_tables_signer(struct bank_tables *b, const char *action)
{
    const char *as = b->settings.signer;
    /* Many may sign this one; an export sends it as the party that orders. */
    const char *named_by = strcmp(action, "follow_correction") == 0 ? "bank_order" : action;
    const struct rules_event_facts *e =
        rules_program_event_find(law_today(&b->law), bytes_text(named_by));
    return as != NULL || e == NULL || e->signer_count != 1 ? as
                                                           : arena_text(&b->arena, e->signers[0]);
}

/* A passphrase is asked once. */
static err find_key(struct bank_tables *b, const char *party, struct signers *ret)
{
    size_t i = 0;
    while (i < b->keys.count && strcmp(b->keys.list[i].party, party) != 0) {
        i++;
    }
    if (i == b->keys.count) {
        TRY(signers_add_party(&b->keys, &b->session.profile, party, &b->session.why));
    }
    *ret = (struct signers){.list = {b->keys.list[i]}, .count = 1};
    return err_ok();
}

/* One request that is being filled. */
struct parcel {
    struct event events[REQUEST_EVENTS];
    struct bank_tables_event *of[REQUEST_EVENTS];
    const struct law *laws[REQUEST_EVENTS];
    struct request_fill fill;
    bool atomic;
};

static void take_outcome(struct bank_tables *b, const struct event_outcome *o,
                         struct bank_tables_event *e)
{
    struct bytes why = o->end == END_FAULT ? o->kind : o->text;
    if (o->end != END_ACCEPTED) {
        e->refusal = arena_printf(&b->arena, "refused by clause %s of the contract: %s",
                                  arena_text(&b->arena, o->clause), arena_text(&b->arena, why));
    }
}

/* The other events of an atomic request fail by clause 0.7. */
static const struct event_outcome *find_cause(const struct submit_reply *r)
{
    for (const struct event_outcome *o = r->outcomes; o < r->outcomes + r->outcome_count; o++) {
        if (o->end != END_ACCEPTED && !bytes_equal(o->clause, bytes_text("0.7"))) {
            return o;
        }
    }
    return NULL;
}

static err send_parcel(struct bank_tables *b, struct parcel *p)
{
    struct session *s = &b->session;
    struct signers signer = {0};
    SCOPED(buf) wire = buf_empty(GRPC_MESSAGE_BYTES_MAX);
    struct bytes answer;
    struct submit_reply *r;
    struct body body = {.events = p->events, .event_count = p->fill.events, .atomic = p->atomic};
    if (p->fill.events == 0) {
        return err_ok();
    }
    p->fill = (struct request_fill){0};
    const char *party = bank_tables_signer(p->of[0]->contract, p->of[0]->action);
    if (party == NULL) {
        return err_fail(&s->why, ERR_INVALID, "no signer: give --as PARTY");
    }
    body.on_behalf = bytes_text(party);
    memcpy(body.ledger_id, s->profile.ledger_id, sizeof body.ledger_id);
    random_bytes(body.request_id, sizeof body.request_id);
    random_bytes(body.salt, sizeof body.salt);
    if (b->settings.writes_unsigned) {
        b->unsent.are_required = p->of[0]->is_required;
        return unsigned_add_mixed(&b->unsent, p->laws, &body);
    }
    TRY(find_key(b, party, &signer));
    request_sign(&body, &signer, &wire);
    submit_request_encode(&(struct submit_request){.envelope = buf_bytes(&wire)}, &s->request);
    err e = session_ask(s, METHOD_SUBMIT, &answer);
    if (err_is(e, ERR_TIMEOUT)) {
        return err_wrapf(&s->why, e, "not known what was recorded; run the same command again");
    }
    TRY(e);
    TRY(submit_reply_decode(answer, &s->arena, &r, &s->why));
    if (r->outcome_count != body.event_count) {
        return err_fail(&s->why, ERR_DENIED, "the ledger did not evaluate the request's events");
    }
    const struct event_outcome *cause = p->atomic ? find_cause(r) : NULL;
    for (size_t i = 0; i < r->outcome_count; i++) {
        take_outcome(b, cause != NULL ? cause : &r->outcomes[i], p->of[i]);
    }
    return err_ok();
}

static bool same_signer(const struct bank_tables_event *a, const struct bank_tables_event *b)
{
    return bytes_equal(session_text(bank_tables_signer(a->contract, a->action)),
                       session_text(bank_tables_signer(b->contract, b->action)));
}

static struct event ledger_event(const struct bank_tables *b, const struct law_event *typed)
{
    return (struct event){.contract = bytes_text(b->law.name),
                          .action = typed->action,
                          .args = typed->args,
                          .has_legal_date = typed->has_legal,
                          .legal_date = typed->has_legal ? typed->legal : 0};
}

bool bank_tables_join(struct bank_tables *b, struct bank_tables_event *events, size_t count)
{
    struct request_fill fill = {0};
    bool fits = count <= REQUEST_EVENTS;
    for (size_t i = 0; i < count && fits; i++) {
        struct law_event typed;
        fits = !failed(bank_tables_type(b, events[i].action, events[i].args, &typed));
        const struct event ready = ledger_event(b, &typed);
        fits = fits && request_fill_add(&fill, &ready, &typed.bound);
    }
    for (size_t i = 0; i + 1 < count && fits; i++) {
        events[i].with_next = true;
    }
    return fits;
}

/* One event, or several that stand and fall together. */
static err pack(struct bank_tables *b, struct parcel *p, struct bank_tables_event *events,
                size_t count)
{
    struct law_event *typed = arena_new(&b->arena, count, sizeof *typed);
    struct event *ready = arena_new(&b->arena, count, sizeof *ready);
    struct request_fill alone = {0};
    for (size_t i = 0; i < count; i++) {
        struct bank_tables *contract = events[i].contract == NULL ? b : events[i].contract;
        events[i].contract = contract;
        err e = bank_tables_type(contract, events[i].action, events[i].args, &typed[i]);
        if (failed(e) && contract != b) {
            b->session.why = contract->session.why;
        }
        if (!failed(e) && contract != events->contract && !same_signer(&events[i], events)) {
            e = err_fail(&b->session.why, ERR_INVALID,
                         "%s and %s have different signers, so one request cannot change both",
                         events->contract->law.name, contract->law.name);
        }
        ready[i] = ledger_event(contract, &typed[i]);
        if (!failed(e) && !request_fill_add(&alone, &ready[i], &typed[i].bound)) {
            e = err_fail(&b->session.why, ERR_INVALID,
                         "too many shares for one request of this contract");
        }
        if (err_is(e, ERR_INVALID)) {
            for (size_t k = 0; k < count; k++) {
                events[k].refusal = arena_printf(&b->arena, "%s", b->session.why.text);
            }
            return err_ok();
        }
        TRY(e);
    }
    if (p->fill.events > 0 &&
        (p->atomic || count > 1 || p->fill.events == REQUEST_EVENTS ||
         events->is_required != p->of[0]->is_required || !same_signer(events, p->of[0]))) {
        TRY(send_parcel(b, p));
    }
    p->atomic = count > 1;
    for (size_t i = 0; i < count; i++) {
        if (!request_fill_add(&p->fill, &ready[i], &typed[i].bound)) {
            TRY(send_parcel(b, p));
            (void)request_fill_add(&p->fill, &ready[i], &typed[i].bound);
        }
        p->events[p->fill.events - 1] = ready[i];
        p->of[p->fill.events - 1] = &events[i];
        p->laws[p->fill.events - 1] = &events[i].contract->law;
    }
    return err_ok();
}

err bank_tables_send(struct bank_tables *b, struct bank_tables_event *events, size_t count)
{
    SCOPED_FREE struct parcel *p = mem_new(1, sizeof *p);
    struct progress progress;
    err e = err_ok();
    size_t done = 0;
    progress_begin(&progress, "events", count, b->settings.json);
    while (done < count && !failed(e)) {
        size_t together = 1;
        while (events[done + together - 1].with_next) {
            together++;
        }
        e = pack(b, p, &events[done], together);
        done += together;
        progress_show(&progress, done - p->fill.events, "");
    }
    e = failed(e) ? e : send_parcel(b, p);
    progress_end(&progress, done, "");
    e = failed(e) ? e : unsigned_write(&b->unsent, &b->session);
    for (size_t i = 0; i < count; i++) {
        json_decref(events[i].args);
        events[i].args = NULL;
    }
    return e;
}

/* ---- its life ---- */

/* An inherited list has the contract's account in the row of a predecessor. That serves to read
 * statements, but no new order may move money through it unless --own names it. */
static err find_inherited_own(struct bank_tables *b)
{
    const char *party = bank_tables_signer(b, "bank_order");
    struct law_parties earlier;
    TRY(law_predecessors(&b->law, session_text(party), &earlier));
    for (size_t i = 0; i < earlier.count && b->own == NULL; i++) {
        b->own = holders_find(&b->holders, arena_text(&b->arena, earlier.names[i]));
    }
    if (b->own != NULL && b->settings.for_orders) {
        return err_fail(&b->session.why, ERR_INVALID,
                        "the list has no row for %s, only one for her predecessor %s; add her row "
                        "with the contract's account, and store the list",
                        party, b->own->party);
    }
    return err_ok();
}

static err find_own(struct bank_tables *b)
{
    const char *party = b->settings.own;
    b->own = party == NULL ? NULL : holders_find(&b->holders, party);
    for (size_t i = 0; i < BANK_EVENT_COUNT && b->settings.own == NULL; i++) {
        const char *signer = bank_tables_signer(b, BANK_EVENTS[i]);
        if (party == NULL) {
            party = signer;
        }
        if (b->own == NULL && signer != NULL) {
            b->own = holders_find(&b->holders, signer);
        }
    }
    if (b->own == NULL && b->settings.own == NULL) {
        TRY(find_inherited_own(b));
    }
    return b->own != NULL || b->settings.shares_account
               ? err_ok()
               : err_fail(&b->session.why, ERR_INVALID,
                          "%s: which account is the contract's? Add a row for %s with "
                          "name and IBAN, or name another row: --own PARTY",
                          b->holders.source.path, party == NULL ? "who signs" : party);
}

static err fit(struct bank_tables *b)
{
    b->schema = bank_schema_of(b->law.programs[0]);
    if (b->schema.who == NULL || !bank_tables_has(b, "bank_entry")) {
        return err_fail(&b->session.why, ERR_INVALID,
                        "%s has no clauses for a bank; add them in its next version (see "
                        "docs/how-to/use/bank-files.md)",
                        b->law.name);
    }
    return err_ok();
}

/* What the current module `bank` has, and earlier ones lack. */
static err require_current(struct bank_tables *b)
{
    static const char *const ARGUMENTS[] = {"bank_order.amounts", "bank_withdraw.return_code",
                                            "bank_returned.return_code", NULL};
    static const char *const EVENTS[] = {"bank_record", "bank_undo", NULL};
    const struct contract_needs needs = {.events = b->settings.imports ? EVENTS : NULL,
                                         .arguments = ARGUMENTS,
                                         .if_table = "bank_entry"};
    return up_to_date_require(&b->law, &needs);
}

static bool acts_for(const struct profile *profile, const char *party)
{
    return profile_key_path(profile, party) != NULL ||
           bytes_equal(session_text(profile->party), bytes_text(party));
}

bool bank_tables_may_sign(struct bank_tables *b, const char *action)
{
    const char *signer = bank_tables_signer(b, action);
    if (signer == NULL || acts_for(&b->session.profile, signer)) {
        return true;
    }
    for (size_t i = 0; i < BANK_EVENT_COUNT; i++) {
        const char *other = bank_tables_signer(b, BANK_EVENTS[i]);
        if (other != NULL && acts_for(&b->session.profile, other)) {
            return false;
        }
    }
    return true;
}

/* The party that signs orders. Another that books the statements may use a list of her own. */
static const char *find_issuer(struct bank_tables *b, bool takes_own_list)
{
    const char *issuer = NULL;
    for (size_t i = 0; i < BANK_EVENT_COUNT; i++) {
        const struct rules_event_facts *e =
            rules_program_event_find(law_today(&b->law), bytes_text(BANK_EVENTS[i]));
        if (e == NULL || e->signer_count != 1) {
            continue;
        }
        const char *signer = arena_text(&b->arena, e->signers[0]);
        if (!takes_own_list || acts_for(&b->session.profile, signer)) {
            return signer;
        }
        if (issuer == NULL) {
            issuer = signer;
        }
    }
    if (issuer != NULL) {
        return issuer;
    }
    return b->settings.signer != NULL ? b->settings.signer : b->settings.own;
}

static err warn_if_replaced(struct bank_tables *b)
{
    struct law_parties earlier;
    TRY(law_predecessors(&b->law, bytes_text(b->issuer), &earlier));
    for (size_t i = 0; i < earlier.count; i++) {
        const char *party = arena_text(&b->arena, earlier.names[i]);
        if (acts_for(&b->session.profile, party)) {
            report_warning("%s is no longer in office; %s now signs the bank orders", party,
                           b->issuer);
        }
    }
    return err_ok();
}

/* An office that has registered its list may think that this protects its collector's orders. */
static void warn_if_only_others_registered(struct bank_tables *b)
{
    const struct rules_program *program = law_today(&b->law);
    for (size_t i = 0; rules_role_name(program, i).size > 0; i++) {
        const char *party =
            arena_text(&b->arena, rules_party_in_role(program, rules_role_name(program, i)));
        bool registered = false;
        if (strcmp(party, b->issuer) != 0 &&
            !failed(issuer_list_is_registered(&b->law, party, &registered)) && registered) {
            report_warning("these accounts are not checked against the ledger: %s has registered "
                           "its people list, but %s has not; use `concordat directory store`",
                           party, b->issuer);
            return;
        }
    }
}

static err load_list(struct bank_tables *b, const char *issuer)
{
    holders_done(&b->holders);
    b->issuer = issuer;
    const struct issuer_list_request request = {.law = &b->law,
                                                .folder = &b->folder,
                                                .issuer = b->issuer,
                                                .dry_run = !b->settings.keeps_version};
    const int code = holders_load(&request, &b->holders);
    if (code != EXIT_DONE) {
        const enum err_code refusal = code == EXIT_UNKNOWN ? ERR_TIMEOUT : ERR_DENIED;
        return err_fail(&b->session.why, code == EXIT_USAGE ? ERR_INVALID : refusal,
                        "nothing was recorded");
    }
    return err_ok();
}

err bank_tables_load_people(struct bank_tables *b)
{
    struct errtext *why = &b->session.why;
    const char *own = find_issuer(b, !b->settings.for_orders);
    b->issuer = find_issuer(b, false);
    if (b->issuer == NULL) {
        return err_fail(why, ERR_INVALID, "no signer: give --as PARTY");
    }
    if (b->settings.for_orders && !acts_for(&b->session.profile, b->issuer)) {
        TRY(warn_if_replaced(b));
    }
    TRY(load_list(b, b->issuer));
    if (!b->holders.source.found && strcmp(own, b->issuer) != 0) {
        TRY(load_list(b, own));
    }
    if (!b->holders.source.found) {
        if (b->settings.shares_account) {
            return err_ok();
        }
        return err_fail(
            why, ERR_INVALID,
            "%s has no stored list here, and this command needs its names and IBANs; store it with "
            "`concordat directory store %s FILE`, or name its folder with --directory",
            b->issuer, b->law.name);
    }
    if (b->settings.for_orders && !b->holders.source.registered) {
        warn_if_only_others_registered(b);
    }
    return find_own(b);
}

err bank_tables_load(struct bank_tables *b)
{
    arena_init(&b->arena, BOOKS_ARENA);
    TRY(law_load(&b->session, b->settings.contract, &b->law));
    TRY(fit(b));
    if (b->settings.records) {
        TRY(require_current(b));
    }
    TRY(folder_open(b->settings.directory, &b->session, b->law.name, &b->folder));
    return b->settings.needs_people ? bank_tables_load_people(b) : err_ok();
}

int bank_tables_close(struct bank_tables *b, err e, int code)
{
    free(b->batches);
    free(b->orders);
    free(b->bookings);
    free(b->known);
    bank_window_done(&b->window);
    map_done(&b->recorded);
    folder_close(&b->folder);
    holders_done(&b->holders);
    signers_done(&b->keys);
    unsigned_done(&b->unsent);
    law_done(&b->law);
    arena_done(&b->arena);
    return session_finish(&b->session, e, code);
}
