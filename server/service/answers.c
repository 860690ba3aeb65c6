#include "server/service/answers.h"

#include <string.h>

#include "base/utf8.h"
#include "proto/wire.h"

static enum end end_of(enum ledger_end end)
{
    switch (end) {
    case LEDGER_ACCEPTED:
        return END_ACCEPTED;
    case LEDGER_REJECTED:
        return END_REJECTED;
    case LEDGER_FAULT:
        return END_FAULT;
    }
    return END_UNSPECIFIED;
}

/* A reason may quote the input, or be cut within a character; a string of a message may hold
 * neither a NUL nor half a character, or clients refuse the whole answer. */
static struct bytes as_text(struct bytes reason, struct arena *a)
{
    static const char NUL[] = "\\u0000";
    if (wire_text_valid(reason)) {
        return reason;
    }
    uint8_t *text = arena_try(a, reason.size, sizeof NUL);
    size_t size = 0;
    for (size_t at = 0; text != NULL && at < reason.size;) {
        struct bytes one = bytes_of(reason.data + at, 1);
        while (one.size < 4 && at + one.size < reason.size && !utf8_valid(one)) {
            one.size++;
        }
        const bool whole = utf8_valid(one);
        const struct bytes put = !whole ? bytes_text("?") : *one.data == 0 ? bytes_text(NUL) : one;
        memcpy(text + size, put.data, put.size);
        size += put.size;
        at += whole ? one.size : 1;
    }
    return bytes_of(text, size);
}

struct event_outcome services_outcome(const struct ledger_outcome *from, struct arena *a)
{
    return (struct event_outcome){
        .position = from->position,
        .end = end_of(from->end),
        .contract = from->contract,
        .action = from->action,
        .contract_version = from->contract_version,
        .clause = from->clause,
        .text = as_text(from->text, a),
        .kind = from->kind,
        .line = from->line,
    };
}

void services_answer(const struct ledger_answer *a, bool duplicate, struct bytes receipt,
                     struct arena *arena, struct buf *ret)
{
    struct submit_reply reply = {
        .height = a->height,
        .time_ns = a->time_ns,
        .outcome_count = a->outcome_count,
        .outcomes = arena_new(arena, a->outcome_count, sizeof *reply.outcomes),
        .duplicate = duplicate,
        .receipt = receipt,
    };
    memcpy(reply.request_hash, a->request_hash, 32);
    memcpy(reply.digest, a->digest, 32);
    for (size_t i = 0; i < a->outcome_count; i++) {
        reply.outcomes[i] = services_outcome(&a->outcomes[i], arena);
    }
    submit_reply_encode(&reply, ret);
    if (ret->overflow) {
        /* The reply has thousands of events with long reasons. Drop the reasons, which are in the
         * records, and keep each event's clause. */
        for (size_t i = 0; i < a->outcome_count; i++) {
            reply.outcomes[i].text = bytes_of(NULL, 0);
        }
        buf_clear(ret);
        submit_reply_encode(&reply, ret);
    }
}
