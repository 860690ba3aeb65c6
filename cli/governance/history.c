#include "cli/governance/history.h"

#include <inttypes.h>

#include "base/clock.h"
#include "cli/common/show.h"
#include "cli/governance/govern.h"
#include "cli/governance/proposals.h"
#include "ledger/state/history.h"
#include "rules/rules.h"

enum { DAY_S = 86400 };

static err check_age(struct session *s, int64_t block_s, uint64_t history_days)
{
    const int64_t now_s = (int64_t)(clock_system().wall_ns(NULL) / NS_PER_S);
    char block[SHOW_TIME_SIZE];
    char allowed[SHOW_TIME_SIZE];
    const int64_t allowed_s = block_s + (int64_t)history_days * DAY_S;
    if (now_s >= allowed_s) {
        return err_ok();
    }
    show_time((uint64_t)block_s * NS_PER_S, block);
    show_time((uint64_t)allowed_s * NS_PER_S, allowed);
    return err_fail(&s->why, ERR_DENIED,
                    "this would delete a block of %.10s, which is kept for %" PRIu64
                    " days, until %.10s by this machine's clock; choose an earlier date",
                    block, history_days, allowed);
}

static void print_preview(const struct session *s, const struct history_reply *r)
{
    const struct cut_shown *from = &r->cut;
    const struct cut_shown *to = &r->before;
    char time[SHOW_TIME_SIZE];
    if (s->given->json) {
        show_json_line(json_pack("{s:I,s:I,s:o,s:I,s:I,s:I}", "height", (json_int_t)to->height,
                                 "position", (json_int_t)to->position, "time",
                                 show_time_json(to->time_ns), "blocks",
                                 (json_int_t)(to->height - from->height), "records",
                                 (json_int_t)(to->position - from->position), "postings",
                                 (json_int_t)(to->postings - from->postings)));
        return;
    }
    show_time(to->time_ns, time);
    printf("Pruning deletes the history up to block %" PRIu64 " of %s, permanently:\n"
           "  blocks    %" PRIu64 "\n  records   %" PRIu64 " (%" PRIu64 " later ones stay)\n"
           "  postings  %" PRIu64 "\n"
           "Balances, rows and timers stay, and saved receipts remain valid.\n",
           to->height, time, to->height - from->height, to->position - from->position,
           r->at.size - to->position, to->postings - from->postings);
}

err history_prune_args(struct session *s, const char **ret_action, struct buf *args)
{
    struct history_reply *r = NULL;
    int64_t before_s = 0;
    if (!given_has(s->given, "before")) {
        return err_fail(&s->why, ERR_INVALID, "give --before DATE, the first day to keep");
    }
    TRY(govern_date(s, "before", false, &before_s));
    TRY(session_history(s, before_s > 0 ? (uint64_t)before_s * NS_PER_S : 0, &r));
    if (r->history_days == 0) {
        return err_fail(&s->why, ERR_DENIED,
                        "this ledger keeps all history; first vote on the setting history_days, "
                        "which needs feature level 4");
    }
    if (r->before.height == r->cut.height) {
        return err_fail(&s->why, ERR_DENIED, "the ledger holds no block from before %s",
                        given_value(s->given, "before"));
    }
    const int64_t time_s = (int64_t)(r->before.time_ns / NS_PER_S);
    TRY(check_age(s, time_s, r->history_days));
    print_preview(s, r);
    rules_args_put_int(args, "height", (int64_t)r->before.height);
    rules_args_put_int(args, "position", (int64_t)r->before.position);
    rules_args_put_int(args, "time", time_s);
    *ret_action = given_has(s->given, "dry-run") ? NULL : "prune";
    return err_ok();
}

err history_check_vote(struct session *s, uint64_t number)
{
    struct list_proposals_reply *shown = NULL;
    struct history_reply *history = NULL;
    struct list_proposals_request q = {.number = number};
    if (failed(proposals_ask(s, &q, &shown)) || shown->proposal_count != 1 ||
        !bytes_equal(shown->proposals[0].action, bytes_text("prune"))) {
        return err_ok(); /* the vote reports whatever is wrong with it */
    }
    const int64_t time_s = proposal_number(&shown->proposals[0], "time");
    TRY(session_history(s, 0, &history));
    return check_age(s, time_s, history->history_days);
}
