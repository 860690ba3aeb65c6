#include "server/access/access_control.h"

#include <string.h>

#include "ledger/state/grants.h"
#include "ledger/state/settings.h"
#include "proto/service.h"
#include "rules/access/owners_scan.h"
#include "server/parts.h"

static const char LEDGER[] = "ledger"; /* the contract by which institutions decide */

struct sight sight_of(struct grpc_call *call)
{
    struct sight s = {.node = grpc_call_server_ctx(call)};
    if (!sessions_find(call, &s.pass)) {
        const struct identity *who = &grpc_call_peer(call)->identity;
        s.officer = who->kind == IDENTITY_OFFICER;
        memcpy(s.institution, who->institution, sizeof s.institution);
        memcpy(s.name, who->name, sizeof s.name);
    }
    return s;
}

const char *sight_name(const struct sight *s)
{
    return s->pass.kind == PASS_NONE ? s->institution : s->pass.party;
}

bool sight_ended(const struct sight *s, struct refusal *ret)
{
    const char *why = s->pass.kind == PASS_NONE ? NULL : sessions_ended(s->node, &s->pass);
    if (why != NULL) {
        *ret = refusal_of(REASON_SESSION_ENDED, "%s", why);
    }
    return why != NULL;
}

/* Books are open to institutions alone. */
static bool is_open(const struct sight *s)
{
    return s->pass.kind == PASS_NONE && !ledger_closed_books(s->node->ledger);
}

static bool is_home(const struct sight *s)
{
    const struct ledger_node *self = node_row(s->node, s->node->id);
    return self != NULL && bytes_equal(self->institution, bytes_text(s->institution));
}

bool sight_all(const struct sight *s)
{
    return is_open(s) || (s->officer && is_home(s));
}

/* Whether the party is of the caller's institution, or that of its session of this kind. */
static bool speaks_for(const struct sight *s, enum pass_kind kind, struct bytes party)
{
    struct ledger_party found;
    if (s->pass.kind != PASS_NONE) {
        return s->pass.kind == kind && bytes_equal(party, bytes_text(s->pass.party));
    }
    return ledger_party_find(s->node->ledger, party, &found) &&
           bytes_equal(found.institution, bytes_text(s->institution));
}

bool sight_owns(const struct sight *s, struct bytes party)
{
    return speaks_for(s, PASS_PERSON, party);
}

/* ---- what the texts say ---- */

static const struct rules_rights *text_sight(struct sights *s, const struct ledger_contract *c)
{
    for (size_t i = 0; i < SIGHTS_MAX; i++) {
        struct known_sight *k = &s->known[i];
        if (k->arena.size_max > 0 && memcmp(k->text_hash, c->text_hash, sizeof k->text_hash) == 0) {
            return &k->sight;
        }
    }
    struct known_sight *k = &s->known[s->next++ % SIGHTS_MAX];
    arena_done(&k->arena);
    arena_init(&k->arena, RULES_SIGHT_ARENA_MAX);
    memcpy(k->text_hash, c->text_hash, sizeof k->text_hash);
    k->sight = rules_rights_of(c->program, &k->arena);
    return &k->sight;
}

void sights_done(struct sights *s)
{
    for (size_t i = 0; i < SIGHTS_MAX; i++) {
        arena_done(&s->known[i].arena);
    }
}

/* One caller before one contract. */
struct asking {
    const struct sight *s;
    struct ledger_contract contract;
    struct rules_book book;
    struct rules_reader who;
};

static bool owns(const void *ctx, struct bytes party)
{
    const struct asking *a = ctx;
    return sight_owns(a->s, party);
}

/* Whether the institutions let a party of the caller's see that place. */
static bool is_granted(const struct sight *s, struct bytes contract, struct bytes place)
{
    size_t count = 0;
    const struct ledger_grant *grants = ledger_grants(s->node->ledger, &count);
    for (size_t i = 0; i < count; i++) {
        const struct ledger_grant *g = &grants[i];
        if (bytes_equal(g->contract, contract) &&
            (bytes_equal(g->place, place) || bytes_equal(g->place, bytes_text(GRANT_WHOLE))) &&
            speaks_for(s, PASS_AUDITOR, g->party) &&
            ledger_grant_counts(s->node->ledger, g, clock_wall_ns(&s->node->clock))) {
            return true;
        }
    }
    return false;
}

static bool granted(const void *ctx, struct bytes place)
{
    const struct asking *a = ctx;
    return is_granted(a->s, a->contract.name, place);
}

/* False: there is no such contract. */
static bool open_book(const struct sight *s, struct bytes contract, struct asking *ret)
{
    *ret = (struct asking){.s = s, .who = {owns, granted, ret}};
    if (!ledger_contract_find(s->node->ledger, contract, 0, &ret->contract)) {
        return false;
    }
    ret->book.program = ret->contract.program;
    ret->book.sight = text_sight(&s->node->sights, &ret->contract);
    return true;
}

/* ---- notes ---- */

static struct trail *trail_of(const struct sight *s, enum look_kind kind, struct bytes contract)
{
    struct access_log_dedup_name name = {s->institution, s->officer ? "officer" : "client", s->name,
                                         kind, contract};
    if (s->pass.kind != PASS_NONE) {
        name.role = s->pass.kind == PASS_AUDITOR ? "auditor" : "person";
        name.name = s->pass.party;
    }
    return looks_trail(s->node, &name);
}

/* NULL: nothing is to be noted. A person whom the text does not name reads only her own file, also
 * where others stand in it. */
static struct trail *trail_in(const struct asking *a, enum look_kind kind)
{
    bool others = a->s->pass.kind != PASS_PERSON;
    for (size_t i = 0; !others && i < a->book.sight->viewer_count; i++) {
        others = sight_owns(a->s, a->book.sight->viewers[i].party);
    }
    return others ? trail_of(a->s, kind, a->contract.name) : NULL;
}

struct noting {
    const struct sight *s;
    struct trail *trail;
};

static void note_party(void *ctx, struct bytes party)
{
    const struct noting *n = ctx;
    const struct pass *own = &n->s->pass;
    if (party.size > 0 && (own->kind == PASS_NONE || !bytes_equal(party, bytes_text(own->party)))) {
        access_log_dedup_note(n->trail, party);
    }
}

/* For a reader who is no party. */
static void note_any(void *trail, struct bytes party)
{
    access_log_dedup_note(trail, party);
}

void sight_note_entries(const struct sight *s, enum look_kind kind,
                        const struct watch_entry *entries, size_t count)
{
    struct noting n = {s, NULL};
    const struct rules_owners each = {note_party, &n, NULL};
    struct asking a = {.s = s};
    if (is_open(s)) {
        return;
    }
    for (size_t i = 0; i < count; i++) {
        if (i == 0 || !bytes_equal(entries[i].contract, entries[i - 1].contract)) {
            n.trail = open_book(s, entries[i].contract, &a) ? trail_in(&a, kind) : NULL;
        }
        if (n.trail != NULL) {
            rules_owners_scan_effects(a.book.program, entries[i].effects, &each);
        }
    }
}

void sight_note_effects(const struct sight *s, enum look_kind kind, struct bytes contract,
                        struct bytes effects)
{
    sight_note_entries(s, kind, &(struct watch_entry){.contract = contract, .effects = effects}, 1);
}

void sight_note_trace(const struct sight *s, enum look_kind kind, struct bytes contract,
                      struct bytes trace)
{
    struct ledger_party party;
    struct asking a;
    if (is_open(s) || trace.size == 0 || !open_book(s, contract, &a)) {
        return;
    }
    struct noting n = {s, trail_in(&a, kind)};
    for (size_t from = 0, i = 0; n.trail != NULL && i <= trace.size; i++) {
        if (i < trace.size && strchr("\"\\[], ", trace.data[i]) == NULL) {
            continue;
        }
        const struct bytes word = bytes_of(trace.data + from, i - from);
        if (word.size > 0 && ledger_party_find(s->node->ledger, word, &party)) {
            note_party(&n, word);
        }
        from = i + 1;
    }
}

void sight_note_dry_run(const struct sight *s, struct bytes contract, struct bytes party)
{
    struct noting n = {s, is_open(s) ? NULL : trail_of(s, LOOK_SIMULATION, contract)};
    if (n.trail != NULL) {
        note_party(&n, party);
    }
}

/* ---- accounts ---- */

static struct refusal of_others(const struct sight *s, const char *what)
{
    if (s->pass.kind != PASS_NONE) {
        return refusal_of(REASON_OTHERS_DATA, "%s others; %s sees what %s", what, s->pass.party,
                          s->pass.kind == PASS_PERSON ? "concerns that party" : "was granted");
    }
    return refusal_of(REASON_OTHERS_DATA, "%s no party of %s; read access control is on", what,
                      s->institution);
}

static bool sees_family(const struct asking *a, struct bytes family)
{
    const size_t count = rules_program_facts(a->book.program)->family_count;
    size_t i = 0;
    while (i < count && !bytes_equal(rules_program_family(a->book.program, i)->name, family)) {
        i++;
    }
    return i < count && rules_filter_allows_family(&a->book, i, &a->who);
}

/* Who sees a whole family is known by its name, without reading the keys. */
static bool sees_account(const struct asking *a, struct bytes place, bool if_invalid)
{
    const uint8_t *bracket = place.size == 0 ? NULL : memchr(place.data, '[', place.size);
    struct errtext why;
    struct buf key;
    size_t family = 0;
    if (bracket != NULL && sees_family(a, bytes_of(place.data, (size_t)(bracket - place.data)))) {
        return true;
    }
    buf_init(&key, ROW_BYTES_MAX);
    const bool sees = failed(rules_account_key(a->book.program, place, &key, &family, &why))
                          ? if_invalid
                          : rules_filter_owns_account(a->book.program, buf_bytes(&key), &a->who) ||
                                rules_filter_allows_family(&a->book, family, &a->who);
    buf_done(&key);
    return sees;
}

static void note_account(const struct asking *a, struct bytes place, enum look_kind kind)
{
    struct noting n = {a->s, trail_in(a, kind)};
    struct arena keys;
    struct errtext why;
    struct buf key;
    size_t family = 0;
    if (n.trail == NULL || access_log_dedup_repeats(n.trail, place)) {
        return;
    }
    buf_init(&key, ROW_BYTES_MAX);
    if (!failed(rules_account_key(a->book.program, place, &key, &family, &why))) {
        arena_init(&keys, RULES_SIGHT_ARENA_MAX);
        rules_owners_of_key(a->book.program, buf_bytes(&key),
                            &(struct rules_owners){note_party, &n, &keys});
        arena_done(&keys);
    }
    buf_done(&key);
}

void sight_account(const struct sight *s, const struct ledger_place *place, enum look_kind kind,
                   struct refusal *no)
{
    struct asking a;
    if (is_open(s) || !open_book(s, place->contract, &a)) {
        return;
    }
    if (sight_all(s) || sees_account(&a, place->place, true)) {
        note_account(&a, place->place, kind);
    } else {
        *no = of_others(s, "this account concerns");
    }
}

void sight_account_check(const struct sight *s, const struct ledger_place *place,
                         struct refusal *no)
{
    struct asking a;
    if (!sight_all(s) && open_book(s, place->contract, &a) &&
        !sees_account(&a, place->place, true)) {
        *no = of_others(s, "this account concerns");
    }
}

bool sight_account_readable(const struct sight *s, struct bytes contract, struct bytes account)
{
    struct asking a;
    return sight_all(s) || (open_book(s, contract, &a) && sees_account(&a, account, false));
}

bool sight_family(const struct sight *s, struct bytes contract, struct bytes family)
{
    struct asking a;
    return sight_all(s) || (open_book(s, contract, &a) && sees_family(&a, family));
}

/* ---- rows ---- */

/* False: the query itself says what is wrong. */
static bool open_table(const struct sight *s, const struct ledger_place *place, struct asking *ret,
                       size_t *ret_table)
{
    struct errtext why;
    struct buf prefix;
    if (!open_book(s, place->contract, ret)) {
        return false;
    }
    buf_init(&prefix, ROW_BYTES_MAX);
    err e = rules_row_prefix(ret->book.program, place->place, &prefix, ret_table, &why);
    buf_done(&prefix);
    return !failed(e);
}

void sight_table(const struct sight *s, const struct ledger_place *place, bool *ret_whole,
                 struct refusal *no)
{
    struct asking a;
    size_t table = 0;
    *ret_whole = sight_all(s) || !open_table(s, place, &a, &table) ||
                 rules_filter_allows_table(&a.book, table, &a.who);
    if (!*ret_whole && (!a.book.sight->table_bears[table] || s->pass.kind == PASS_AUDITOR)) {
        *no = of_others(s, "this table concerns");
    }
}

bool sight_row(const struct sight *s, const struct ledger_place *place, struct bytes json)
{
    struct asking a;
    size_t table = 0;
    return open_table(s, place, &a, &table) &&
           rules_filter_owns_row(a.book.program, table, json, &a.who);
}

void sight_note_rows(const struct sight *s, const struct ledger_place *place,
                     const struct bytes *rows, size_t count)
{
    struct asking a;
    size_t table = 0;
    if (is_open(s) || !open_table(s, place, &a, &table) || !a.book.sight->table_bears[table]) {
        return;
    }
    struct noting n = {s, trail_in(&a, LOOK_ROWS)};
    if (n.trail != NULL) {
        const struct rules_owners each = s->pass.kind == PASS_NONE
                                             ? (struct rules_owners){note_any, n.trail, NULL}
                                             : (struct rules_owners){note_party, &n, NULL};
        rules_owners_scan_rows(a.book.program, table, rows, count, &each);
    }
}

/* ---- decisions ---- */

/* What institutions decide concerns all of them; whom one of them registers, itself. */
static bool is_common(struct bytes action)
{
    static const char *const OWN[] = {"party_", "key_", "certificate_"};
    for (size_t i = 0; i < sizeof OWN / sizeof *OWN; i++) {
        if (bytes_has_prefix(action, bytes_text(OWN[i]))) {
            return false;
        }
    }
    return true;
}

bool sight_decision(const struct sight *s, struct bytes contract, struct bytes action)
{
    struct asking a;
    size_t i = 0;
    if (sight_all(s)) {
        return true;
    }
    if (bytes_equal(contract, bytes_text(LEDGER))) {
        return is_common(action);
    }
    if (!open_book(s, contract, &a)) {
        return false;
    }
    const size_t count = rules_program_facts(a.book.program)->event_count;
    while (i < count && !bytes_equal(rules_program_event(a.book.program, i)->name, action)) {
        i++;
    }
    return (i < count && rules_filter_allows_event(&a.book, i, &a.who)) ||
           is_granted(s, contract, bytes_text(GRANT_WHOLE));
}

bool sight_trace(const struct sight *s, struct bytes contract, struct bytes action)
{
    return is_open(s) ? is_home(s) : sight_decision(s, contract, action);
}

struct bytes sight_effects(const struct sight *s, struct bytes contract, struct bytes effects,
                           struct arena *arena)
{
    struct bytes kept = bytes_of(NULL, 0);
    struct asking a;
    struct buf seen;
    if (!open_book(s, contract, &a)) {
        return kept;
    }
    buf_init(&seen, effects.size + 2);
    if (rules_filter_effects(&a.book, effects, &a.who, &seen) > 0) {
        uint8_t *copy = arena_try(arena, seen.size, 1);
        if (copy != NULL) {
            memcpy(copy, seen.data, seen.size);
            kept = bytes_of(copy, seen.size);
        }
    }
    buf_done(&seen);
    return kept;
}

/* ["party_add","2",0,party,institution,key] and ["certificate_revoke","13",0,institution,hash] */
static struct bytes own_registration(const struct sight *s, const struct ledger_record *r)
{
    const bool certificate = bytes_has_prefix(r->outcome.action, bytes_text("certificate_"));
    const bool person = s->pass.kind == PASS_PERSON && !certificate;
    const size_t part = certificate || person ? 3 : 4;
    return (person || s->pass.kind == PASS_NONE) &&
                   rules_filter_effect_names(r->effects_json, part, bytes_text(sight_name(s)))
               ? r->effects_json
               : bytes_of(NULL, 0);
}

bool sight_record(const struct sight *s, const struct ledger_record *r, struct arena *a,
                  struct bytes *ret_effects)
{
    const struct bytes seen = sight_decision(s, r->record.contract, r->outcome.action)
                                  ? r->effects_json
                              : bytes_equal(r->record.contract, bytes_text(LEDGER))
                                  ? own_registration(s, r)
                                  : sight_effects(s, r->record.contract, r->effects_json, a);
    if (ret_effects != NULL) {
        *ret_effects = seen;
    }
    return seen.size > 0;
}

void sight_request(const struct sight *s, struct bytes on_behalf, struct refusal *no)
{
    if (!sight_all(s) && !sight_owns(s, on_behalf)) {
        *no = of_others(s, "this request was signed by");
    }
}

static bool is_request_granted(const struct sight *s, struct bytes on_behalf, struct bytes id)
{
    struct ledger_request_id request = {.party = on_behalf};
    struct ledger_request_state state;
    struct errtext why;
    struct arena a;
    if (id.size != sizeof request.id) {
        return false;
    }
    memcpy(request.id, id.data, id.size);
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    bool all = !failed(ledger_query_request(s->node->ledger, &request, &a, &state, &why)) &&
               state.found == LEDGER_FOUND_ANSWER;
    for (size_t i = 0; all && i < state.answer.outcome_count; i++) {
        all = is_granted(s, state.answer.outcomes[i].contract, bytes_text(GRANT_WHOLE));
    }
    arena_done(&a);
    return all;
}

void sight_answer(const struct sight *s, struct bytes on_behalf, struct bytes request_id,
                  struct refusal *no)
{
    if (!sight_all(s) && !sight_owns(s, on_behalf) &&
        !is_request_granted(s, on_behalf, request_id)) {
        *no = of_others(s, "this request was signed by");
    } else if (!is_open(s) && s->pass.kind != PASS_PERSON) {
        struct noting n = {s, trail_of(s, LOOK_REQUEST, bytes_text(""))};
        if (n.trail != NULL) {
            note_party(&n, on_behalf);
        }
    }
}

bool sight_blocks(const struct sight *s)
{
    if (is_open(s)) {
        return s->officer || is_home(s);
    }
    const bool sees = sight_all(s) || is_granted(s, bytes_text(LEDGER), bytes_text(GRANT_BLOCKS));
    struct trail *trail = sees ? trail_of(s, LOOK_BLOCKS, bytes_text("")) : NULL;
    if (trail != NULL) {
        access_log_dedup_note(trail, bytes_text(""));
    }
    return sees;
}
