#include "clients/core/call_failures.h"

#include <stdio.h>

bool call_is_refused_for_now(enum reason reason)
{
    return reason != REASON_NONE && reason_retry(reason) != RETRY_NEVER &&
           !reason_is_denial(reason);
}

void call_failures_add(struct call_failures *f, const struct client_setback *attempt,
                       const char *text)
{
    const enum reason reason = attempt->reason;
    if (attempt->reached && (reason == REASON_NONE || reason == REASON_UNKNOWN_OUTCOME)) {
        f->in_doubt = true;
    }
    if (reason != REASON_NONE) {
        f->reason = reason;
        snprintf(f->refusal, sizeof f->refusal, "%s", text);
    }
    if (reason != REASON_OTHERS_DATA) {
        snprintf(f->not_answered, sizeof f->not_answered, "%s", text);
    }
}

struct client_result call_failures_result(const struct call_failures *f,
                                          const struct client_setback *last, const char *text)
{
    struct client_result result = {.end = CLIENT_UNKNOWN, .reason = "", .text = text};
    enum reason reason = last->reason;
    if (reason == REASON_NONE && !last->reached && call_is_refused_for_now(f->reason)) {
        reason = f->reason;
        result.text = f->refusal;
    }
    /* A refusal stands for the whole call only if no attempt is in doubt. */
    result.refusal.reason = f->in_doubt ? REASON_NONE : reason;
    return result;
}

const char *call_failures_qualify(const struct call_failures *f, const char *text,
                                  char ret[CLIENT_TEXT_MAX])
{
    if (f->not_answered[0] == '\0') {
        return text;
    }
    snprintf(ret, CLIENT_TEXT_MAX, "%.200s (another node may show it: %.160s)", text,
             f->not_answered);
    return ret;
}
