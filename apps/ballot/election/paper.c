#include "apps/ballot/election/roles.h"

#include "apps/ballot/format/totals.h"
#include "cli/common/findings_report.h"

enum { PAPER_BALLOTS_MAX = 10000000 }; /* sums stay exact in JavaScript */

static err check_phase(struct election *e)
{
    if (election_is(e, "closed") || election_is(e, "counted")) {
        return err_ok();
    }
    return err_fail(e->why, ERR_DENIED,
                    "paper totals are entered from the close until the result is certified; the "
                    "phase of %s is '%s'",
                    e->id, election_phase(e, e->row));
}

static err check_totals(struct election *e, const json_t *votes, int64_t ballots)
{
    const int64_t most = row_integer(e->row, "most");
    const int64_t possible = ballots * most;
    int64_t sum = 0;
    for (size_t i = 0; i < json_array_size(votes); i++) {
        const int64_t count = json_integer_value(json_array_get(votes, i));
        if (count > ballots) {
            return err_fail(e->why, ERR_INVALID, "option %zu has %lld votes, but --ballots is %lld",
                            i + 1, (long long)count, (long long)ballots);
        }
        sum += count;
    }
    if (sum > possible) {
        return err_fail(e->why, ERR_INVALID,
                        "the votes add up to %lld, but %lld ballots with at most %lld choices "
                        "have %lld; check the totals and --ballots",
                        (long long)sum, (long long)ballots, (long long)most, (long long)possible);
    }
    return err_ok();
}

static bool is_recorded(const struct election *e, const json_t *votes, int64_t ballots)
{
    bool same = json_object_get(e->row, "paper") != NULL && row_integer(e->row, "paper") == ballots;
    for (size_t i = 0; same && i < json_array_size(votes); i++) {
        same = json_equal(json_array_get(votes, i),
                          json_object_get(json_array_get(e->options, i), "paper"));
    }
    return same;
}

static err submit_totals(struct election *e, json_t *votes, int64_t ballots)
{
    const char *reason = e->settings->reason != NULL ? e->settings->reason : "";
    const size_t earlier = json_array_size(e->paper_counts);
    if (earlier > 0 && reason[0] == '\0') {
        return err_fail(e->why, ERR_INVALID,
                        "%s has paper totals already; to replace them, give --reason TEXT", e->id);
    }
    json_t *args = json_pack("{sI sI sO ss}", "no", (json_int_t)earlier + 1, "ballots",
                             (json_int_t)ballots, "votes", votes, "reason", reason);
    return args != NULL ? election_submit_jointly(e, "count_paper", args)
                        : err_fail(e->why, ERR_INVALID, "--reason is not UTF-8");
}

err clerk_count_paper(struct election *e)
{
    const struct election_options *settings = e->settings;
    const struct ballot_sheet sheet = {.path = settings->file, .decimal = settings->decimal};
    struct findings findings = {0};
    uint64_t ballots = 0;
    if (settings->ballots == NULL ||
        !option_number(settings->ballots, "ballots", 0, PAPER_BALLOTS_MAX, &ballots)) {
        return err_fail(e->why, ERR_INVALID, "give --ballots N, the number of valid paper ballots");
    }
    TRY(election_check_decimal(e));
    TRY(election_require_version_2(e, "paper totals"));
    TRY(election_load(e));
    json_t *votes = election_own(e, ballot_totals_read(&sheet, e->options, &findings));
    if (!findings_report(&findings)) {
        return err_fail(e->why, ERR_INVALID, "nothing was recorded");
    }
    if (is_recorded(e, votes, (int64_t)ballots)) {
        return err_ok();
    }
    TRY(check_phase(e));
    TRY(check_totals(e, votes, (int64_t)ballots));
    return submit_totals(e, votes, (int64_t)ballots);
}
