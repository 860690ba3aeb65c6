/* Persons.CheckNames: which names are in use outside a contract that is about to admit them. The
 * caller cannot find that out by reading, and never learns where a name is used. */
#include "ledger/state/names.h"
#include "base/name.h"
#include "ledger/state/contracts.h"
#include "proto/persons.h"
#include "rules/host/lookup.h"
#include "server/access/secrets.h"
#include "server/parts.h"
#include "server/service/query.h"

struct scope {
    struct bytes contract;
    const struct rules_program *program; /* valid only while the scopes are made */
    bool own;                            /* the contract itself, or one of the same community */
};

struct checking {
    const struct principal *who;
    struct check_names_request *q;
    struct scope *scopes; /* the own ones first */
    size_t scope_count, own_count;
    size_t name, scope; /* the next pair to search */
    struct check_names_reply reply;
};

static err decode(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                  struct errtext *reterr)
{
    struct checking *c = arena_new(a, 1, sizeof *c);
    *c = (struct checking){0};
    TRY(check_names_request_decode(wire, a, &c->q, reterr));
    if (c->q->name_count > CHECK_NAMES_MAX) {
        return err_fail(reterr, ERR_LIMIT, "at most %d names per call", CHECK_NAMES_MAX);
    }
    for (size_t i = 0; i < c->q->name_count; i++) {
        if (!name_party_valid(c->q->names[i])) {
            return err_fail(reterr, ERR_INVALID, "names[%zu] is not a party name", i);
        }
    }
    c->reply.taken = arena_new(a, CHECK_NAMES_MAX, sizeof *c->reply.taken);
    c->reply.registered_only = arena_new(a, CHECK_NAMES_MAX, sizeof *c->reply.registered_only);
    *ret = c;
    *ret_local = false;
    return err_ok();
}

/* NULL if there is no such contract. */
static const struct rules_program *in_force(const struct node *n, struct bytes contract)
{
    const struct contract_entry *found =
        ledger_contract_in_force(n->ledger, contract, access_today(n));
    return found == NULL ? NULL : found->is.program;
}

/* An event that only a pending version has can be submitted with a later legal date. */
static const struct rules_event_facts *find_event(const struct node *n,
                                                  const struct check_names_request *q)
{
    struct ledger_contract newest;
    if (!ledger_contract_find(n->ledger, q->contract, 0, &newest)) {
        return NULL;
    }
    const struct rules_event_facts *event =
        rules_program_event_find(in_force(n, q->contract), q->action);
    return event != NULL ? event : rules_program_event_find(newest.program, q->action);
}

static void permit(const struct principal *who, void *request, struct refusal *no)
{
    struct checking *c = request;
    c->who = who;
    if (find_event(who->node, c->q) == NULL) {
        *no = refusal_of(REASON_NOT_FOUND, "there is no such contract, or it has no such event");
    } else if (!access_may_read_decision(who, c->q->contract, c->q->action) &&
               !secrets_keeper(who, c->q->contract, c->q->action)) {
        *no = refusal_of(REASON_OTHERS_DATA,
                         "only a caller who may read this event in full can check names for it");
    }
}

/* ---- the contracts of one community ---- */

static bool uses(const struct scope *reader, const struct scope *owner)
{
    for (size_t i = 0; i < rules_program_facts(reader->program)->table_count; i++) {
        if (bytes_equal(rules_program_table(reader->program, i)->owner, owner->contract)) {
            return true;
        }
    }
    return false;
}

static bool declares_signer(const struct scope *s, const struct rules_event_facts *event)
{
    for (size_t i = 0; i < event->signer_count; i++) {
        if (rules_declares_party(s->program, event->signers[i])) {
            return true;
        }
    }
    return false;
}

/* Follows `uses` from the first contract in one direction. Neither a common signer nor a common
 * source is enough: one office can run two communities from one price list. */
static void mark_linked(struct checking *c, const struct rules_event_facts *event, bool readers,
                        struct arena *a)
{
    size_t *queue = arena_new(a, c->scope_count, sizeof *queue);
    size_t count = 1;
    queue[0] = 0;
    for (size_t at = 0; at < count; at++) {
        const struct scope *from = &c->scopes[queue[at]];
        for (size_t i = 0; i < c->scope_count; i++) {
            struct scope *to = &c->scopes[i];
            if (!to->own && declares_signer(to, event) &&
                (readers ? uses(to, from) : uses(from, to))) {
                to->own = true;
                queue[count++] = i;
            }
        }
    }
}

static void move_own_first(struct checking *c)
{
    for (size_t i = c->own_count; i < c->scope_count; i++) {
        const struct scope one = c->scopes[i];
        if (one.own) {
            c->scopes[i] = c->scopes[c->own_count];
            c->scopes[c->own_count++] = one;
        }
    }
}

static err make_scopes(const struct node *n, struct checking *c, struct arena *a,
                       struct errtext *reterr)
{
    size_t count = 0;
    const struct ledger_contract *all = ledger_contracts(n->ledger, a, &count);
    const struct rules_event_facts *event = find_event(n, c->q);
    if (event == NULL) {
        return err_fail(reterr, ERR_NOT_FOUND, "the contract no longer has this event");
    }
    c->scopes = arena_new(a, count, sizeof *c->scopes);
    for (size_t i = 0; i < count; i++) {
        if (i + 1 == count || !bytes_equal(all[i].name, all[i + 1].name)) {
            c->scopes[c->scope_count++] =
                (struct scope){arena_copy(a, all[i].name), in_force(n, all[i].name),
                               bytes_equal(all[i].name, c->q->contract)};
        }
    }
    move_own_first(c);
    mark_linked(c, event, true, a);
    mark_linked(c, event, false, a);
    move_own_first(c);
    return err_ok();
}

/* ---- searching ---- */

/* A match in an own contract clears a name, so it would reveal who is in that very table. */
static bool may_read(const struct principal *who, const struct ledger_place *place, bool account)
{
    struct refusal no;
    bool whole = false;
    if (account) {
        return access_may_read_account(who, place->contract, place->place);
    }
    access_authorize_table(who, place, &whole, &no);
    return whole;
}

static err search(const struct principal *who, const struct scope *in, struct bytes name,
                  struct arena *a, bool *ret, struct errtext *reterr)
{
    const struct ledger *l = who->node->ledger;
    struct rules_lookup lookups[RULES_LOOKUPS_MAX];
    struct ledger_contract contract;
    if (!ledger_contract_find(l, in->contract, 0, &contract)) {
        return err_fail(reterr, ERR_AGAIN, "the contracts have changed; retry");
    }
    const size_t count = rules_party_lookups(contract.program, a, lookups);
    *ret = rules_declares_party(contract.program, name) ||
           rules_declares_party(in_force(who->node, in->contract), name);
    for (size_t i = 0; i < count && !*ret; i++) {
        const char *place = arena_printf(a, "%s\"%.*s\"]", lookups[i].start, (int)name.size,
                                         (const char *)name.data);
        const struct ledger_rows_query q = {.place = {in->contract, bytes_text(place)}, .limit = 1};
        if ((!lookups[i].account && secrets_table(who, &q.place)) ||
            (in->own && !may_read(who, &q.place, lookups[i].account))) {
            continue;
        }
        struct ledger_balance balance = {.postings = 0};
        struct ledger_rows rows = {.count = 0};
        const err e = lookups[i].account ? ledger_query_balance(l, &q.place, a, &balance, reterr)
                                         : ledger_query_rows(l, &q, a, &rows, reterr);
        if (!err_is(e, ERR_INVALID)) { /* an enumeration's word that a place cannot spell */
            TRY(e);
        }
        *ret = balance.postings > 0 || rows.count > 0;
    }
    return err_ok();
}

static bool is_admitting_institution(const struct checking *c, struct bytes institution)
{
    const struct rules_event_facts *event = find_event(c->who->node, c->q);
    for (size_t i = 0; event != NULL && i < event->signer_count; i++) {
        struct ledger_party signer;
        if (ledger_party_find(c->who->node->ledger, event->signers[i], &signer) &&
            bytes_equal(signer.institution, institution)) {
            return true;
        }
    }
    return event != NULL && event->anyone &&
           bytes_equal(bytes_text(c->who->institution), institution);
}

/* One name in one contract. Reservations do not replace the search of other contracts: level 1
 * makes none, and neither does an event that anyone may sign. */
static err piece(struct node *n, void *request, struct arena *a, bool *ret_more,
                 struct errtext *reterr)
{
    struct checking *c = request;
    struct ledger_party party;
    struct arena scratch;
    bool found = false;
    *ret_more = c->name < c->q->name_count;
    if (!*ret_more) {
        return err_ok();
    }
    if (c->scopes == NULL) {
        return make_scopes(n, c, a, reterr);
    }
    const struct bytes name = c->q->names[c->name];
    const bool registered = ledger_party_find(n->ledger, name, &party);
    if (c->scope == c->own_count) {
        TRY(names_reserved(n->ledger, name, &found, reterr));
        found = found || (registered && !is_admitting_institution(c, party.institution));
    }
    if (!found && c->scope < c->scope_count) {
        arena_init(&scratch, LEDGER_QUERY_ARENA_MAX);
        const err e = search(c->who, &c->scopes[c->scope], name, &scratch, &found, reterr);
        arena_done(&scratch);
        TRY(e);
    }
    if (found && c->scope >= c->own_count) {
        c->reply.taken[c->reply.taken_count++] = name;
    }
    const bool finished = found || c->scope == c->scope_count;
    if (finished && !found && registered) {
        c->reply.taken[c->reply.taken_count++] = name;
        c->reply.registered_only[c->reply.registered_only_count++] = name;
    }
    c->name += finished;
    c->scope = finished ? 0 : c->scope + 1;
    return err_ok();
}

static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct checking *c = request;
    check_names_reply_encode(&c->reply, reply);
    return err_ok();
}

const struct query_kind CHECK_NAMES_KIND = {
    .path = METHOD_CHECK_NAMES,
    .decode = decode,
    .permit = permit,
    .piece = piece,
    .serve = serve,
};
