/* Which looks are new, and what they may cost. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "server/access/access_log_dedup.h"

static const struct access_log_dedup_name CLERK = {
    "ville", "client", "desk", ACCESS_ROWS, {NULL, 0}};

static int set_up(void **state)
{
    *state = mem_new(1, sizeof(struct access_log_dedup));
    access_log_dedup_init(*state, clock_system(), (const uint64_t[]){1, 2});
    return 0;
}

static int tear_down(void **state)
{
    access_log_dedup_done(*state);
    free(*state);
    return 0;
}

static bool is_noted(struct access_log_dedup *t, const struct access_log_dedup_name *name,
                     unsigned person)
{
    const size_t before = t->notes.size;
    struct trail *trail = access_log_dedup_find(t, name);
    char party[16];
    snprintf(party, sizeof party, "p%u", person);
    if (trail != NULL) {
        access_log_dedup_note(trail, bytes_text(party));
    }
    return t->notes.size > before;
}

static void the_same_look_is_noted_once(void **state)
{
    struct access_log_dedup_name names[] = {CLERK, CLERK, CLERK, CLERK, CLERK, CLERK};
    names[1].institution = "social";
    names[2].role = "officer";
    names[3].name = "door";
    names[4].kind = ACCESS_BALANCE;
    names[5].contract = bytes_text("care");
    for (size_t i = 0; i < 12; i++) {
        assert_int_equal(is_noted(*state, &names[i % 6], 1), i < 6);
        assert_int_equal(access_log_dedup_repeats(access_log_dedup_find(*state, &names[i % 6]),
                                                  bytes_text("w[p1]")),
                         i >= 6);
    }
    assert_true(is_noted(*state, &CLERK, 2));
    assert_false(is_noted(*state, &CLERK, 2));
    assert_true(is_noted(*state, &names[1], 2)); /* though the clerk's trail has her */
    assert_false(is_noted(*state, &CLERK, 1));
    access_log_dedup_forget(*state);
    assert_true(is_noted(*state, &CLERK, 1));
}

static void a_long_trail_ends_in_everybody(void **state)
{
    struct access_log_dedup *t = *state;
    for (unsigned i = 0; i <= ACCESS_LOG_TRAIL_PARTIES_MAX; i++) {
        buf_clear(&t->notes);
        assert_true(is_noted(t, &CLERK, i));
        assert_int_equal(t->notes.data[14] == 0, i == ACCESS_LOG_TRAIL_PARTIES_MAX); /* no party */
    }
    assert_null(access_log_dedup_find(t, &CLERK));
}

static void memory_is_bounded_and_a_loss_is_told(void **state)
{
    struct access_log_dedup *t = *state;
    struct access_log_dedup_name name = CLERK;
    char reader[16];
    name.name = reader;
    for (unsigned i = 0; i < 4 * ACCESS_LOG_KNOWN_MAX; i++) {
        snprintf(reader, sizeof reader, "r%u", i / 100);
        const bool noted = is_noted(t, &name, i);
        assert_int_equal(noted, !t->lost);
        assert_true(t->known <= ACCESS_LOG_KNOWN_MAX + 1);
    }
    assert_true(t->lost);
    assert_false(t->notes.overflow);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(the_same_look_is_noted_once, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_long_trail_ends_in_everybody, set_up, tear_down),
        cmocka_unit_test_setup_teardown(memory_is_bounded_and_a_loss_is_told, set_up, tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
