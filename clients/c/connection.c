#include "clients/c/connection.h"

#include <stdio.h>

#include "clients/c/errors.h"
#include "clients/core/addresses.h"

enum { NODES_ARENA = 2 * GRPC_MESSAGE_BYTES_MAX };
#define SILENCE_NS (UINT64_C(5) * NS_PER_S) /* a node without a sign of life is left */
#define DISCOVERY_NS (2 * SILENCE_NS)       /* the caller has its answer, and waits */

#define REMEDY_OWN "get a certificate from your institution: `concordat certificate new`"
#define REMEDY_NODES                                                                               \
    "the profile's \"ca\" must hold the authorities of the nodes, and its \"origin\" and "         \
    "\"nodes\" must be this ledger's. If the authorities were exchanged long ago, take the file "  \
    "PROFILE.authorities of somebody you trust"
#define REMEDY_AGAIN "send the same request again: it is recorded once; "
#define REMEDY_STATUS "`concordat status` shows which nodes answer"

static const struct {
    enum reason reason;
    enum concordat_kind kind;
    const char *remedy;
} REFUSALS[] = {
    {REASON_EXPIRED, CONCORDAT_EXPIRED,
     "it can never enter: prepare a new request with the same id"},
    {REASON_UNKNOWN_KEY, CONCORDAT_UNKNOWN_PARTY,
     "an institution registers the party with this key: `concordat party add`"},
    {REASON_KEY_REVOKED, CONCORDAT_REFUSED, "sign with a key in force: `concordat key add`"},
    {REASON_NOT_A_SIGNER, CONCORDAT_REFUSED,
     "each party that the request names signs with its own key: concordat_request_sign"},
    {REASON_REQUEST_ID_REUSED, CONCORDAT_REUSED_ID, REMEDY_REUSED_ID},
    {REASON_WRONG_LEDGER, CONCORDAT_REFUSED,
     "the profile's \"ledger_id\" must be the one that `concordat status` shows"},
    {REASON_TOO_LARGE, CONCORDAT_REFUSED, "put fewer events into one request"},
    {REASON_TOO_COSTLY, CONCORDAT_REFUSED, "put fewer events into one request"},
    {REASON_PAUSED, CONCORDAT_PAUSED, "`concordat contract list` shows whether it is still paused"},
    {REASON_DENIED, CONCORDAT_REFUSED, "use a profile that may make this call"},
    {REASON_OTHERS_DATA, CONCORDAT_OTHERS_DATA,
     "use a profile of the party concerned, or of its institution"},
    {REASON_NOT_FOUND, CONCORDAT_NOT_FOUND,
     "`concordat contract list` and `concordat contract schema` show what there is"},
    {REASON_BAD_REQUEST, CONCORDAT_REFUSED,
     "`concordat contract schema` shows the names and the types of keys"},
    {REASON_RECORDS_REPLACED, CONCORDAT_REFUSED,
     "the ledger was recovered: undo what followed from the lost records, and watch from an "
     "earlier position"},
    {REASON_PRUNED, CONCORDAT_REFUSED,
     "read from the oldest record on, as with skip_pruned; earlier history is only in your own "
     "archive"},
};

uint64_t connection_now_ns(void)
{
    return clock_system().monotonic_ns(NULL);
}

/* ---- what the client tells ---- */

/* Twice, because between the first and the second the client has learned whom to trust. */
static bool all_refuse_handshakes(const struct connection *c)
{
    for (size_t i = 0; i < c->s.profile.node_count; i++) {
        if (c->setbacks.nodes[i].handshakes < 2 || c->setbacks.nodes[i].answered) {
            return false;
        }
    }
    return true;
}

static bool all_have_failed(const struct connection *c)
{
    for (size_t i = 0; i < c->s.profile.node_count; i++) {
        if (c->setbacks.nodes[i].count == 0) {
            return false;
        }
    }
    return true;
}

bool connection_is_hopeless(const struct connection *c)
{
    return connection_now_ns() >= c->until_ns || c->login.failure != NULL ||
           all_refuse_handshakes(c);
}

static bool on_setback(void *ctx, const struct client_setback *one)
{
    struct connection *c = ctx;
    struct setbacks *all = &c->setbacks;
    all->nodes[one->node].count++;
    all->nodes[one->node].answered |= one->answered;
    all->no_leader |= one->reason == REASON_NO_LEADER;
    all->doubt |=
        one->reached && (one->reason == REASON_NONE || one->reason == REASON_UNKNOWN_OUTCOME);
    if (!one->reached &&
        (one->failure == NET_FAILURE_PEER_ALERT || one->failure == NET_FAILURE_PEER_UNTRUSTED)) {
        all->failure = one->failure;
        all->nodes[one->node].handshakes++;
        snprintf(all->handshake, sizeof all->handshake, "%s", one->text);
    }
    return !connection_is_hopeless(c) && !(c->discovering && all_have_failed(c));
}

static void on_result(void *ctx, const struct client_result *r)
{
    struct connection *c = ctx;
    if (r->end == CLIENT_ANSWERED) {
        c->setbacks = (struct setbacks){0};
    }
    c->answered |= r->end != CLIENT_UNKNOWN;
    c->setbacks.end = r->end;
    snprintf(c->setbacks.reason, sizeof c->setbacks.reason, "%s", r->reason);
}

/* ---- opening ---- */

static err read_key(const struct profile *p, struct sign_key **ret, struct errtext *reterr)
{
    struct connection *c = p->host.ctx;
    *ret = signer_key(c->person != NULL ? c->person : c->signer, &c->login);
    return err_ok();
}

/* On failure the client stays as it was. */
static err reconnect(struct connection *c)
{
    struct client *client = NULL;
    const struct client_options o = {
        .profile = &c->s.profile, .silence_ns = SILENCE_NS, .observer = {on_setback, on_result, c}};
    TRY(client_open(&o, &client, &c->s.why));
    client_free(c->s.client);
    c->s.client = client;
    return err_ok();
}

bool connection_renew(struct connection *c, struct concordat_error **error)
{
    if (failed(reconnect(c))) {
        return ERROR_SET(
            error, CONCORDAT_CERTIFICATE_ERROR,
            "the profile's \"cert\" and \"key\" must be a pair, as `concordat "
            "certificate new` makes them, and \"ca\" must name the authorities' certificates",
            "%s: %s", c->s.profile.path, c->s.why.text);
    }
    return true;
}

bool connection_open(struct connection *c, const char *profile,
                     const struct concordat_signer *signer, struct concordat_error **error)
{
    const struct profile_host host = {
        .read_key = read_key, .party = signer == NULL ? NULL : signer->party, .ctx = c};
    const struct profile *p = &c->s.profile;
    *c = (struct connection){.signer = signer};
    if (failed(profile_read(profile, &host, &c->s.profile, &c->s.why))) {
        return ERROR_SET(error, CONCORDAT_PROFILE_ERROR,
                         "name a profile with which `concordat status --profile FILE` works", "%s",
                         c->s.why.text);
    }
    arena_init(&c->s.arena, SESSION_ARENA);
    buf_init(&c->s.request, GRPC_MESSAGE_BYTES_MAX);
    if (p->party != NULL && p->session == NULL &&
        (signer == NULL || strcmp(signer->party, p->party) != 0)) {
        c->person =
            concordat_signer_from_file(p->party, profile_key_path(p, p->party), NULL, error);
    }
    if (*error != NULL || !connection_renew(c, error)) {
        connection_close(c);
        return false;
    }
    return true;
}

void connection_close(struct connection *c)
{
    client_free(c->s.client);
    concordat_signer_free(c->person);
    buf_done(&c->s.request);
    arena_done(&c->s.arena);
    arena_done(&c->nodes);
    profile_done(&c->s.profile);
    *c = (struct connection){0};
}

/* ---- asking ---- */

static void limit_time(struct connection *c, uint64_t timeout_ns)
{
    c->setbacks = (struct setbacks){0};
    c->login.failure = NULL;
    c->until_ns = connection_now_ns() + timeout_ns;
    client_set_deadline(c->s.client, timeout_ns);
}

void connection_begin(struct connection *c, uint64_t timeout_ns)
{
    arena_reset(&c->s.arena);
    c->answered = false;
    c->timeout_ns = timeout_ns;
    limit_time(c, timeout_ns);
}

struct session *connection_session(struct connection *c)
{
    const uint64_t now_ns = connection_now_ns();
    client_set_deadline(c->s.client, c->until_ns > now_ns ? c->until_ns - now_ns : 1);
    return &c->s;
}

err connection_ask(struct connection *c, const char *path, struct bytes *ret)
{
    return session_ask(connection_session(c), path, ret);
}

bool connection_refused(const struct connection *c, enum reason reason)
{
    return c->setbacks.end == CLIENT_REFUSED &&
           strcmp(c->setbacks.reason, reason_name(reason)) == 0;
}

static bool fail_refused(const struct connection *c, struct concordat_error **error)
{
    struct error_facts facts = {.kind = CONCORDAT_REFUSED,
                                .remedy = "retrying does not help until the cause is fixed",
                                .reason = c->setbacks.reason};
    for (size_t i = 0; i < sizeof REFUSALS / sizeof *REFUSALS; i++) {
        if (connection_refused(c, REFUSALS[i].reason)) {
            facts.kind = REFUSALS[i].kind;
            facts.remedy = REFUSALS[i].remedy;
        }
    }
    if (connection_refused(c, REASON_DENIED) && c->s.profile.party == NULL) {
        facts.kind = CONCORDAT_CERTIFICATE_ERROR; /* nodes tell of one that has ended in this way */
        facts.remedy = REMEDY_OWN;
    }
    return error_set(error, &facts, "%s", c->s.why.text);
}

bool connection_fail(struct connection *c, enum connection_purpose purpose,
                     struct concordat_error **error)
{
    const struct setbacks *all = &c->setbacks;
    const bool doubt = purpose == CONNECTION_SENDS && all->doubt;
    size_t answering = 0;
    for (size_t i = 0; i < c->s.profile.node_count; i++) {
        answering += all->nodes[i].answered;
    }
    if (!doubt && !signer_has_signed(&c->login, error)) {
        return false;
    }
    if (all->end == CLIENT_REFUSED) {
        return fail_refused(c, error);
    }
    if (all->end == CLIENT_ANSWERED && purpose != CONNECTION_SENDS) {
        return ERROR_SET(error, CONCORDAT_ERROR, "install the libconcordat of the nodes' release",
                         "the answer cannot be read: %s", c->s.why.text);
    }
    if (!doubt && answering == 0 && all->handshake[0] != '\0') {
        return ERROR_SET(error, CONCORDAT_CERTIFICATE_ERROR,
                         all->failure == NET_FAILURE_PEER_ALERT ? REMEDY_OWN : REMEDY_NODES, "%s",
                         all->handshake);
    }
    if (purpose != CONNECTION_READS && all->end == CLIENT_UNKNOWN &&
        (all->no_leader || answering <= c->s.profile.node_count / 2)) {
        return ERROR_SET(error, CONCORDAT_NO_QUORUM, REMEDY_AGAIN REMEDY_STATUS,
                         "the ledger has no quorum: %s", c->s.why.text);
    }
    return purpose == CONNECTION_SENDS
               ? ERROR_SET(error, CONCORDAT_OUTCOME_UNKNOWN, REMEDY_AGAIN REMEDY_STATUS,
                           "it is not known what became of the request: %s", c->s.why.text)
               : ERROR_SET(error, CONCORDAT_UNAVAILABLE, "try again later; " REMEDY_STATUS, "%s",
                           c->s.why.text);
}

/* ---- discovery ---- */

static bool has_nodes(const struct profile *p, const struct profile_node *nodes, size_t count)
{
    bool same = count == p->node_count;
    for (size_t i = 0; same && i < count; i++) {
        same = strcmp(nodes[i].name, p->nodes[i].name) == 0 &&
               strcmp(nodes[i].address, p->nodes[i].address) == 0;
    }
    return same;
}

/* The client looks at the profile's nodes, so both change or neither. */
static bool take_nodes(struct connection *c, const struct profile_node *nodes, size_t count)
{
    struct profile *p = &c->s.profile;
    struct profile_node before[PROFILE_NODES_MAX];
    const size_t before_count = p->node_count;
    memcpy(before, p->nodes, sizeof before);
    memcpy(p->nodes, nodes, count * sizeof *nodes);
    p->node_count = count;
    if (failed(reconnect(c))) {
        memcpy(p->nodes, before, sizeof before);
        p->node_count = before_count;
        return false;
    }
    return true;
}

void connection_discover(struct connection *c)
{
    struct profile *p = &c->s.profile;
    struct profile_node nodes[PROFILE_NODES_MAX];
    size_t count = 0;
    struct arena texts;
    if (c->discovered && client_nodes(c->s.client) <= p->nodes_height) {
        return;
    }
    arena_init(&texts, NODES_ARENA);
    const struct setbacks before = c->setbacks;
    const uint64_t until_ns = c->until_ns;
    limit_time(c, c->timeout_ns < DISCOVERY_NS ? c->timeout_ns : DISCOVERY_NS);
    c->discovering = true;
    const bool told = !failed(addresses_ask(&c->s, &texts, nodes, &count));
    const uint64_t height = client_nodes(c->s.client);
    bool settled = told || c->setbacks.end != CLIENT_UNKNOWN; /* a refusal stays one */
    if (told && count > 0 && !has_nodes(p, nodes, count)) {
        settled = take_nodes(c, nodes, count);
        if (settled) {
            const struct arena old = c->nodes;
            c->nodes = texts;
            texts = old;
        }
    }
    c->discovering = false;
    c->setbacks = before;
    c->until_ns = until_ns;
    c->discovered |= settled;
    p->nodes_height = settled && height > p->nodes_height ? height : p->nodes_height;
    arena_done(&texts);
}

void connection_end(struct connection *c)
{
    if (c->answered) {
        connection_discover(c);
    }
}
