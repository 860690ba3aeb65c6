/* Says whether history is due for pruning, which takes a vote. */
#include "apps/common/yearly/yearly.h"

#include "cli/governance/govern.h"
#include "cli/governance/proposals.h"

/* 0 if none is open. */
static err find_open_pruning(struct session *s, uint64_t *ret_number)
{
    struct list_proposals_reply *open = NULL;
    TRY(proposals_ask(s, &(struct list_proposals_request){.page_size = PAGE_SIZE_MAX}, &open));
    *ret_number = 0;
    for (size_t i = 0; i < open->proposal_count; i++) {
        if (bytes_equal(open->proposals[i].action, bytes_text("prune"))) {
            *ret_number = open->proposals[i].number;
        }
    }
    return err_ok();
}

/* The latest first day to keep, or NO_DAY if nothing before it is left. */
static err find_due_day(struct yearly *y, int32_t *ret)
{
    struct session *s = y->session;
    struct history_reply *history = NULL;
    struct civil_zone zone;
    struct civil_time midnight;
    int32_t day = 0;
    *ret = NO_DAY;
    TRY(session_history(s, 0, &history));
    if (history->history_days == 0) {
        return err_ok();
    }
    TRY(govern_zone(s, &zone));
    const struct civil_time oldest = {
        (int64_t)(y->now_ns / NS_PER_S) - (int64_t)history->history_days * 86400, 0};
    if (civil_time_day(oldest, zone, &day) != NUM_OK ||
        civil_day_midnight(day, zone, &midnight) != NUM_OK || midnight.seconds <= 0) {
        return err_ok();
    }
    TRY(session_history(s, (uint64_t)midnight.seconds * NS_PER_S, &history));
    *ret = history->before.height > history->cut.height ? day : NO_DAY;
    return err_ok();
}

err history_step(struct yearly *y)
{
    int32_t day = NO_DAY;
    uint64_t proposal = 0;
    TRY(find_due_day(y, &day));
    if (day == NO_DAY) {
        return err_ok();
    }
    TRY(find_open_pruning(y->session, &proposal));
    json_object_set_new(
        y->report, "history",
        json_pack("{so so}", "before", yearly_day_json(day), "proposal",
                  proposal == 0 ? json_null() : json_integer((json_int_t)proposal)));
    return err_ok();
}
