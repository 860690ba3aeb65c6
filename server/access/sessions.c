#include "server/access/sessions.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/name.h"
#include "base/require.h"
#include "crypto/random.h"
#include "crypto/secret.h"
#include "crypto/sign.h"
#include "ledger/state/former_members.h"
#include "ledger/state/grants.h"
#include "ledger/state/level.h"
#include "proto/persons.h"
#include "server/parts.h"

enum { PERSON = 1, AUDITOR = 2, INVITATION = 4 };

/* A method without a row is for holders of certificates alone. An invitation opens only what its
 * exchange needs. It must not open Nodes, by which a gateway tests a session before a job. */
static const struct {
    const char *path;
    unsigned sessions;
} OPENS[] = {
    {METHOD_BALANCE, PERSON | AUDITOR},
    {METHOD_BALANCES, PERSON | AUDITOR},
    {METHOD_ACCOUNTS, PERSON | AUDITOR},
    {METHOD_STATEMENT, PERSON | AUDITOR},
    {METHOD_ROWS, PERSON | AUDITOR},
    {METHOD_ROWS_BATCH, PERSON | AUDITOR},
    {METHOD_PROVE_STATEMENT, PERSON | AUDITOR},
    {METHOD_WATCH, PERSON | AUDITOR},
    {METHOD_EXPLAIN, PERSON | AUDITOR},
    {METHOD_GET_OUTCOME, PERSON | AUDITOR},
    {METHOD_GET_RECEIPT, PERSON | AUDITOR},
    {METHOD_SUBMIT, PERSON | INVITATION},
    {METHOD_SUBMIT_SEQUENCE, PERSON},
    {METHOD_SIMULATE, PERSON},
    {METHOD_LOOKS, PERSON},
    {METHOD_TRIAL_BALANCE, AUDITOR},
    {METHOD_BLOCKS, AUDITOR},
    {METHOD_GET_POLICY, PERSON | AUDITOR | INVITATION},
    {METHOD_GET_CONSISTENCY, PERSON | AUDITOR | INVITATION},
    {METHOD_GENESIS, PERSON | AUDITOR | INVITATION},
    {METHOD_HEADS, PERSON | AUDITOR | INVITATION},
    {METHOD_ERASURE, PERSON | AUDITOR},
    {METHOD_HISTORY, PERSON | AUDITOR},
    {METHOD_LIST_CONTRACTS, PERSON | AUDITOR},
    {METHOD_GET_CONTRACT, PERSON | AUDITOR},
    {METHOD_SCHEMA, PERSON | AUDITOR | INVITATION},
    {METHOD_SCHEMAS, PERSON | AUDITOR},
    {METHOD_MEASURES, PERSON | AUDITOR},
    {METHOD_LIST_PROPOSALS, PERSON | AUDITOR},
    {METHOD_STATUS, PERSON | AUDITOR | INVITATION},
    {METHOD_NODES, PERSON | AUDITOR},
    {METHOD_INSTITUTIONS, PERSON | AUDITOR},
    {METHOD_CHARTER, PERSON | AUDITOR},
    {METHOD_HEALTH_CHECK, PERSON | AUDITOR | INVITATION},
    {METHOD_REFLECTION, PERSON | AUDITOR},
    {METHOD_REFLECTION_ALPHA, PERSON | AUDITOR},
    {METHOD_KEYS, PERSON | INVITATION},
    {METHOD_CHECK_NAMES, PERSON},
    {METHOD_CLASSIFY, PERSON},
    {METHOD_CLOSE, PERSON | AUDITOR | INVITATION},
};

enum { CLOSED_KEY_SIZE = sizeof(uint32_t) + NAME_BYTES_MAX, CLOSED_SWEEP_S = 60 };

static void forget_closed_before(struct sessions *s, uint64_t before_ns)
{
    struct bytes key;
    void *closed_ns = NULL;
    for (size_t at = 0; map_next(&s->closed, &at, &key, &closed_ns);) {
        if (*(uint64_t *)closed_ns < before_ns) {
            free(map_remove(&s->closed, key));
            at--;
        }
    }
}

void sessions_done(struct sessions *s)
{
    forget_closed_before(s, UINT64_MAX);
    map_done(&s->closed);
    secret_free(s->key, sizeof *s->key);
    s->key = NULL;
}

static const struct hmac *own_key(struct sessions *s)
{
    if (s->key == NULL) {
        uint8_t seed[SHA256_SIZE];
        random_bytes(seed, sizeof seed);
        s->key = secret_new(sizeof *s->key);
        hmac_init(s->key, bytes_of(seed, sizeof seed));
        mem_wipe(seed, sizeof seed);
        map_init(&s->closed, random_u64(), random_u64());
    }
    return s->key;
}

/* ---- a session that a call presents ---- */

bool sessions_find(const struct grpc_call *call, struct session_token *ret)
{
    struct bytes text;
    if (failed(grpc_call_metadata(call, SESSION_METADATA, &text))) {
        return false;
    }
    struct node *n = grpc_call_server_ctx(call);
    if (!session_token_parse(text, own_key(&n->sessions), ret) || ret->kind == TOKEN_CHALLENGE) {
        *ret = (struct session_token){.kind = TOKEN_PERSON};
    }
    return true;
}

static bool is_appointed(const struct node *n, struct bytes party)
{
    return ledger_party_has_grant(n->ledger, party, clock_wall_ns(&n->clock));
}

/* Counted from the challenge, so that the same signature shown again gains no time. */
static uint64_t end_ns(const struct node *n, const struct session_token *p)
{
    return p->since_ns + (uint64_t)n->config.session_s * NS_PER_S;
}

static struct bytes closed_key(const struct session_token *p, uint8_t ret[CLOSED_KEY_SIZE])
{
    const size_t size = strlen(p->party);
    memcpy(ret, &p->key, sizeof p->key);
    memcpy(ret + sizeof p->key, p->party, size);
    return bytes_of(ret, sizeof p->key + size);
}

static bool is_closed(const struct node *n, const struct session_token *p)
{
    uint8_t key[CLOSED_KEY_SIZE];
    const uint64_t *closed_ns = map_get(&n->sessions.closed, closed_key(p, key));
    return closed_ns != NULL && p->since_ns <= *closed_ns;
}

static bool has_expired(const struct node *n, const struct ledger_key *key)
{
    return key_attributes_expired(&key->attributes, clock_wall_ns(&n->clock));
}

const char *sessions_ended(const struct node *n, const struct session_token *p)
{
    struct ledger_party party;
    if (!ledger_party_find(n->ledger, bytes_text(p->party), &party) || p->key >= party.key_count) {
        return "this node has not opened that session since it started; open another one";
    }
    if (party.keys[p->key].revoked_height != 0) {
        return "the key that opened the session was revoked; open one with another key";
    }
    if (former_member(n->ledger, party.institution)) {
        return "the party's institution has left the ledger";
    }
    if (has_expired(n, &party.keys[p->key])) {
        return "the key that opened the session has expired; open one with another key";
    }
    if (loop_now_ns(n->loop) >= end_ns(n, p)) {
        return "the session's time is over; open another one";
    }
    if (is_closed(n, p)) {
        return "the session was closed by signing out; open another one";
    }
    return p->kind == TOKEN_AUDITOR && !is_appointed(n, party.name)
               ? "the party's last grant has ended; the institutions vote on another (sight_grant)"
               : NULL;
}

/* Of a session that has not ended. */
static unsigned kind_of(const struct node *n, const struct session_token *p)
{
    struct ledger_party party;
    const bool found = ledger_party_find(n->ledger, bytes_text(p->party), &party);
    require(found);
    if (party.keys[p->key].attributes.purpose == KEY_PURPOSE_INVITATION) {
        return INVITATION;
    }
    return p->kind == TOKEN_AUDITOR ? AUDITOR : PERSON;
}

bool sessions_admit(const struct node *n, const struct session_token *p, const char *path,
                    struct refusal *ret)
{
    const char *ended = sessions_ended(n, p);
    if (ended != NULL) {
        *ret = refusal_of(REASON_SESSION_ENDED, "%s", ended);
        return false;
    }
    const unsigned kind = kind_of(n, p);
    for (size_t i = 0; i < sizeof OPENS / sizeof *OPENS; i++) {
        if ((OPENS[i].sessions & kind) != 0 && strcmp(OPENS[i].path, path) == 0) {
            return true;
        }
    }
    *ret =
        kind == INVITATION
            ? refusal_of(REASON_DENIED,
                         "an invitation does not open %s; exchange it for a key first", path)
            : refusal_of(REASON_DENIED, "the session of %s does not open %s; ask your institution",
                         kind == AUDITOR ? "an auditor" : "a person", path);
    return false;
}

/* ---- opening ---- */

bool sessions_is_sign_in(const struct grpc_method *method)
{
    return method->on_message == sessions_challenge_call ||
           method->on_message == sessions_open_call;
}

void sessions_challenge_call(struct grpc_call *call, struct bytes message)
{
    struct node *n = grpc_call_server_ctx(call);
    const struct session_token challenge = {.kind = TOKEN_CHALLENGE,
                                            .since_ns = loop_now_ns(n->loop)};
    char text[SESSION_TOKEN_TEXT_SIZE];
    struct buf reply;
    (void)message; /* It has no fields. */
    if (ledger_level(n->ledger) < LEVEL_2) {
        const struct refusal no =
            refusal_of(REASON_DENIED, "sessions need a ledger at level 2 (`concordat upgrade "
                                      "raise`); until then use a client's certificate");
        refusal_send(call, &no);
        return;
    }
    session_token_print(&challenge, own_key(&n->sessions), text);
    buf_init(&reply, SESSION_MESSAGE_BYTES_MAX);
    challenge_reply_encode(&(struct challenge_reply){bytes_text(text)}, &reply);
    grpc_call_reply(call, buf_bytes(&reply));
    buf_done(&reply);
}

static bool names_key(struct bytes name, struct bytes spki)
{
    char text[SESSION_NODE_KEY_SIZE];
    open_request_node(spki, text);
    return spki.size > 0 && bytes_equal(name, bytes_text(text));
}

static bool names_this_node(const struct node *n, struct bytes name)
{
    const struct ledger_node *row = node_row(n, n->id);
    char own[2 * NAME_BYTES_MAX + 2];
    snprintf(own, sizeof own, "%s/%s", n->config.institution, n->config.node);
    return bytes_equal(name, bytes_text(own)) ||
           (row != NULL &&
            (names_key(name, row->transport_key) || names_key(name, row->transport_key_next)));
}

static bool is_signed(const struct node *n, const struct open_request *q)
{
    struct buf text;
    buf_init(&text, SESSION_MESSAGE_BYTES_MAX);
    open_request_text(q, ledger_id(n->ledger), &text);
    const bool holds = !text.overflow && sign_check(q->public_key, buf_bytes(&text), q->signature);
    buf_done(&text);
    return holds;
}

/* The party that the request names, or else the one that has or had its key. Empty if there is
 * none. */
static struct bytes party_of(const struct node *n, const struct open_request *q)
{
    uint8_t key_id[SHA256_SIZE];
    if (q->party.size > 0) {
        return q->party;
    }
    sign_key_id(q->public_key, key_id);
    return ledger_key_party(n->ledger, key_id);
}

/* A name that nobody has and a name with other keys get the same answer. */
static struct refusal take_party(const struct node *n, const struct open_request *q,
                                 struct session_token *p)
{
    struct ledger_party party = {.key_count = 0};
    const struct bytes name = party_of(n, q);
    const bool known = name_party_valid(name) && !name_party_reserved(name) &&
                       ledger_party_find(n->ledger, name, &party);
    uint32_t i = 0;
    while (i < party.key_count &&
           memcmp(party.keys[i].public_key, q->public_key, SIGN_PUBLIC_SIZE) != 0) {
        i++;
    }
    if (!known || i == party.key_count) {
        return refusal_of(REASON_UNKNOWN_KEY, "no person or office of that name has this key; an "
                                              "officer registers it (`concordat party add`)");
    }
    if (party.keys[i].revoked_height != 0) {
        return refusal_of(
            REASON_KEY_REVOKED,
            "this key was revoked; an officer registers another one (`concordat key add`)");
    }
    if (former_member(n->ledger, party.institution)) {
        return refusal_of(REASON_KEY_REVOKED,
                          "the party's institution has left the ledger; another one takes the "
                          "party over (`concordat party assign`), and registers a new key");
    }
    if (has_expired(n, &party.keys[i])) {
        return refusal_of(REASON_KEY_REVOKED,
                          "this key has expired; use another one, or ask for a new invitation");
    }
    if (q->auditor && !is_appointed(n, name)) {
        return refusal_of(
            REASON_DENIED,
            "this party has no grant at present; the institutions vote on one (sight_grant)");
    }
    p->kind = q->auditor ? TOKEN_AUDITOR : TOKEN_PERSON;
    p->key = i;
    memcpy(p->party, name.data, name.size);
    if (is_closed(n, p)) { /* or a recorded request would open the session again */
        return refusal_of(REASON_SESSION_ENDED,
                          "the challenge is older than a sign-out; ask for another one");
    }
    return (struct refusal){.reason = REASON_NONE};
}

/* The signature is checked before the party, so that only a key's holder learns whose key it is. */
static struct refusal judge(struct node *n, const struct open_request *q, struct session_token *p)
{
    const uint64_t now_ns = loop_now_ns(n->loop);
    if (!session_token_parse(q->challenge, own_key(&n->sessions), p) ||
        p->kind != TOKEN_CHALLENGE || now_ns - p->since_ns > SESSION_CHALLENGE_NS ||
        now_ns >= end_ns(n, p)) {
        return refusal_of(REASON_SESSION_ENDED,
                          "the challenge is too old, or not this node's; ask for another one");
    }
    if (!names_this_node(n, q->node)) {
        return refusal_of(REASON_DENIED, "this was signed for another node; check the address");
    }
    if (!is_signed(n, q)) {
        return refusal_of(REASON_BAD_SIGNATURE, "the signature does not verify; check the ledger's "
                                                "id, and the six lines of persons.proto");
    }
    return take_party(n, q, p);
}

static bool may_check_anonymous_sign_in(struct sessions *s, uint64_t now_ns)
{
    if (s->second != now_ns / NS_PER_S) {
        s->second = now_ns / NS_PER_S;
        s->checked = 0;
    }
    return s->checked++ < SESSION_OPENS_PER_S;
}

static void answer_opened(struct node *n, struct grpc_call *call, const struct session_token *p)
{
    char text[SESSION_TOKEN_TEXT_SIZE];
    struct buf reply;
    session_token_print(p, own_key(&n->sessions), text);
    const struct open_reply r = {
        bytes_text(text), (end_ns(n, p) - loop_now_ns(n->loop)) / NS_PER_MS, bytes_text(p->party)};
    buf_init(&reply, SESSION_MESSAGE_BYTES_MAX);
    open_reply_encode(&r, &reply);
    grpc_call_reply(call, buf_bytes(&reply));
    buf_done(&reply);
}

/* Pages ask each ledger of a site for a passkey's party, and most people have none on some. Such a
 * miss claims no name and guesses nothing, so it is no failed sign-in. */
static void note_opening(const struct node *n, const struct grpc_call *call,
                         const struct open_request *q, enum reason reason)
{
    if (reason == REASON_NONE) {
        security_note_session(call, SECURITY_SIGN_IN, party_of(n, q), q->public_key, reason);
    } else if (reason_is_denial(reason) && (reason != REASON_UNKNOWN_KEY || q->party.size > 0)) {
        /* Without a valid signature, even the time of a lookup must not tell of the key. */
        const struct bytes who = reason == REASON_KEY_REVOKED ? party_of(n, q) : q->party;
        security_note_session(call, SECURITY_SIGN_IN_FAILED, who, q->public_key, reason);
    }
}

void sessions_open_call(struct grpc_call *call, struct bytes message)
{
    struct node *n = grpc_call_server_ctx(call);
    struct open_request *q = NULL;
    struct session_token p = {.kind = TOKEN_NONE};
    struct refusal no;
    struct errtext why;
    struct arena a;
    arena_init(&a, SESSION_ARENA_MAX);
    if (failed(open_request_decode(message, &a, &q, &why))) {
        no = refusal_of(REASON_BAD_REQUEST, "%s", why.text);
    } else if (grpc_call_peer(call) == NULL &&
               !may_check_anonymous_sign_in(&n->sessions, loop_now_ns(n->loop))) {
        no = refusal_of(REASON_BUSY, "too many open a session at once; try later, or another node");
    } else {
        no = judge(n, q, &p);
        note_opening(n, call, q, no.reason);
    }
    arena_done(&a);
    if (no.reason != REASON_NONE) {
        refusal_send(call, &no);
    } else {
        answer_opened(n, call, &p);
    }
}

/* ---- closing ---- */

void sessions_close_call(struct grpc_call *call, struct bytes message)
{
    struct node *n = grpc_call_server_ctx(call);
    uint8_t key[CLOSED_KEY_SIZE];
    struct session_token p;
    (void)message; /* It has no fields. */
    if (!sessions_find(call, &p)) {
        const struct refusal no =
            refusal_of(REASON_BAD_REQUEST, "this call has no session to close");
        refusal_send(call, &no);
        return;
    }
    uint64_t *closed_ns = mem_new(1, sizeof *closed_ns);
    *closed_ns = loop_now_ns(n->loop);
    free(map_put(&n->sessions.closed, closed_key(&p, key), closed_ns));
    security_note_session(call, SECURITY_SIGN_OUT, bytes_text(p.party), NULL, REASON_NONE);
    grpc_call_reply(call, bytes_text(""));
}

void sessions_second(struct node *n)
{
    const uint64_t now_ns = loop_now_ns(n->loop);
    const uint64_t lifetime_ns = (uint64_t)n->config.session_s * NS_PER_S;
    if (now_ns / NS_PER_S % CLOSED_SWEEP_S == 0 && now_ns > lifetime_ns) {
        forget_closed_before(&n->sessions, now_ns - lifetime_ns);
    }
}
