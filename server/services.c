/* The methods of a node, and who may call them. */
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include "ledger/state/institutions.h"
#include "ledger/state/level.h"
#include "ledger/state/recovery.h"
#include "ledger/state/tree.h"
#include "proto/service.h"
#include "server/credentials.h"
#include "server/heads/attest.h"
#include "server/members/hosts.h"
#include "server/parts.h"
#include "server/request/outcome.h"
#include "server/request/sequence.h"
#include "server/request/submit.h"
#include "server/service/clock_calls.h"
#include "server/service/decide.h"
#include "server/service/health.h"
#include "server/service/pages.h"
#include "server/service/query.h"
#include "server/service/reflection.h"
#include "server/service/status.h"
#include "server/service/watch.h"
#include "server/services.h"

static const struct grpc_method METHODS[] = {
    {.path = METHOD_SUBMIT,
     .kind = GRPC_UNARY,
     .on_message = submit_call,
     .on_cancel = submit_cancel},
    {.path = METHOD_SUBMIT_SEQUENCE, .kind = GRPC_UNARY, .on_message = sequence_call},
    {.path = METHOD_GET_OUTCOME,
     .kind = GRPC_UNARY,
     .on_message = outcome_call,
     .on_cancel = outcome_cancel},
    {.path = METHOD_GET_RECEIPT,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_GET_CONSISTENCY,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_GET_POLICY,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_WATCH,
     .kind = GRPC_SERVER_STREAM,
     .on_message = watch_call,
     .on_room = watch_room,
     .on_cancel = watch_cancel},
    {.path = METHOD_CHALLENGE,
     .kind = GRPC_UNARY,
     .on_message = sessions_challenge_call,
     .request_bytes_max = SESSION_MESSAGE_BYTES_MAX},
    {.path = METHOD_OPEN,
     .kind = GRPC_UNARY,
     .on_message = sessions_open_call,
     .request_bytes_max = SESSION_MESSAGE_BYTES_MAX},
    {.path = METHOD_CLOSE,
     .kind = GRPC_UNARY,
     .on_message = sessions_close_call,
     .request_bytes_max = SESSION_MESSAGE_BYTES_MAX},
    {.path = METHOD_LOOKS,
     .kind = GRPC_UNARY,
     .on_message = access_log_call,
     .request_bytes_max = SESSION_MESSAGE_BYTES_MAX},
    {.path = METHOD_CHECK_NAMES,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_DEPARTED,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_CLASSIFY,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_KEYS, .kind = GRPC_UNARY, .on_message = query_call, .on_cancel = query_cancel},
    {.path = METHOD_PARTIES,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_BALANCE,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_BALANCES,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_ROWS, .kind = GRPC_UNARY, .on_message = query_call, .on_cancel = query_cancel},
    {.path = METHOD_ROWS_BATCH,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_TIMERS,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_STATEMENT,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_PROVE_STATEMENT,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_ACCOUNTS,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_TRIAL_BALANCE,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_LIST_CONTRACTS,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_GET_CONTRACT,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_SCHEMAS,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_SCHEMA,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_MEASURES,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_SIMULATE,
     .kind = GRPC_UNARY,
     .on_message = decide_call,
     .on_cancel = decide_cancel},
    {.path = METHOD_EXPLAIN,
     .kind = GRPC_UNARY,
     .on_message = decide_call,
     .on_cancel = decide_cancel},
    {.path = METHOD_LIST_PROPOSALS,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_TRIAL, .kind = GRPC_UNARY, .on_message = query_call, .on_cancel = query_cancel},
    {.path = METHOD_GENESIS,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_BLOCKS,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_HEADS, .kind = GRPC_UNARY, .on_message = query_call, .on_cancel = query_cancel},
    {.path = METHOD_ERASURE,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_HISTORY,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_STATUS, .kind = GRPC_UNARY, .on_message = status_call},
    {.path = METHOD_NODES, .kind = GRPC_UNARY, .on_message = nodes_call},
    {.path = METHOD_INSTITUTIONS, .kind = GRPC_UNARY, .on_message = institutions_call},
    {.path = METHOD_CHARTER,
     .kind = GRPC_UNARY,
     .on_message = query_call,
     .on_cancel = query_cancel},
    {.path = METHOD_TRANSFER, .kind = GRPC_UNARY, .on_message = transfer_call},
    {.path = METHOD_CLOCKS, .kind = GRPC_UNARY, .on_message = clocks_call},
    {.path = METHOD_CONFIRM_TIME, .kind = GRPC_UNARY, .on_message = confirm_time_call},
    {.path = METHOD_HEALTH_CHECK, .kind = GRPC_UNARY, .on_message = health_check_call},
    {.path = METHOD_HEALTH_WATCH,
     .kind = GRPC_SERVER_STREAM,
     .on_message = health_watch_call,
     .on_cancel = health_watch_cancel},
    {.path = METHOD_REFLECTION,
     .kind = GRPC_BIDI,
     .on_message = reflection_call,
     .on_half_close = reflection_half_close,
     .on_room = reflection_room,
     .on_cancel = reflection_cancel,
     .request_bytes_max = REFLECTION_QUESTION_BYTES_MAX},
    {.path = METHOD_REFLECTION_ALPHA,
     .kind = GRPC_BIDI,
     .on_message = reflection_call,
     .on_half_close = reflection_half_close,
     .on_room = reflection_room,
     .on_cancel = reflection_cancel,
     .request_bytes_max = REFLECTION_QUESTION_BYTES_MAX},
};

const struct grpc_method *services_methods(size_t *ret_count)
{
    *ret_count = sizeof METHODS / sizeof *METHODS;
    return METHODS;
}

/* What `concordat authority add` calls: it has to learn whom to trust. Of Submit an expired client
 * gets nothing else (submit_call). */
static bool is_for_late(const char *path)
{
    return strcmp(path, METHOD_SUBMIT) == 0 || strcmp(path, METHOD_GENESIS) == 0 ||
           strcmp(path, METHOD_CHARTER) == 0;
}

/* Why this certificate does not open that method ("": a page); NULL: it does. It has been checked
 * against the CA of its own institution. It must speak for this ledger, and a node's certificate is
 * for links between nodes only: a stolen one opens no door here. */
static const char *why_stranger(const struct node *n, const struct tls_peer *peer, const char *path)
{
    if (!peer->has_identity) {
        return "a client certificate with an identity is needed";
    }
    if (peer->identity.kind == IDENTITY_NODE) {
        return "a node's certificate is not for clients; use a client's or an officer's";
    }
    if (!bytes_equal(bytes_text(peer->identity.origin), ledger_origin(n->ledger))) {
        return "the certificate is for another ledger";
    }
    if (hosts_exclude_institution(n, bytes_text(peer->identity.institution))) {
        return "your institution has no node in this ledger, and so reads nothing of it; to vote, "
               "sign with `concordat proposal vote NUMBER yes --out vote.request`, best with "
               "--proof, and let a host submit that file";
    }
    const char *why = credentials_ended(n, peer);
    return why == NULL && peer->expiry_forgiven && !is_for_late(path) ? CREDENTIALS_LATE : why;
}

/* Why a page of a tree that is not public is not for this caller; NULL: it is. */
static const char *why_no_page(const struct node *n, const struct tls_peer *peer,
                               const struct grpc_call *call)
{
    struct session_token token;
    const char *why = peer == NULL ? NULL : why_stranger(n, peer, "");
    if (why != NULL || !sessions_find(call, &token)) {
        return peer == NULL ? "a client certificate is needed" : why;
    }
    return token.kind == TOKEN_AUDITOR ? sessions_ended(n, &token)
                                       : "a client certificate or an auditor's session is needed";
}

void services_get(void *ctx, const struct tls_peer *peer, struct bytes path, struct grpc_page *ret)
{
    const struct node *n = ctx;
    bool open = n->ledger == NULL || ledger_public_reading(n->ledger);
    const char *why = open ? NULL : why_no_page(n, peer, ret->call);
    if (why == NULL) {
        pages_get(ctx, path, ret);
        return;
    }
    ret->status = 403;
    ret->type = "text/plain; charset=utf-8";
    buf_put_text(&ret->body, why);
    buf_put_text(&ret->body, "\n");
}

/* Why this node serves nobody at present; NULL: it does. What it says of itself is always told. */
static const char *why_not_now(const struct node *n, const char *path)
{
    static const char *const ALWAYS[] = {METHOD_STATUS,       METHOD_NODES,
                                         METHOD_HEALTH_CHECK, METHOD_HEALTH_WATCH,
                                         METHOD_REFLECTION,   METHOD_REFLECTION_ALPHA};
    for (size_t i = 0; i < sizeof ALWAYS / sizeof *ALWAYS && ledger_outdated(n->ledger); i++) {
        if (strcmp(path, ALWAYS[i]) == 0) {
            return NULL;
        }
    }
    return n->failing[0] != '\0' ? "this node is stopping; ask another one"
           : ledger_outdated(n->ledger)
               ? "this node's release is too old for the ledger's level; ask another one"
               : NULL;
}

/* Heights are comparable only within an epoch. */
static void send_trust_list(struct grpc_call *call, const struct node *n)
{
    const uint32_t epoch = ledger_epoch(n->ledger).number;
    const uint64_t height = attest_trust_list_height(n);
    char text[64];
    if (epoch > 1 || height != 0) {
        snprintf(text, sizeof text, "%u.%llu.%zu", epoch, (unsigned long long)height,
                 attest_revocations(n, height));
        grpc_call_trailer(call, "concordat-charter", text);
    }
}

/* So that a client learns of other authorities and nodes than those that it knows while it still
 * gets in. */
static void tell_change(struct grpc_call *call, const char *of, uint64_t height)
{
    char text[24];
    if (height != 0) {
        snprintf(text, sizeof text, "%llu", (unsigned long long)height);
        grpc_call_trailer(call, of, text);
    }
}

enum grpc_status services_admit(struct grpc_call *call, struct errtext *reterr)
{
    struct node *n = grpc_call_server_ctx(call);
    const struct tls_peer *peer = grpc_call_peer(call);
    const struct grpc_method *method = grpc_call_method(call);
    struct session_token token;
    struct refusal no;
    const bool session = sessions_find(call, &token) && !sessions_is_sign_in(method);
    if (peer == NULL && !session && !sessions_is_sign_in(method)) {
        (void)err_fail(reterr, ERR_DENIED, "a client certificate is needed for calls%s",
                       ledger_level(n->ledger) < LEVEL_2 ? "" : ", or a session (persons.proto)");
        refusal_mark(call, REASON_DENIED, RETRY_NEVER);
        return GRPC_UNAUTHENTICATED;
    }
    const char *why = peer == NULL ? NULL : why_stranger(n, peer, method->path);
    const char *not_now = why == NULL ? why_not_now(n, method->path) : NULL;
    if (not_now != NULL) {
        refusal_mark(call, REASON_DRAINING, RETRY_YES);
        err e = err_fail(reterr, ERR_AGAIN, "%s", not_now);
        (void)e;
        return GRPC_UNAVAILABLE;
    }
    if (why == NULL && session && !sessions_admit(n, &token, method->path, &no)) {
        refusal_mark(call, no.reason, no.retry);
        (void)err_fail(reterr, ERR_DENIED, "%s", no.text);
        return (enum grpc_status)reason_grpc_status(no.reason);
    }
    if (why == NULL && session && token.kind == TOKEN_PERSON &&
        hosts_exclude_party(n, bytes_text(token.party))) {
        why = "the institution that registered this party runs no node, and reads nothing of this "
              "ledger; a host's officer must register the party";
    }
    if (why == NULL) {
        tell_change(call, "concordat-authorities", ledger_institutions_height(n->ledger));
        tell_change(call, "concordat-nodes", ledger_nodes_height(n->ledger));
        send_trust_list(call, n);
        return GRPC_OK;
    }
    refusal_mark(call, REASON_DENIED, RETRY_NEVER);
    err e = err_fail(reterr, ERR_DENIED, "%s", why);
    (void)e;
    return GRPC_PERMISSION_DENIED;
}
