/* Persons.Departed: an institution's parties that can be closed, because they have left. Its
 * officer cannot find that out by reading, and learns nothing about those who stay.
 *
 *   a page of parties with a key > each party in each contract version > its last records
 *
 * In case of doubt, a party stays. */
#include <string.h>

#include "base/cursor.h"
#include "base/require.h"
#include "ledger/query/origin.h"
#include "ledger/query/party_list.h"
#include "ledger/state/contracts.h"
#include "ledger/state/history.h"
#include "ledger/state/row_index.h"
#include "ledger/tables/families.h"
#include "proto/persons.h"
#include "rules/access/owners.h"
#include "rules/access/subjects.h"
#include "rules/host/lookup.h"
#include "rules/tools/retention.h"
#include "server/access/party_index.h"
#include "server/access/secrets.h"
#include "server/parts.h"
#include "server/service/query.h"

#define SILENCE_NS (UINT64_C(365) * 86400 * NS_PER_S) /* since the last signature or new key */

enum {
    PAGE_PARTIES = 500,
    PIECE_PARTIES = 200,   /* of all institutions */
    PAGE_SEARCHES = 20000, /* of one party in one contract version: some seconds */
    MATCHES_MAX = 256,     /* of a search in the index, and a party's accounts of one family */
    SEARCHES_MAX = 64,     /* for one party's rows of a table, or for its records */
    LAST_RECORDS = 64,     /* which must show that the party has left */
};

struct candidate {
    struct bytes name;
    bool stays;
};

struct departing {
    const struct principal *who;
    struct arena *arena;
    uint8_t last[3 * NAME_BYTES_MAX]; /* the name that was listed last, which may be another's */
    size_t last_size, piece_left;
    bool is_listed;
    struct ledger_contract *versions; /* only their names and numbers; NULL: not begun */
    size_t version_count;
    struct candidate *candidates;
    size_t count, most;
    size_t version, candidate; /* the next pair; after the last version come the records */
    struct departed_reply reply;
};

static err decode(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                  struct errtext *reterr)
{
    struct departed_request *q;
    TRY(departed_request_decode(wire, a, &q, reterr));
    struct departing *d = arena_new(a, 1, sizeof *d);
    if (q->page_token.size > sizeof d->last) {
        return err_fail(reterr, ERR_INVALID, "page_token: not of this list");
    }
    *d = (struct departing){.arena = a};
    for (; d->last_size < q->page_token.size; d->last_size++) {
        d->last[d->last_size] = q->page_token.data[d->last_size];
    }
    d->candidates = arena_new(a, PAGE_PARTIES, sizeof *d->candidates);
    d->reply.parties = arena_new(a, PAGE_PARTIES, sizeof *d->reply.parties);
    *ret = d;
    *ret_local = false;
    return err_ok();
}

static void permit(const struct principal *who, void *request, struct refusal *no)
{
    struct departing *d = request;
    d->who = who;
    if (!access_may_read_registrations(who)) {
        *no = refusal_of(REASON_OTHERS_DATA, "this needs an officer's certificate");
    }
}

/* ---- the page ---- */

static bool has_key(const struct ledger_party *party)
{
    for (size_t i = 0; i < party->key_count; i++) {
        if (party->keys[i].revoked_height == 0) {
            return true;
        }
    }
    return false;
}

/* Other institutions' names must not appear in the token, so only its own end a page. */
static bool visit_party(void *ctx, const struct ledger_party *party)
{
    struct departing *d = ctx;
    const bool is_own = bytes_equal(party->institution, bytes_text(d->who->institution));
    if (is_own && has_key(party) && party_index_holds(party->name) &&
        !bytes_has_prefix(party->name, bytes_text(GOVERNANCE_CONTRACT "."))) {
        d->candidates[d->count++] = (struct candidate){arena_copy(d->arena, party->name), false};
    }
    if (d->count == d->most) {
        d->reply.next_page_token = d->candidates[d->count - 1].name;
    }
    require(party->name.size <= sizeof d->last);
    d->last_size = party->name.size;
    memcpy(d->last, party->name.data, party->name.size);
    return --d->piece_left > 0 && d->count < d->most;
}

static void list_versions(const struct node *n, struct departing *d)
{
    const struct ledger_contract *all = ledger_contracts(n->ledger, d->arena, &d->version_count);
    d->versions = arena_new(d->arena, d->version_count + 1, sizeof *d->versions);
    d->versions[d->version_count] = (struct ledger_contract){0};
    for (size_t i = 0; i < d->version_count; i++) {
        d->versions[i] = (struct ledger_contract){.name = arena_copy(d->arena, all[i].name),
                                                  .version = all[i].version};
    }
    d->most = PAGE_SEARCHES / (d->version_count + 1) + 1;
    d->most = d->most < PAGE_PARTIES ? d->most : PAGE_PARTIES;
}

static err list_parties(const struct node *n, struct departing *d, struct errtext *reterr)
{
    uint8_t after[sizeof d->last];
    memcpy(after, d->last, d->last_size);
    d->piece_left = PIECE_PARTIES;
    TRY(ledger_each_party(n->ledger, bytes_of(after, d->last_size), visit_party, d, reterr));
    d->is_listed = d->piece_left > 0 || d->count == d->most;
    return err_ok();
}

/* ---- rows and balances ---- */

struct search {
    const struct principal *who;
    struct bytes name;
    struct arena *arena;
    bool found;
};

static void on_owner(void *ctx, struct bytes party)
{
    struct search *s = ctx;
    s->found = s->found || bytes_equal(party, s->name);
}

static struct index_matches matches_in(struct arena *a)
{
    return (struct index_matches){
        .keys = arena_new(a, MATCHES_MAX, sizeof(struct bytes)), .limit = MATCHES_MAX, .arena = a};
}

static err index_failed(struct errtext *reterr)
{
    return err_fail(reterr, ERR_AGAIN, "this node's party index is not available");
}

/* The index also has rows in which the party's name is only a string. */
static err search_row(struct search *s, const struct rules_program *program, struct bytes key,
                      struct errtext *reterr)
{
    struct buf row;
    buf_init(&row, ROW_BYTES_MAX);
    const err e = kv_get(s->who->node->kv, FAMILY_ROWS, key, &row, reterr);
    if (!failed(e)) {
        const struct bytes stored = buf_bytes(&row);
        rules_owners_of_stored(program, key, &stored,
                               &(struct rules_owners){on_owner, s, s->arena});
    }
    buf_done(&row);
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}

static err search_table(struct search *s, const struct rules_program *program, struct bytes prefix,
                        struct errtext *reterr)
{
    struct kv_range range = {0};
    for (size_t i = 0; i < SEARCHES_MAX; i++) {
        struct index_matches rows = matches_in(s->arena);
        if (!row_lookup(s->who->node->ledger, prefix, s->name, &range, &rows)) {
            return index_failed(reterr);
        }
        for (size_t k = 0; k < rows.count && !s->found; k++) {
            TRY(search_row(s, program, rows.keys[k], reterr));
        }
        if (s->found || rows.count < rows.limit) {
            return err_ok();
        }
        range.lower = rows.keys[rows.count - 1];
    }
    s->found = true;
    return err_ok();
}

static err search_family(struct search *s, struct bytes contract, struct bytes family,
                         struct errtext *reterr)
{
    const struct ledger *l = s->who->node->ledger;
    const char *own_accounts =
        arena_printf(s->arena, "%.*s[\"%.*s\"]", (int)family.size, (const char *)family.data,
                     (int)s->name.size, (const char *)s->name.data);
    const struct ledger_accounts_query query = {
        .limit = MATCHES_MAX, .contract = contract, .family = bytes_text(own_accounts)};
    struct ledger_accounts page;
    TRY(ledger_query_accounts(l, &query, s->arena, &page, reterr));
    s->found = page.token.size > 0;
    for (size_t i = 0; i < page.count && !s->found; i++) {
        struct ledger_balance balance;
        TRY(ledger_query_balance(l, &page.accounts[i].exact, s->arena, &balance, reterr));
        s->found = balance.quanta != 0;
    }
    return err_ok();
}

/* Secret tables are left out, because this answer would reveal their rows. */
static err search_state(struct search *s, const struct ledger_contract *newest,
                        struct errtext *reterr)
{
    const struct rules_program *program = newest->program;
    const bool *is_secret = secrets_tables(s->who, newest->name);
    for (size_t i = 0; i < rules_program_facts(program)->table_count && !s->found; i++) {
        const struct bytes table = rules_program_table(program, i)->name;
        if (rules_table_is_personal(program, i) && (is_secret == NULL || !is_secret[i])) {
            TRY(search_table(s, program, rules_declared_find(program, table).prefix, reterr));
        }
    }
    for (size_t i = 0; i < rules_program_facts(program)->family_count && !s->found; i++) {
        if (rules_family_is_personal(program, i)) {
            TRY(search_family(s, newest->name, rules_program_family(program, i)->name, reterr));
        }
    }
    return err_ok();
}

/* An earlier version may still need the party's signature, for the days that it governs. */
static err search_version(struct search *s, const struct departing *d, struct errtext *reterr)
{
    const struct ledger_contract *wanted = &d->versions[d->version];
    const bool is_newest = !bytes_equal(wanted[1].name, wanted->name);
    struct ledger_contract contract;
    if (!ledger_contract_find(s->who->node->ledger, wanted->name, is_newest ? 0 : wanted->version,
                              &contract)) {
        return err_fail(reterr, ERR_AGAIN, "the contracts have changed; retry");
    }
    s->found = rules_declares_party(contract.program, s->name);
    return is_newest ? search_state(s, &contract, reterr) : err_ok();
}

/* ---- records ---- */

struct last_records {
    uint64_t positions[LAST_RECORDS]; /* a ring */
    size_t count;                     /* of all the party's records; 0 also if they are too many */
};

static err find_last_records(struct search *s, struct last_records *ret, struct errtext *reterr)
{
    const uint64_t term = party_index_term(bytes_text(""), s->name);
    uint64_t from = ledger_history(s->who->node->ledger)->cut.position;
    ret->count = 0;
    for (size_t i = 0; i < SEARCHES_MAX; i++) {
        struct index_matches records = matches_in(s->arena);
        if (!party_index_records(s->who->node, term, from, &records)) {
            return index_failed(reterr);
        }
        for (size_t k = 0; k < records.count; k++) {
            struct cursor position = cursor_of(records.keys[k]);
            from = cursor_u64(&position);
            ret->positions[ret->count++ % LAST_RECORDS] = from++;
        }
        if (records.count < records.limit) {
            return err_ok();
        }
    }
    ret->count = 0;
    return err_ok();
}

struct signs {
    bool is_forgotten; /* a retention period has removed the party's rows */
    bool is_active;    /* within the last year */
    bool is_old;       /* the record is older than that */
};

static err weigh_record(const struct search *s, uint64_t position, struct arena *a, struct signs *e,
                        struct errtext *reterr)
{
    const struct ledger *l = s->who->node->ledger;
    const struct ledger_records_query query = {.from = position, .limit = 1};
    const struct origin *origin = NULL;
    struct ledger_records found;
    TRY(ledger_query_records(l, &query, a, &found, reterr));
    if (found.count != 1) {
        return index_failed(reterr);
    }
    const struct record *r = &found.records->record;
    e->is_forgotten = e->is_forgotten || rules_is_retention_event(found.records->outcome.action);
    e->is_old = r->time_ns + SILENCE_NS < ledger_head(l).time_ns;
    if (e->is_old || r->kind == RECORD_TIMER) {
        return err_ok();
    }
    TRY(origin_find(l, r, a, &origin, reterr));
    e->is_active =
        r->kind != RECORD_EVENT || bytes_equal(origin->envelope->body.on_behalf, s->name);
    return err_ok();
}

/* A party without rows may be new, or a service. It has left only if its rows have expired. */
static err search_records(struct search *s, struct errtext *reterr)
{
    struct last_records last;
    struct signs e = {0};
    TRY(find_last_records(s, &last, reterr));
    size_t read = 0;
    while (read < last.count && read < LAST_RECORDS && !e.is_active &&
           !(e.is_old && e.is_forgotten)) {
        arena_reset(s->arena);
        TRY(weigh_record(s, last.positions[(last.count - ++read) % LAST_RECORDS], s->arena, &e,
                         reterr));
    }
    s->found = !e.is_forgotten || e.is_active || (!e.is_old && read < last.count);
    return err_ok();
}

/* ---- the call ---- */

static err search_next(struct departing *d, struct errtext *reterr)
{
    struct candidate *c = &d->candidates[d->candidate];
    struct arena scratch;
    struct search s = {.who = d->who, .name = c->name, .arena = &scratch};
    const bool is_last = d->version == d->version_count;
    arena_init(&scratch, LEDGER_QUERY_ARENA_MAX);
    const err e = is_last ? search_records(&s, reterr) : search_version(&s, d, reterr);
    arena_done(&scratch);
    TRY(e);
    c->stays = s.found;
    if (is_last && !c->stays) {
        d->reply.parties[d->reply.party_count++] = c->name;
    }
    return err_ok();
}

/* To the next pair whose party is still a candidate. False after the last. */
static bool advance(struct departing *d)
{
    for (d->candidate++; d->version <= d->version_count; d->version++) {
        while (d->candidate < d->count && d->candidates[d->candidate].stays) {
            d->candidate++;
        }
        if (d->candidate < d->count) {
            return true;
        }
        d->candidate = 0;
    }
    return false;
}

static err piece(struct node *n, void *request, struct arena *a, bool *ret_more,
                 struct errtext *reterr)
{
    struct departing *d = request;
    (void)a;
    *ret_more = true;
    if (d->versions == NULL) {
        list_versions(n, d);
    }
    if (!d->is_listed) {
        TRY(list_parties(n, d, reterr));
        *ret_more = !d->is_listed || d->count > 0;
        return err_ok();
    }
    if (row_index_is_building(n->ledger)) { /* an adopted index might hide a party's rows */
        return err_fail(reterr, ERR_AGAIN, "this node is building its row index; retry");
    }
    if (!party_index_ready(n)) {
        return party_index_step(n) || party_index_ready(n) ? err_ok() : index_failed(reterr);
    }
    TRY(search_next(d, reterr));
    *ret_more = advance(d);
    return err_ok();
}

static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct departing *d = request;
    struct departed_reply r = d->reply;
    r.institution = bytes_text(d->who->institution);
    departed_reply_encode(&r, reply);
    return err_ok();
}

const struct query_kind DEPARTED_KIND = {
    .path = METHOD_DEPARTED,
    .decode = decode,
    .permit = permit,
    .piece = piece,
    .serve = serve,
};
