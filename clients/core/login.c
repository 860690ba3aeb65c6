#include "clients/core/login.h"

#include <stdio.h>

#include "clients/core/client.h"

static void settle(struct login *l, err e)
{
    l->state = failed(e) ? LOGIN_FAILED : l->state;
}

static err check_answer(struct login *l, const struct grpc_result *r)
{
    struct bytes name;
    enum reason reason = REASON_NONE;
    if (r->status == GRPC_OK) {
        return err_ok();
    }
    if (r->from_server && !failed(grpc_client_trailer(r->call, "concordat-reason", &name)) &&
        reason_parse(name, &reason) && reason_retry(reason) == RETRY_NEVER) {
        l->refused = reason;
    }
    return err_fail(&l->why, ERR_DENIED, "no session: %.300s",
                    r->text[0] == '\0' ? grpc_status_name(r->status) : r->text);
}

static err ask(struct login *l, const char *path, struct bytes message,
               void (*on_end)(void *ctx, const struct grpc_result *r))
{
    const struct grpc_client_request q = {.path = path,
                                          .message = message,
                                          .timeout_ns = CLIENT_ATTEMPT_NS,
                                          .on_end = on_end,
                                          .ctx = l};
    return grpc_client_call(l->channel, &q, NULL, &l->why);
}

/* One word of printable ASCII: it becomes a header, or a line of what is signed. */
static err check_word(struct login *l, struct bytes text)
{
    size_t i = 0;
    while (i < text.size && text.data[i] > ' ' && text.data[i] <= '~') {
        i++;
    }
    return i == text.size && i > 0 && i <= SESSION_MESSAGE_BYTES_MAX / 2
               ? err_ok()
               : err_fail(&l->why, ERR_INVALID, "no session: its answer is none; ask another node");
}

static err take_session(struct login *l, const struct grpc_result *r, struct arena *a)
{
    struct open_reply *reply = NULL;
    TRY(check_answer(l, r));
    TRY(open_reply_decode(r->message, a, &reply, &l->why));
    TRY(check_word(l, reply->session));
    if (reply->lasts_ms < 100 || reply->lasts_ms > UINT32_MAX) {
        return err_fail(&l->why, ERR_INVALID,
                        "no session that lasts; the node needs a longer session_s");
    }
    snprintf(l->session, sizeof l->session, "%s", (const char *)reply->session.data);
    l->metadata[0] = SESSION_METADATA;
    l->metadata[1] = l->session;
    l->renew_ns = loop_now_ns(grpc_channel_loop(l->channel)) + reply->lasts_ms * NS_PER_MS / 4 * 3;
    l->state = LOGIN_OPEN;
    return err_ok();
}

static void on_opened(void *ctx, const struct grpc_result *r)
{
    struct arena a;
    arena_init(&a, SESSION_ARENA_MAX);
    settle(ctx, take_session(ctx, r, &a));
    arena_done(&a);
}

static err answer_challenge(struct login *l, const struct grpc_result *r, struct arena *a)
{
    struct challenge_reply *reply = NULL;
    char node[SESSION_NODE_KEY_SIZE];
    struct buf b;
    TRY(check_answer(l, r));
    TRY(challenge_reply_decode(r->message, a, &reply, &l->why));
    TRY(check_word(l, reply->challenge));
    const struct tls_peer *peer = grpc_channel_peer(l->channel);
    if (peer == NULL) {
        return err_fail(&l->why, ERR_IO, "no session: the connection has ended");
    }
    open_request_node(peer->spki, node);
    struct open_request q = {.challenge = reply->challenge,
                             .node = bytes_text(node),
                             .party = bytes_text(l->profile->party),
                             .auditor = l->profile->auditor};
    buf_init(&b, SESSION_MESSAGE_BYTES_MAX);
    open_request_text(&q, l->profile->ledger_id, &b);
    sign_key_public(l->key, q.public_key);
    sign_message(l->key, buf_bytes(&b), q.signature);
    buf_clear(&b);
    open_request_encode(&q, &b);
    const err e = ask(l, METHOD_OPEN, buf_bytes(&b), on_opened);
    buf_done(&b);
    return e;
}

static void on_challenge(void *ctx, const struct grpc_result *r)
{
    struct arena a;
    arena_init(&a, SESSION_ARENA_MAX);
    settle(ctx, answer_challenge(ctx, r, &a));
    arena_done(&a);
}

enum login_state login_step(struct login *l, struct grpc_channel *channel, const struct profile *p,
                            const struct sign_key *key)
{
    if (l->state == LOGIN_NONE ||
        (l->state == LOGIN_OPEN && loop_now_ns(grpc_channel_loop(channel)) >= l->renew_ns)) {
        *l = (struct login){.state = LOGIN_OPENING, .profile = p, .key = key, .channel = channel};
        settle(l, ask(l, METHOD_CHALLENGE, bytes_text(""), on_challenge));
    }
    return l->state;
}

void login_take(struct login *l, const struct profile *p)
{
    if (p->session != NULL) {
        l->metadata[0] = SESSION_METADATA;
        l->metadata[1] = p->session;
    }
}

void login_forget(struct login *l, enum login_state state)
{
    l->state = l->state == state ? LOGIN_NONE : l->state;
}
