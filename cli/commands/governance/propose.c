#include "cli/commands/governance/propose.h"

#include <string.h>

#include "base/scoped.h"
#include "cli/governance/margin_change.h"
#include "cli/governance/proposals.h"
#include "rules/rules.h"

/* Repeating an upgrade before its vote is an easy mistake, and only one of the two can pass. */
static void warn_of_same_proposal(struct session *s, const char *action, struct bytes inner)
{
    for (bool more = true; more;) {
        const struct list_proposals_request query = {.page_token = buf_bytes(&s->token)};
        struct list_proposals_reply *open = NULL;
        if (failed(proposals_ask(s, &query, &open))) {
            return; /* a lasting failure recurs when the proposal is sent */
        }
        for (size_t i = 0; i < open->proposal_count; i++) {
            const struct proposal_shown *other = &open->proposals[i];
            if (bytes_equal(other->action, bytes_text(action)) && bytes_equal(other->args, inner)) {
                report_warning("proposal %llu is still open and has the same contract; take "
                               "one of the two back with `concordat proposal withdraw`",
                               (unsigned long long)other->number);
            }
        }
        more = session_next_page(s, open->next_page_token);
    }
}

static err propose(struct session *s, proposal_builder build, int *ret_code)
{
    const char *action = NULL;
    SCOPED(buf) inner = buf_empty(BODY_BYTES_MAX);
    SCOPED(buf) args = buf_empty(BODY_BYTES_MAX);
    err e = build(s, &action, &inner);
    if (!failed(e) && action != NULL) {
        e = propose_put_args(s, action, buf_bytes(&inner), &args);
    }
    if (!failed(e) && action != NULL && strcmp(action, "contract_deploy") == 0) {
        warn_of_same_proposal(s, action, buf_bytes(&inner));
    }
    if (!failed(e) && action != NULL) {
        margin_change_warn(s, bytes_text(action), buf_bytes(&inner));
        e = proposal_send(s, "propose", &args, 0, ret_code);
    }
    return e;
}

int propose_run(const struct given *g, proposal_builder build)
{
    struct session s;
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = propose(&s, build, &code);
    return failed(e) && s.why.text[0] == '\0' ? session_close(&s, EXIT_REFUSED)
           : failed(e)                        ? session_fail(&s, e)
                                              : session_close(&s, code);
}
