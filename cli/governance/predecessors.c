#include "cli/governance/predecessors.h"

#include <stdlib.h>
#include <string.h>

#include "cli/common/current_level.h"
#include "cli/governance/proposals.h"

err predecessor_option(struct session *s, uint64_t *ret)
{
    const char *text = given_value(s->given, "after");
    char *end = NULL;
    *ret = text == NULL ? 0 : strtoull(text, &end, 10);
    if (text == NULL) {
        return err_ok();
    }
    if (text[0] < '1' || text[0] > '9' || *end != '\0' || strlen(text) > 18) {
        return err_fail(&s->why, ERR_INVALID,
                        "--after: the number of a proposal is expected; see `concordat proposal "
                        "list`");
    }
    return level_require_current(s);
}

err predecessors_fetch(struct session *s, uint64_t last, struct predecessor **ret)
{
    struct predecessor *first = NULL;
    for (uint64_t number = last; number != 0;) {
        struct list_proposals_reply *r = NULL;
        TRY(proposals_ask(s, &(struct list_proposals_request){.number = number}, &r));
        if (r->proposal_count != 1 || r->proposals[0].after >= number) {
            return err_fail(&s->why, ERR_INVALID, "the node did not return the proposal");
        }
        const struct proposal_shown *p = &r->proposals[0];
        if (p->ended_height == 0 && bytes_equal(p->action, bytes_text("contract_deploy"))) {
            struct predecessor *added = arena_new(&s->arena, 1, sizeof *added);
            const struct bytes text = proposal_argument(p, "text");
            const char *contract = arena_printf(&s->arena, "%s", proposal_heading(text).contract);
            *added = (struct predecessor){bytes_text(contract), text,
                                          proposal_argument(p, "policy"), p->args, first};
            first = added;
        }
        number = p->waiting ? p->after : 0;
    }
    *ret = first;
    return err_ok();
}

const struct predecessor *predecessors_find(const struct predecessor *first, struct bytes contract)
{
    const struct predecessor *found = NULL;
    for (const struct predecessor *p = first; p != NULL; p = p->next) {
        if (bytes_equal(p->contract, contract)) {
            found = p;
        }
    }
    return found;
}
