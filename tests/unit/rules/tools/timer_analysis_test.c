/* Which contracts bear a grace period, and which recurring timers keep an old price. */
#include "tests/unit/rules/helper.h"

#include "rules/tools/grace_risk.h"
#include "rules/tools/timer_chains.h"

#define HEAD                                                                                       \
    "rules 1\ncontract a.b version 1 effective 2026-07-01\nmeasure EUR to 0.01\n"                  \
    "party office = \"office\"\nterm fee: EUR = 1 EUR, 2 EUR from 2028-01-01\nterm rooms: int = "  \
    "3\n"                                                                                          \
    "table bill [who: party] { due: date, begin: timestamp, hours: int }\n"                        \
    "table price [since: date] { amount: EUR }\ntable holiday [d: date] { n: int }\n"              \
    "account dues: EUR overdraft unlimited\naccount income: EUR\n"                                 \
    "define today(): date = day(now, \"UTC\")\n"                                                   \
    "define end_of(d: date): timestamp = midnight(add_days(d, 1), \"UTC\")\n"

#define PAY(amount) "transfer " amount " from dues to income\n"
#define ANYONE(body)                                                                               \
    HEAD "on use() signed by anyone as who dated today() {\n"                                      \
         "clause 1 \"Use\"\nrequire who in bill else \"no member\"\n" body "}\n"
#define TIMER(body) HEAD "on tick(who: party, d: date) signed by clock {\n" body "}\n"
#define AGAIN(time) "schedule tick(who: who, d: add_days(d, 1)) at " time "\n"

static void expect_risk(enum rules_grace_risk_kind kind, const char *const *texts)
{
    for (; *texts != NULL; texts++) {
        struct law law = law_compile(*texts);
        const enum rules_grace_risk_kind found = rules_grace_risk(law.program).kind;
        law_done(&law);
        if (found != kind) {
            fail_msg("risk %d instead of %d in: %s", found, kind, *texts + strlen(HEAD));
        }
    }
}

static void a_price_by_time_is_a_risk(void **state)
{
    (void)state;
    static const char *const TEXTS[] = {
        ANYONE("let hour = now.getHours(\"UTC\")\n" PAY("(hour >= 8 ? fee : 0 EUR)")),
        ANYONE("if weekday(today()) < 6 {\n" PAY("fee") "}\n"),
        ANYONE("if !(today() in holiday) {\n" PAY("fee") "}\n"),
        ANYONE("if now > midnight(today(), \"UTC\") + duration(\"8h\") {\n" PAY("fee") "}\n"),
        ANYONE("if today() >= date(\"2027-06-01\") {\n" PAY("fee") "}\n"),
        ANYONE(PAY("(now >= end_of(bill[who].due) - duration(\"2h\") ? 1 EUR : fee)")),
        ANYONE("let night = midnight(bill[who].due, \"UTC\") + duration(\"22h\")\n" PAY(
            "(night <= now ? 1 EUR : fee)")),
        ANYONE(PAY("(now - duration(\"22h\") >= end_of(bill[who].due) ? 1 EUR : fee)")),
        ANYONE(PAY("(day(now + duration(\"2h\"), \"UTC\") > bill[who].due ? 1 EUR : fee)")),
        ANYONE(PAY("price[<= today()].amount")),
        ANYONE(PAY("fee[today()]")),
        ANYONE(PAY("fee * days(bill[who].due, today())")),
        ANYONE("set bill[who].hours = now.getHours(\"UTC\")\n" PAY("fee * bill[who].hours")),
        ANYONE("set bill[who].begin = now\n" PAY("fee * int(bill[who].begin)")),
        ANYONE("for n in [1, 2] {\n" PAY(
            "fee * bill[who].hours") "set bill[who].hours = now.getHours(\"UTC\")\n}\n"),
        ANYONE("apportion fee * weekday(today()) over [1, 2] as n by n giving part {\n" PAY(
            "part") "}\n"),
        TIMER(PAY("fee * days(d, today())")),
        NULL,
    };
    expect_risk(RULES_GRACE_PRICE, TEXTS);
}

static void a_timer_that_must_be_punctual_is_a_risk(void **state)
{
    (void)state;
    static const char *const TEXTS[] = {
        TIMER(AGAIN("end_of(d)")),
        TIMER("if today() <= bill[who].due {\n" AGAIN("end_of(d)") "}\n"),
        TIMER("if today() <= d {\n} else {\n" AGAIN("end_of(d)") "}\n"),
        TIMER(AGAIN("end_of(min(d, today()))")),
        TIMER(AGAIN("midnight(today(), \"UTC\") + duration(\"20h\")")),
        TIMER(AGAIN("end_of(add_days(month(today()), 14))")),
        TIMER("if today() == d {\n" AGAIN("end_of(today())") "}\n"),
        TIMER("clause 1 \"In time\"\nrequire today() <= d else \"late\"\n"),
        NULL,
    };
    expect_risk(RULES_GRACE_TIMER, TEXTS);
}

static void deadlines_and_timers_that_follow_the_clock_are_none(void **state)
{
    (void)state;
    static const char *const TEXTS[] = {
        ANYONE("require now.getHours(\"UTC\") < 20 else \"closed\"\n" PAY("fee")),
        ANYONE(PAY("(today() > bill[who].due ? 40 EUR : 0 EUR)")),
        ANYONE(PAY("(now >= end_of(bill[who].due) ? 40 EUR : 0 EUR)")),
        ANYONE(PAY("(now > bill[who].begin + duration(\"48h\") ? 40 EUR : 0 EUR)")),
        ANYONE("set bill[who].due = monday(today())\n" PAY("fee * bill[who].hours")),
        HEAD "on use() signed by office dated today() {\n" PAY("fee[today()]") "}\n",
        TIMER(PAY("fee[d]") AGAIN("now + duration(\"24h\")")),
        TIMER(AGAIN("max(end_of(d), now + duration(\"1m\"))")),
        TIMER(AGAIN("end_of(max(d, today()))")),
        TIMER(AGAIN("end_of(add_days(add_months(today(), 1, \"down\"), -1))")),
        TIMER(
            "if today() <= bill[who].due && who in bill {\n" AGAIN("end_of(bill[who].due)") "}\n"),
        NULL,
    };
    expect_risk(RULES_GRACE_SAFE, TEXTS);
}

static void keep_first(void *to, const struct rules_stale_term *stale)
{
    struct rules_stale_term *first = to;
    *first = first->line == 0 ? *stale : *first;
}

/* Of the text's first event. `term` is empty if it keeps none. */
static void expect_stale(const char *term, const char *text)
{
    struct law law = law_compile(text);
    struct rules_stale_term stale = {.term = bytes_text("")};
    rules_stale_terms(law.program, &stale, keep_first);
    const bool is_first = bytes_equal(stale.event, rules_program_event(law.program, 0)->name);
    assert_true(bytes_equal(is_first ? stale.term : bytes_text(""), bytes_text(term)));
    law_done(&law);
}

#define DAILY AGAIN("now + duration(\"24h\")")
#define RELAY(dated) "on relay(who: party, d: date) signed by clock " dated " {\n" DAILY "}\n"
#define TO_RELAY "schedule relay(who: who, d: d) at now + duration(\"1h\")\n"

static void a_cycle_without_dated_keeps_its_price(void **state)
{
    (void)state;
    expect_stale("fee", TIMER(PAY("fee") DAILY));
    expect_stale("fee", TIMER("let due = fee\nif who in bill {\n" PAY("due") DAILY "}\n"));
    expect_stale("rooms", TIMER(PAY("10 EUR * rooms") DAILY));
    expect_stale("fee", TIMER(PAY("fee") TO_RELAY) RELAY(""));
    expect_stale(
        "fee",
        TIMER(PAY("fee")) "on relay(who: party, d: date) signed by clock {\n" DAILY TO_RELAY "}\n");

    expect_stale("", TIMER(PAY("fee")));
    expect_stale("", TIMER(PAY("fee[d]") DAILY));
    expect_stale("", TIMER("if balance(income) < fee {\n" DAILY "}\n"));
    expect_stale("", TIMER(PAY("fee") TO_RELAY) RELAY("dated d"));
    expect_stale("", HEAD "on tick(who: party, d: date) signed by clock dated d {\n" PAY("fee")
                         DAILY "}\n");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_price_by_time_is_a_risk),
        cmocka_unit_test(a_timer_that_must_be_punctual_is_a_risk),
        cmocka_unit_test(deadlines_and_timers_that_follow_the_clock_are_none),
        cmocka_unit_test(a_cycle_without_dated_keeps_its_price),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
