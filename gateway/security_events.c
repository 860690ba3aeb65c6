#include "gateway/security_events.h"

#include "base/log.h"
#include "proto/methods.h"
#include "proto/reason.h"

static bool opens_session(const struct call *c)
{
    return c->method != NULL && strcmp(c->method->path, METHOD_OPEN) == 0;
}

static const char *caller_of(const struct call *c)
{
    struct rate_limit_session known;
    if (opens_session(c)) {
        return c->party != NULL ? c->party : "";
    }
    if (c->session != NULL) {
        return rate_limit_find_session(&c->gateway->callers, bytes_text(c->session), &known)
                   ? known.party
                   : "";
    }
    return c->token != NULL ? c->token->files.certificate : "";
}

static const char *target_of(const struct call *c)
{
    if (c->job_name != NULL) {
        return c->job_name;
    }
    return c->method != NULL && !opens_session(c) ? c->method->path : "";
}

void security_note(const struct call *c, enum security_event event, struct bytes about)
{
    if (c->is_public || c->gateway->security_log.lines_per_s == 0) {
        return;
    }
    char text[SECURITY_LINE_SIZE];
    const struct security_line line = {.who = bytes_text(caller_of(c)),
                                       .from = bytes_text(c->address),
                                       .what = bytes_text(target_of(c)),
                                       .about = about};
    if (security_log_line(&c->gateway->security_log, event, line, text)) {
        log_info("%s", text);
    }
}

void security_renew_limits(struct security_log *log)
{
    char text[SECURITY_LINE_SIZE];
    if (security_log_second(log, text)) {
        log_warn("%s", text);
    }
}

/* Pages ask each ledger of a site for a passkey's party, and most people have none on some. */
static bool is_missed_lookup(const struct call *c, enum reason reason)
{
    return reason == REASON_UNKNOWN_KEY && c->party != NULL && c->party[0] == '\0';
}

void security_note_error(const struct call *c, struct bytes reason)
{
    enum reason parsed = REASON_NONE;
    if (reason_parse(reason, &parsed) && reason_is_denial(parsed) && !is_missed_lookup(c, parsed)) {
        security_note(c, opens_session(c) ? SECURITY_SIGN_IN_FAILED : SECURITY_DENIED, reason);
    }
}
