/* How many trustees can decrypt a tally. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/ballot/election/ties.h"

static void half_of_the_trustees_cannot_decrypt(void **state)
{
    (void)state;
    const struct election e = {.trustees = json_pack("[sss]", "a", "b", "c")};
    assert_int_equal(election_majority(&e), 2);
    json_array_append_new(e.trustees, json_string("d"));
    assert_int_equal(election_majority(&e), 3);
    json_array_append_new(e.trustees, json_string("e"));
    assert_int_equal(election_majority(&e), 3);
    json_decref(e.trustees);
}

enum { OPTIONS_MAX = 4 };

static void ties_are_marked_if_the_order_decided(void **state)
{
    static const struct {
        const char *rule;
        int budget, votes[OPTIONS_MAX], costs[OPTIONS_MAX];
        const char *wins, *tied; /* an x for each option that is */
    } CASES[] = {
        {"skip", 1, {3, 3}, {1, 1}, "x-", "xx"},
        {"skip", 2, {3, 3}, {1, 1}, "xx", "--"},
        {"skip", 1, {4, 3, 3}, {1, 1, 1}, "x--", "---"},
        {"skip", 2, {4, 3, 3, 2}, {1, 1, 1, 1}, "xx--", "-xx-"},
        {"skip", 1, {0, 0}, {1, 1}, "--", "--"},
        {"skip", 10, {3, 3}, {6, 11}, "x-", "--"},
        {"skip", 10, {3, 3, 3}, {6, 0, 5}, "xx-", "x-x"},
        {"stop", 10, {3, 3}, {11, 6}, "--", "xx"},
        {"stop", 10, {4, 3, 3}, {11, 6, 6}, "---", "---"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        struct election e = {.row = json_pack("{ss si si}", "rule", CASES[i].rule, "budget",
                                              CASES[i].budget, "min_votes", 1),
                             .options = json_array()};
        char tied[OPTIONS_MAX + 1] = "";
        for (size_t no = 0; CASES[i].wins[no] != '\0'; no++) {
            const int paper = no == 0 && CASES[i].votes[no] > 0;
            json_array_append_new(e.options,
                                  json_pack("{si si si sb}", "votes", CASES[i].votes[no] - paper,
                                            "paper", paper, "cost", CASES[i].costs[no], "wins",
                                            CASES[i].wins[no] == 'x'));
        }
        election_mark_ties(&e);
        for (size_t no = 0; no < json_array_size(e.options); no++) {
            tied[no] = row_flag(json_array_get(e.options, no), "tied") ? 'x' : '-';
        }
        assert_string_equal(tied, CASES[i].tied);
        json_decref(e.row);
        json_decref(e.options);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(half_of_the_trustees_cannot_decrypt),
        cmocka_unit_test(ties_are_marked_if_the_order_decided),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
