#include "apps/ballot/election/ties.h"

#include "input/json_access.h"

static int64_t all_votes(const json_t *option)
{
    return row_integer(option, "votes") + row_integer(option, "paper");
}

static bool stops_at_misfit(const struct election *e)
{
    return strcmp(row_string(e->row, "rule"), "stop") == 0;
}

/* What the options with more votes have left; -1 if nothing can win after them. */
static int64_t budget_left(const struct election *e, int64_t votes)
{
    int64_t left = row_integer(e->row, "budget");
    JSON_EACH (option, e->options) {
        if (all_votes(option) > votes && row_flag(option, "wins")) {
            left -= row_integer(option, "cost");
        } else if (all_votes(option) > votes && stops_at_misfit(e)) {
            return -1;
        }
    }
    return votes >= row_integer(e->row, "min_votes") ? left : -1;
}

/* Under the rule `skip`, a free option wins and one that is too dear loses in any order. */
static bool competes(const struct election *e, const json_t *option, int64_t left)
{
    const int64_t cost = row_integer(option, "cost");
    return stops_at_misfit(e) || (0 < cost && cost <= left);
}

static bool is_tied(const struct election *e, const json_t *option)
{
    const int64_t left = budget_left(e, all_votes(option));
    bool one_fits = false;
    bool one_loses = false;
    JSON_EACH (rival, e->options) {
        if (all_votes(rival) == all_votes(option) && competes(e, rival, left)) {
            one_fits |= row_integer(rival, "cost") <= left;
            one_loses |= !row_flag(rival, "wins");
        }
    }
    return competes(e, option, left) && one_fits && one_loses;
}

void election_mark_ties(struct election *e)
{
    JSON_EACH (option, e->options) {
        if (json_object_get(option, "votes") != NULL && is_tied(e, option)) {
            json_object_set_new(option, "tied", json_true());
        }
    }
}
