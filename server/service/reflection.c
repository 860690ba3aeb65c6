/* A question of twenty bytes has an answer of thirty thousand. So it is the questions that wait for
 * a slow reader, and an answer is made when there is room for it. */
#include "server/service/reflection.h"

#include <stdlib.h>

#include "base/cursor.h"
#include "base/limits.h"
#include "base/mem.h"
#include "proto/reflection.h"
#include "server/access/sessions.h"
#include "server/refusal.h"

struct reflection {
    struct buf waiting; /* questions, each with its size before it */
    bool half_closed;
};

void reflection_cancel(struct grpc_call *call)
{
    struct reflection *r = grpc_call_user(call);
    if (r != NULL) {
        buf_done(&r->waiting);
        free(r);
        grpc_call_set_user(call, NULL);
    }
}

static void refuse(struct grpc_call *call, struct refusal no)
{
    reflection_cancel(call);
    refusal_send(call, &no);
}

void reflection_room(struct grpc_call *call)
{
    struct reflection *r = grpc_call_user(call);
    struct buf answer;
    err e = err_ok();
    buf_init(&answer, GRPC_MESSAGE_BYTES_MAX);
    while (r->waiting.size > 0 && !failed(e) && grpc_call_room(call) > 0) {
        struct cursor c = cursor_of(buf_bytes(&r->waiting));
        buf_clear(&answer);
        e = reflection_answer(cursor_sized(&c, REFLECTION_QUESTION_BYTES_MAX), &answer);
        e = failed(e) ? e : grpc_call_send(call, buf_bytes(&answer));
        buf_consume(&r->waiting, failed(e) ? 0 : c.at);
    }
    buf_done(&answer);
    if (err_is(e, ERR_INVALID)) {
        refuse(call, refusal_of(REASON_MALFORMED, "this is no ServerReflectionRequest that asks "
                                                  "for something; see reflection.proto"));
    } else if (r->half_closed && r->waiting.size == 0) {
        reflection_cancel(call);
        grpc_call_finish(call, GRPC_OK, NULL);
    }
}

static struct reflection *state_of(struct grpc_call *call)
{
    struct reflection *r = grpc_call_user(call);
    if (r == NULL) {
        r = mem_new(1, sizeof *r);
        buf_init(&r->waiting, REFLECTION_WAITING_BYTES_MAX);
        grpc_call_set_user(call, r);
    }
    return r;
}

void reflection_call(struct grpc_call *call, struct bytes message)
{
    struct reflection *r = state_of(call);
    struct session_token token;
    const char *ended =
        sessions_find(call, &token) ? sessions_ended(grpc_call_server_ctx(call), &token) : NULL;
    buf_put_sized(&r->waiting, message);
    if (ended != NULL) {
        refuse(call, refusal_of(REASON_SESSION_ENDED, "%s", ended));
    } else if (r->waiting.overflow) {
        refuse(call, refusal_of(REASON_RATE_LIMITED, "too many questions wait; read the answers "
                                                     "before you ask more"));
    } else {
        reflection_room(call);
    }
}

void reflection_half_close(struct grpc_call *call)
{
    state_of(call)->half_closed = true;
    reflection_room(call);
}
