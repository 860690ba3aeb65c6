#include "server/access/access_control.h"

#include <string.h>

#include "base/name.h"
#include "ledger/state/grants.h"
#include "ledger/state/settings.h"
#include "server/access/contract_view.h"
#include "server/parts.h"

static const char LEDGER[] = "ledger"; /* the contract by which institutions decide */

struct principal principal_of(struct grpc_call *call)
{
    struct principal s = {.node = grpc_call_server_ctx(call)};
    if (!sessions_find(call, &s.token)) {
        const struct identity *who = &grpc_call_peer(call)->identity;
        s.officer = who->kind == IDENTITY_OFFICER;
        s.given = grpc_call_peer(call)->parties;
        memcpy(s.institution, who->institution, sizeof s.institution);
        memcpy(s.name, who->name, sizeof s.name);
    }
    return s;
}

const char *principal_name(const struct principal *s)
{
    return s->token.kind == TOKEN_NONE ? s->institution : s->token.party;
}

bool principal_session_ended(const struct principal *s, struct refusal *ret)
{
    const char *why = s->token.kind == TOKEN_NONE ? NULL : sessions_ended(s->node, &s->token);
    if (why != NULL) {
        *ret = refusal_of(REASON_SESSION_ENDED, "%s", why);
    }
    return why != NULL;
}

/* Sessions are restricted even while access control is off. */
bool access_is_unrestricted(const struct principal *s)
{
    return s->token.kind == TOKEN_NONE && !ledger_closed_books(s->node->ledger);
}

static bool is_home(const struct principal *s)
{
    const struct ledger_node *self = node_row(s->node, s->node->id);
    return self != NULL && bytes_equal(self->institution, bytes_text(s->institution));
}

bool principal_lists_parties(const struct principal *s)
{
    return s->token.kind != TOKEN_NONE || ledger_strict_reads(s->node->ledger);
}

bool access_may_read_all(const struct principal *s)
{
    return access_is_unrestricted(s) || (s->officer && !principal_lists_parties(s) && is_home(s));
}

bool principal_has_registered(const struct principal *s, struct bytes party)
{
    struct ledger_party found;
    return s->token.kind == TOKEN_NONE && ledger_party_find(s->node->ledger, party, &found) &&
           bytes_equal(found.institution, bytes_text(s->institution));
}

bool principal_reads_as(const struct principal *s, struct bytes party)
{
    if (s->token.kind != TOKEN_NONE) {
        return s->token.kind == TOKEN_PERSON && bytes_equal(party, bytes_text(s->token.party));
    }
    bool given = !principal_lists_parties(s);
    for (size_t i = 0; !given && i < s->given.count; i++) {
        given = bytes_equal(party, s->given.names[i]);
    }
    return given && principal_has_registered(s, party);
}

size_t principal_parties(const struct principal *s, struct bytes ret[IDENTITY_PARTIES_MAX])
{
    size_t count = 0;
    if (s->token.kind == TOKEN_PERSON) {
        ret[count++] = bytes_text(s->token.party);
    }
    for (size_t i = 0; i < s->given.count; i++) {
        if (principal_has_registered(s, s->given.names[i])) {
            ret[count++] = s->given.names[i];
        }
    }
    return count;
}

bool principal_has_grant(const struct principal *s, struct bytes contract, struct bytes place)
{
    const struct ledger *l = s->node->ledger;
    const uint64_t now_ns = clock_wall_ns(&s->node->clock);
    struct ledger_grant_query q = {.contract = contract, .place = place};
    if (s->token.kind != TOKEN_NONE) {
        q.holder = bytes_text(s->token.party);
        return s->token.kind == TOKEN_AUDITOR && ledger_granted(l, &q, now_ns);
    }
    if (!principal_lists_parties(s)) {
        q.holder = bytes_text(s->institution);
        q.institution = true;
        return ledger_granted(l, &q, now_ns);
    }
    for (size_t i = 0; i < s->given.count; i++) {
        q.holder = s->given.names[i];
        if (ledger_granted(l, &q, now_ns) && principal_has_registered(s, q.holder)) {
            return true;
        }
    }
    return false;
}

/* ---- accounts ---- */

static struct refusal of_others(const struct principal *s, const char *what)
{
    if (s->token.kind != TOKEN_NONE) {
        return refusal_of(REASON_OTHERS_DATA, "%s others; %s sees what %s", what, s->token.party,
                          s->token.kind == TOKEN_PERSON ? "concerns that party" : "was granted");
    }
    if (principal_lists_parties(s)) {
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

/* The family's name suffices for a caller who may read all of it, so the keys are not parsed. */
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

void access_authorize_account(const struct principal *s, const struct ledger_place *place,
                              enum access_kind kind, struct refusal *no)
{
    struct contract_view a;
    if (access_is_unrestricted(s) || !view_open(s, place->contract, &a)) {
        return;
    }
    if (access_may_read_all(s) || sees_account(&a, place->place, true)) {
        access_note_account(&a, kind, place->place);
    } else {
        *no = of_others(s, "this account concerns");
    }
}

void access_check_account(const struct principal *s, const struct ledger_place *place,
                          struct refusal *no)
{
    struct contract_view a;
    if (!access_may_read_all(s) && view_open(s, place->contract, &a) &&
        !sees_account(&a, place->place, true)) {
        *no = of_others(s, "this account concerns");
    }
}

bool access_may_read_account(const struct principal *s, struct bytes contract, struct bytes account)
{
    struct contract_view a;
    return access_may_read_all(s) ||
           (view_open(s, contract, &a) && sees_account(&a, account, false));
}

bool access_may_read_family(const struct principal *s, struct bytes contract, struct bytes family)
{
    struct contract_view a;
    return access_may_read_all(s) || (view_open(s, contract, &a) && sees_family(&a, family));
}

/* ---- rows ---- */

void access_authorize_table(const struct principal *s, const struct ledger_place *place,
                            bool *ret_whole, struct refusal *no)
{
    struct contract_view a;
    struct rules_subject table;
    *ret_whole = true;
    if (access_may_read_all(s) || !view_open_table(s, place, &a, &table)) {
        return; /* The query reports what is wrong with the place. */
    }
    /* Without strict reads, a grant for a contract includes the tables that it uses, unless they
     * are secret. */
    if (!ledger_strict_reads(s->node->ledger) && !rules_filter_is_secret(&a.book, &table) &&
        principal_has_grant(s, place->contract, table.name)) {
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

struct bytes access_row_hint(const struct principal *s, const struct ledger_place *place)
{
    struct contract_view a;
    struct rules_subject table;
    const bool only_own = s->token.kind == TOKEN_PERSON && view_open_table(s, place, &a, &table) &&
                          view_policy_reach(&a, &table) == RULES_REACH_NONE;
    return bytes_text(only_own ? s->token.party : "");
}

bool access_may_read_row(const struct principal *s, struct bytes key, struct bytes row)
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

/* Every institution may read joint decisions, but only its own registrations. */
bool access_is_public_action(struct bytes action)
{
    static const char *const OWN[] = {"party_", "key_", "certificate_"};
    for (size_t i = 0; i < sizeof OWN / sizeof *OWN; i++) {
        if (bytes_has_prefix(action, bytes_text(OWN[i]))) {
            return false;
        }
    }
    return true;
}

bool access_may_read_decision(const struct principal *s, struct bytes contract, struct bytes action)
{
    struct contract_view a;
    size_t i = 0;
    if (access_may_read_all(s)) {
        return true;
    }
    if (bytes_equal(contract, bytes_text(LEDGER))) {
        return access_is_public_action(action);
    }
    if (!view_open(s, contract, &a)) {
        return false;
    }
    const size_t count = rules_program_facts(a.contract.program)->event_count;
    while (i < count && !bytes_equal(rules_program_event(a.contract.program, i)->name, action)) {
        i++;
    }
    return (i < count && rules_filter_allows_event(&a.book, i, &a.who)) ||
           principal_has_grant(s, contract, bytes_text(GRANT_WHOLE));
}

bool principal_is_cosigner(const struct principal *s, struct bytes contract, struct bytes action)
{
    struct contract_view a;
    const struct rules_event_facts *event =
        view_open(s, contract, &a) ? rules_program_event_find(a.contract.program, action) : NULL;
    for (size_t i = 0; event != NULL && event->signer_count > 1 && i < event->signer_count; i++) {
        if (principal_reads_as(s, event->signers[i])) {
            return access_may_read_decision(s, contract, action);
        }
    }
    return false;
}

bool access_may_read_trace(const struct principal *s, struct bytes contract, struct bytes action)
{
    return access_is_unrestricted(s) ? is_home(s) : access_may_read_decision(s, contract, action);
}

bool access_may_read_argument(const struct principal *s, const struct access_event *event,
                              struct bytes name, enum access_kind kind)
{
    const struct rules_item item = {.subject = {RULES_SUBJECT_ARGUMENT, event->action, name},
                                    .stored = event->args};
    struct contract_view a;
    if (principal_reads_as(s, event->on_behalf) ||
        access_may_read_trace(s, event->contract, event->action)) {
        return true;
    }
    if (!view_open(s, event->contract, &a) || !rules_filter_allows(&a.book, &item, &a.who)) {
        return false;
    }
    access_note_item(&a, kind, &item);
    return true;
}

bool access_may_backtest(const struct principal *s, struct bytes contract)
{
    struct contract_view a;
    return !view_open(s, contract, &a) || !view_sensitive(&a) ||
           principal_has_grant(s, contract, bytes_text(GRANT_WHOLE));
}

struct bytes access_readable_effects(const struct principal *s, struct bytes contract,
                                     struct bytes effects, struct arena *arena)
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

bool access_may_read_registrations(const struct principal *s)
{
    return s->token.kind == TOKEN_NONE && (s->officer || !principal_lists_parties(s));
}

/* ["party_add","2",0,party,institution,key] and ["certificate_revoke","13",0,institution,hash] */
static struct bytes own_registration(const struct principal *s, const struct ledger_record *r)
{
    const bool certificate = bytes_has_prefix(r->outcome.action, bytes_text("certificate_"));
    struct bytes parties[IDENTITY_PARTIES_MAX];
    bool own =
        (s->officer || !principal_lists_parties(s)) &&
        rules_filter_effect_names(r->effects_json, certificate ? 3 : 4, bytes_text(s->institution));
    for (size_t i = certificate ? 0 : principal_parties(s, parties); !own && i > 0; i--) {
        own = rules_filter_effect_names(r->effects_json, 3, parties[i - 1]);
    }
    return own ? r->effects_json : bytes_of(NULL, 0);
}

bool access_may_read_record(const struct principal *s, const struct ledger_record *r,
                            struct arena *a, struct bytes *ret_effects)
{
    const struct bytes seen =
        access_may_read_decision(s, r->record.contract, r->outcome.action) ? r->effects_json
        : bytes_equal(r->record.contract, bytes_text(LEDGER))
            ? own_registration(s, r)
            : access_readable_effects(s, r->record.contract, r->effects_json, a);
    if (ret_effects != NULL) {
        *ret_effects = seen;
    }
    return seen.size > 0;
}

static bool is_own_request(const struct principal *s, struct bytes on_behalf, bool governance)
{
    return access_may_read_all(s) || principal_reads_as(s, on_behalf) ||
           (governance && name_party_reserved(on_behalf) && principal_has_registered(s, on_behalf));
}

void access_authorize_request(const struct principal *s, struct bytes on_behalf, bool governance,
                              struct refusal *no)
{
    if (!is_own_request(s, on_behalf, governance)) {
        *no = of_others(s, "this request was signed by");
    }
}

static bool is_request_granted(const struct principal *s, struct bytes on_behalf, struct bytes id)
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
        all = principal_has_grant(s, state.answer.outcomes[i].contract, bytes_text(GRANT_WHOLE));
    }
    arena_done(&a);
    return all;
}

void access_authorize_outcome(const struct principal *s, struct bytes on_behalf,
                              struct bytes request_id, struct refusal *no)
{
    if (!is_own_request(s, on_behalf, true) && !is_request_granted(s, on_behalf, request_id)) {
        *no = of_others(s, "this request was signed by");
    } else if (s->token.kind != TOKEN_PERSON && on_behalf.size > 0) {
        access_note_party(s, ACCESS_REQUEST, on_behalf);
    }
}

bool access_may_read_blocks(const struct principal *s)
{
    if (access_is_unrestricted(s)) {
        return s->officer || is_home(s);
    }
    const bool sees = access_may_read_all(s) ||
                      principal_has_grant(s, bytes_text(LEDGER), bytes_text(GRANT_BLOCKS));
    if (sees) {
        access_note_party(s, ACCESS_BLOCKS, bytes_text(""));
    }
    return sees;
}
