#include "server/access/access_control.h"

#include <string.h>

#include "base/name.h"
#include "ledger/state/grants.h"
#include "ledger/state/settings.h"
#include "server/access/contract_view.h"
#include "server/parts.h"

static const char LEDGER[] = "ledger"; /* the contract by which institutions decide */

struct sight sight_of(struct grpc_call *call)
{
    struct sight s = {.node = grpc_call_server_ctx(call)};
    if (!sessions_find(call, &s.pass)) {
        const struct identity *who = &grpc_call_peer(call)->identity;
        s.officer = who->kind == IDENTITY_OFFICER;
        s.given = grpc_call_peer(call)->parties;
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
bool sight_open(const struct sight *s)
{
    return s->pass.kind == PASS_NONE && !ledger_closed_books(s->node->ledger);
}

static bool is_home(const struct sight *s)
{
    const struct ledger_node *self = node_row(s->node, s->node->id);
    return self != NULL && bytes_equal(self->institution, bytes_text(s->institution));
}

bool sight_listed(const struct sight *s)
{
    return s->pass.kind != PASS_NONE || ledger_strict_reads(s->node->ledger);
}

bool sight_all(const struct sight *s)
{
    return sight_open(s) || (s->officer && !sight_listed(s) && is_home(s));
}

bool sight_registered(const struct sight *s, struct bytes party)
{
    struct ledger_party found;
    return s->pass.kind == PASS_NONE && ledger_party_find(s->node->ledger, party, &found) &&
           bytes_equal(found.institution, bytes_text(s->institution));
}

bool sight_owns(const struct sight *s, struct bytes party)
{
    if (s->pass.kind != PASS_NONE) {
        return s->pass.kind == PASS_PERSON && bytes_equal(party, bytes_text(s->pass.party));
    }
    bool given = !sight_listed(s);
    for (size_t i = 0; !given && i < s->given.count; i++) {
        given = bytes_equal(party, s->given.names[i]);
    }
    return given && sight_registered(s, party);
}

size_t sight_parties(const struct sight *s, struct bytes ret[IDENTITY_PARTIES_MAX])
{
    size_t count = 0;
    if (s->pass.kind == PASS_PERSON) {
        ret[count++] = bytes_text(s->pass.party);
    }
    for (size_t i = 0; i < s->given.count; i++) {
        if (sight_registered(s, s->given.names[i])) {
            ret[count++] = s->given.names[i];
        }
    }
    return count;
}

bool sight_granted(const struct sight *s, struct bytes contract, struct bytes place)
{
    const struct ledger *l = s->node->ledger;
    const uint64_t now_ns = clock_wall_ns(&s->node->clock);
    struct ledger_grant_query q = {.contract = contract, .place = place};
    if (s->pass.kind != PASS_NONE) {
        q.holder = bytes_text(s->pass.party);
        return s->pass.kind == PASS_AUDITOR && ledger_granted(l, &q, now_ns);
    }
    if (!sight_listed(s)) {
        q.holder = bytes_text(s->institution);
        q.institution = true;
        return ledger_granted(l, &q, now_ns);
    }
    for (size_t i = 0; i < s->given.count; i++) {
        q.holder = s->given.names[i];
        if (ledger_granted(l, &q, now_ns) && sight_registered(s, q.holder)) {
            return true;
        }
    }
    return false;
}

/* ---- accounts ---- */

static struct refusal of_others(const struct sight *s, const char *what)
{
    if (s->pass.kind != PASS_NONE) {
        return refusal_of(REASON_OTHERS_DATA, "%s others; %s sees what %s", what, s->pass.party,
                          s->pass.kind == PASS_PERSON ? "concerns that party" : "was granted");
    }
    if (sight_listed(s)) {
        return refusal_of(
            REASON_OTHERS_DATA,
            "%s no party of this certificate; under strict reads it must name a "
            "party of %s (`parties` in settings.yaml, or `concordat certificate new --party`)",
            what, s->institution);
    }
    return refusal_of(REASON_OTHERS_DATA, "%s no party of %s; read access control is on", what,
                      s->institution);
}

static bool sees_family(const struct contract_view *a, struct bytes family)
{
    const struct rules_subject subject = {.kind = RULES_SUBJECT_ACCOUNT, .name = family};
    return view_reach(a, &subject) == RULES_REACH_ALL;
}

/* Who sees a whole family is known by its name, without reading the keys. */
static bool sees_account(const struct contract_view *a, struct bytes place, bool if_invalid)
{
    const uint8_t *bracket = place.size == 0 ? NULL : memchr(place.data, '[', place.size);
    struct errtext why;
    struct buf key;
    size_t family = 0;
    if (bracket != NULL && sees_family(a, bytes_of(place.data, (size_t)(bracket - place.data)))) {
        return true;
    }
    buf_init(&key, ROW_BYTES_MAX);
    bool sees = if_invalid;
    if (!failed(rules_account_key(a->book.program, place, &key, &family, &why))) {
        const struct rules_item item = {
            .subject.kind = RULES_SUBJECT_ACCOUNT,
            .subject.name = rules_program_family(a->book.program, family)->name,
            .key = buf_bytes(&key),
        };
        sees = rules_filter_allows(&a->book, &item, &a->who);
    }
    buf_done(&key);
    return sees;
}

void sight_account(const struct sight *s, const struct ledger_place *place, enum look_kind kind,
                   struct refusal *no)
{
    struct contract_view a;
    if (sight_open(s) || !view_open(s, place->contract, &a)) {
        return;
    }
    if (sight_all(s) || sees_account(&a, place->place, true)) {
        sight_note_account(&a, kind, place->place);
    } else {
        *no = of_others(s, "this account concerns");
    }
}

void sight_account_check(const struct sight *s, const struct ledger_place *place,
                         struct refusal *no)
{
    struct contract_view a;
    if (!sight_all(s) && view_open(s, place->contract, &a) &&
        !sees_account(&a, place->place, true)) {
        *no = of_others(s, "this account concerns");
    }
}

bool sight_account_readable(const struct sight *s, struct bytes contract, struct bytes account)
{
    struct contract_view a;
    return sight_all(s) || (view_open(s, contract, &a) && sees_account(&a, account, false));
}

bool sight_family(const struct sight *s, struct bytes contract, struct bytes family)
{
    struct contract_view a;
    return sight_all(s) || (view_open(s, contract, &a) && sees_family(&a, family));
}

/* ---- rows ---- */

void sight_table(const struct sight *s, const struct ledger_place *place, bool *ret_whole,
                 struct refusal *no)
{
    struct contract_view a;
    struct rules_subject table;
    *ret_whole = true;
    if (sight_all(s) || !view_open_table(s, place, &a, &table)) {
        return; /* The query reports what is wrong with the place. */
    }
    /* Without strict reads, a grant for a contract includes the tables that it uses, unless they
     * are secret. */
    if (!ledger_strict_reads(s->node->ledger) && !rules_filter_is_secret(&a.book, &table) &&
        sight_granted(s, place->contract, table.name)) {
        return;
    }
    const enum rules_reach reach = view_reach(&a, &table);
    *ret_whole = reach == RULES_REACH_ALL;
    if (reach == RULES_REACH_NONE) {
        *no = rules_filter_is_secret(&a.book, &table)
                  ? refusal_of(REASON_OTHERS_DATA,
                               "this table is secret; `concordat contract show --rights` says "
                               "who reads it, if anybody does")
                  : of_others(s, "this table concerns");
    }
}

struct bytes sight_row_hint(const struct sight *s, const struct ledger_place *place)
{
    struct contract_view a;
    struct rules_subject table;
    const bool only_own = s->pass.kind == PASS_PERSON && view_open_table(s, place, &a, &table) &&
                          view_policy_reach(&a, &table) == RULES_REACH_NONE;
    return bytes_text(only_own ? s->pass.party : "");
}

bool sight_row(const struct sight *s, struct bytes key, struct bytes row)
{
    struct contract_view a;
    struct rules_item item;
    if (!view_open_key(s, key, &a, &item)) {
        return false;
    }
    item.stored = row;
    return rules_filter_allows(&a.book, &item, &a.who);
}

/* ---- decisions ---- */

/* What institutions decide concerns all of them; whom one of them registers, itself. */
bool sight_public_action(struct bytes action)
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
    struct contract_view a;
    size_t i = 0;
    if (sight_all(s)) {
        return true;
    }
    if (bytes_equal(contract, bytes_text(LEDGER))) {
        return sight_public_action(action);
    }
    if (!view_open(s, contract, &a)) {
        return false;
    }
    const size_t count = rules_program_facts(a.contract.program)->event_count;
    while (i < count && !bytes_equal(rules_program_event(a.contract.program, i)->name, action)) {
        i++;
    }
    return (i < count && rules_filter_allows_event(&a.book, i, &a.who)) ||
           sight_granted(s, contract, bytes_text(GRANT_WHOLE));
}

bool sight_cosigner(const struct sight *s, struct bytes contract, struct bytes action)
{
    struct contract_view a;
    const struct rules_event_facts *event =
        view_open(s, contract, &a) ? rules_program_event_find(a.contract.program, action) : NULL;
    for (size_t i = 0; event != NULL && event->signer_count > 1 && i < event->signer_count; i++) {
        if (sight_owns(s, event->signers[i])) {
            return sight_decision(s, contract, action);
        }
    }
    return false;
}

bool sight_trace(const struct sight *s, struct bytes contract, struct bytes action)
{
    return sight_open(s) ? is_home(s) : sight_decision(s, contract, action);
}

bool sight_argument(const struct sight *s, const struct sight_event *event, struct bytes name,
                    enum look_kind kind)
{
    const struct rules_item item = {.subject = {RULES_SUBJECT_ARGUMENT, event->action, name},
                                    .stored = event->args};
    struct contract_view a;
    if (sight_owns(s, event->on_behalf) || sight_trace(s, event->contract, event->action)) {
        return true;
    }
    if (!view_open(s, event->contract, &a) || !rules_filter_allows(&a.book, &item, &a.who)) {
        return false;
    }
    sight_note_item(&a, kind, &item);
    return true;
}

bool sight_backtest(const struct sight *s, struct bytes contract)
{
    struct contract_view a;
    return !view_open(s, contract, &a) || !view_sensitive(&a) ||
           sight_granted(s, contract, bytes_text(GRANT_WHOLE));
}

struct bytes sight_effects(const struct sight *s, struct bytes contract, struct bytes effects,
                           struct arena *arena)
{
    struct bytes kept = bytes_of(NULL, 0);
    struct contract_view a;
    struct buf seen;
    if (!view_open(s, contract, &a)) {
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

bool sight_registrations(const struct sight *s)
{
    return s->pass.kind == PASS_NONE && (s->officer || !sight_listed(s));
}

/* ["party_add","2",0,party,institution,key] and ["certificate_revoke","13",0,institution,hash] */
static struct bytes own_registration(const struct sight *s, const struct ledger_record *r)
{
    const bool certificate = bytes_has_prefix(r->outcome.action, bytes_text("certificate_"));
    struct bytes parties[IDENTITY_PARTIES_MAX];
    bool own =
        (s->officer || !sight_listed(s)) &&
        rules_filter_effect_names(r->effects_json, certificate ? 3 : 4, bytes_text(s->institution));
    for (size_t i = certificate ? 0 : sight_parties(s, parties); !own && i > 0; i--) {
        own = rules_filter_effect_names(r->effects_json, 3, parties[i - 1]);
    }
    return own ? r->effects_json : bytes_of(NULL, 0);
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

static bool is_own_request(const struct sight *s, struct bytes on_behalf, bool governance)
{
    return sight_all(s) || sight_owns(s, on_behalf) ||
           (governance && name_party_reserved(on_behalf) && sight_registered(s, on_behalf));
}

void sight_request(const struct sight *s, struct bytes on_behalf, bool governance,
                   struct refusal *no)
{
    if (!is_own_request(s, on_behalf, governance)) {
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
        all = sight_granted(s, state.answer.outcomes[i].contract, bytes_text(GRANT_WHOLE));
    }
    arena_done(&a);
    return all;
}

void sight_answer(const struct sight *s, struct bytes on_behalf, struct bytes request_id,
                  struct refusal *no)
{
    if (!is_own_request(s, on_behalf, true) && !is_request_granted(s, on_behalf, request_id)) {
        *no = of_others(s, "this request was signed by");
    } else if (s->pass.kind != PASS_PERSON && on_behalf.size > 0) {
        sight_note_party(s, LOOK_REQUEST, on_behalf);
    }
}

bool sight_blocks(const struct sight *s)
{
    if (sight_open(s)) {
        return s->officer || is_home(s);
    }
    const bool sees =
        sight_all(s) || sight_granted(s, bytes_text(LEDGER), bytes_text(GRANT_BLOCKS));
    if (sees) {
        sight_note_party(s, LOOK_BLOCKS, bytes_text(""));
    }
    return sees;
}
