/* A day of an hours file goes to the recorded claim whose period has it, or to a new claim. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/care/hours/plan.h"

/* Days since 1970, in 2027. */
enum { JAN_1 = 20819, JAN_31 = 20849, FEB_1 = 20850, FEB_28 = 20877, MAR_1 = 20878 };

/* A claim that has no days yet. They count as loaded, so no ledger is asked. */
static struct case_claim claim_of(const char *id, int64_t no, int32_t from, int32_t before)
{
    static struct case_day no_days[1];
    return (struct case_claim){.id = id,
                               .budget = "budget",
                               .status = "withdrawn",
                               .from = from,
                               .before = before,
                               .no = no,
                               .attempt = 1,
                               .days = {.items = no_days}};
}

/* Plans one hour on `day` for its client, and returns the id of its recorded claim, or "new". */
static const char *claim_for(int32_t day, struct case_claim *claims)
{
    struct case_budget budget = {
        .id = "budget", .from = JAN_1 - 365, .before = JAN_1 + 365, .paid_through = NO_DAY};
    struct case_holder holder = {.party = "ann", .budgets = &budget};
    struct agreement_version wording = {.from = budget.from, .caregiver = "bob"};
    struct case_agreement agreement = {
        .id = "agreement", .holder = &holder, .wordings = &wording, .claims = claims};
    struct care_day hour = {.agreement = &agreement, .day = day, .minutes = 60};
    struct cases cases = {.signer = "ann"};
    const struct plan_options options = {0};
    struct findings findings = {0};
    struct hours_plan plan;

    const struct care_days days = {.items = &hour, .count = 1};
    assert_false(failed(hours_plan_make(&cases, days, &options, &findings, &plan)));
    assert_int_equal(plan.count, 1);
    const struct case_claim *recorded = plan.periods[0].recorded;
    hours_plan_done(&plan);
    findings_done(&findings);
    return recorded == NULL ? "new" : recorded->id;
}

static void a_claim_has_its_first_and_last_day_and_no_other(void **state)
{
    struct case_claim february = claim_of("february", 1, FEB_1, MAR_1);
    assert_string_equal(claim_for(JAN_31, &february), "new");
    assert_string_equal(claim_for(FEB_1, &february), "february");
    assert_string_equal(claim_for(FEB_28, &february), "february");
    assert_string_equal(claim_for(MAR_1, &february), "new");
}

/* Of two claims that have a day, the higher number would win, so both orders are tried. */
static void adjacent_claims_share_no_day(void **state)
{
    for (int64_t no = 1; no <= 2; no++) {
        struct case_claim january = claim_of("january", no, JAN_1, FEB_1);
        struct case_claim february = claim_of("february", 3 - no, FEB_1, MAR_1);
        january.next = &february;
        assert_string_equal(claim_for(JAN_31, &january), "january");
        assert_string_equal(claim_for(FEB_1, &january), "february");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_claim_has_its_first_and_last_day_and_no_other),
        cmocka_unit_test(adjacent_claims_share_no_day),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
