/* concordat community settle: settles the days that a community lists as unsettled. */
#include "apps/energy/commands.h"

#include <stdio.h>

#include "apps/energy/import/community.h"
#include "apps/energy/import/settle.h"
#include "base/scoped.h"
#include "cli/common/findings_report.h"
#include "cli/common/show.h"

static const struct option OPTIONS[] = {
    {"from", "DATE", "first day to settle; default: the earliest", false},
    {"through", "DATE", "last day to settle; default: the latest", false},
    {"dry-run", NULL, "list the unsettled days without submitting", false},
    {"as", "PARTY",
     "signing party; default: the organiser, or the grid operator if\n"
     "the profile has only its key",
     false},
    UNSIGNED_OPTION("out"),
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

static bool read_day(const struct given *g, const char *option, int32_t *day)
{
    const char *text = given_value(g, option);
    if (text != NULL && civil_day_parse(bytes_text(text), day) != NUM_OK) {
        complain(EXIT_USAGE, "--%s is a date such as 2027-03-14, not '%s'", option, text);
        return false;
    }
    return true;
}

static err write_requests(const struct settle_request *r)
{
    struct unsigned_requests unsent = {0};
    err e = settle_add_unsigned(r, &(struct settle_forecast){0}, &unsent);
    if (!failed(e)) {
        e = unsigned_write(&unsent, r->law->session);
    }
    unsigned_done(&unsent);
    return e;
}

static void report(const struct settle_request *r, const struct settle_result *result,
                   struct settle_days left, bool is_dry)
{
    const bool json = r->law->session->given->json;
    json_auto_t *days = json_array();
    for (const struct settle_day *d = left.items; d < left.items + left.count; d++) {
        char day[CIVIL_DATE_TEXT_MAX];
        civil_day_print(d->day, day);
        json_array_append_new(
            days, json_pack("{ss ss}", "day", day, "stage", settle_stage_name(d->stage)));
        if (is_dry && !json) {
            printf("%s  %s\n", day, settle_stage_name(d->stage));
        }
    }
    if (json) {
        show_json_line(json_pack(
            "{ss sI sI sO sb}", "contract", r->law->name, "settled", (json_int_t)result->settled,
            "requests", (json_int_t)result->requests, "unsettled", days, "dry_run", is_dry));
    } else if (result->settled + left.count == 0) {
        printf("no day is unsettled\n");
    } else if (is_dry) {
        printf("%zu day%s to settle\n", left.count, left.count == 1 ? "" : "s");
    } else {
        settle_print(result);
    }
}

static err settle(const struct settle_request *r, struct findings *findings, struct arena *a)
{
    const struct given *g = r->law->session->given;
    const bool is_dry = given_has(g, "dry-run") || given_has(g, "out");
    struct settle_result result = {0};
    struct settle_days left = {0};
    TRY(community_require_current(r->law));
    if (given_has(g, "out")) {
        TRY(write_requests(r));
    } else if (!is_dry) {
        TRY(settle_run(r, findings, &result));
    }
    TRY(settle_list(r, a, &left));
    report(r, &result, left, is_dry);
    return err_ok();
}

static int run(const struct given *g)
{
    struct law law = {0};
    struct settle_request request = {.law = &law,
                                     .signer = given_value(g, "as"),
                                     .first = CIVIL_DAY_MIN,
                                     .last = CIVIL_DAY_MAX,
                                     .quiet = g->json};
    if (!read_day(g, "from", &request.first) || !read_day(g, "through", &request.last)) {
        return EXIT_USAGE;
    }
    if (request.first > request.last) {
        return complain(EXIT_USAGE, "--from is after --through");
    }
    struct session s;
    int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    struct findings findings = {0};
    SCOPED(arena) arena = arena_empty(SESSION_ARENA);
    err e = law_load(&s, g->arguments[0], &law);
    if (!failed(e)) {
        e = settle(&request, &findings, &arena);
    }
    code = findings_report(&findings) ? EXIT_DONE : EXIT_REFUSED;
    law_done(&law);
    return session_finish(&s, e, code);
}

const struct command COMMUNITY_SETTLE = {
    "community settle",
    "CONTRACT",
    1,
    1,
    "Settle the days that an energy community has left unsettled\n\n"
    "A day is unsettled after a change of its readings, allocation key, seller or\n"
    "prices, until its shares and amounts are computed again. Its month cannot be\n"
    "billed meanwhile. The imports settle their days themselves; run this command\n"
    "after an interrupted import, or after such a change with `submit`.\n\n"
    "Exits with 1 if a day cannot be settled, and names the cause.",
    OPTIONS,
    "  concordat community settle solar.roq\n"
    "  concordat community settle solar.roq --from 2027-03-01 --through 2027-03-31 --dry-run\n",
    run};
