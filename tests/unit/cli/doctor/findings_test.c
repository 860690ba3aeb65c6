/* What `status` and `doctor` show: one finding for one cause, and remedies that fit a lab. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/lab.h"
#include "cli/doctor/alarm_groups.h"
#include "server/monitor/alarm_list.h"

enum { CASE_ALARMS_MAX = 6 };

struct raised_alarm {
    const char *code, *node;
    size_t head; /* the expected one */
};

static const struct raised_alarm CASES[][CASE_ALARMS_MAX] = {
    {{"clock-behind", "social", 0}, {"block-stamped-ahead", "ville", 0}},
    {{"clock-ahead", "ville", 0}, {"clock-behind", "social", 1}},
    {{"clock-behind", "social", 2}, {"clocks-differ", "", 2}, {"clock-step-held", "", 2}},
    {{"block-stamped-ahead", "ville", 3},
     {"clock-ahead", "ville", 3},
     {"clock-ahead", "social", 3},
     {"ledger-time-ahead", "", 3}},
    {{"disk-low", "ville", 1}, {"work-needs-space", "ville", 1}, {"disk-low", "social", 2}},
    {{"disks-short", "", 0},
     {"disk-low", "ville", 0},
     {"clock-ahead", "ville", 2},
     {"disk-slow", "ville", 3},
     {"work-needs-space", "social", 0},
     {"of-a-later-release", "ville", 5}},
};

/* In both orders, since nodes list their alarms in any. */
static void alarms_of_one_cause_are_one_finding(void **state)
{
    for (size_t c = 0; c < 2 * (sizeof CASES / sizeof *CASES); c++) {
        const struct raised_alarm *raised = CASES[c / 2];
        struct alarm_status alarms[CASE_ALARMS_MAX];
        size_t place[CASE_ALARMS_MAX];
        struct status_reply r = {.alarms = alarms};
        while (r.alarm_count < CASE_ALARMS_MAX && raised[r.alarm_count].code != NULL) {
            r.alarm_count++;
        }
        for (size_t i = 0; i < r.alarm_count; i++) {
            place[i] = c % 2 == 0 ? i : r.alarm_count - 1 - i;
            alarms[place[i]] = (struct alarm_status){.code = bytes_text(raised[i].code),
                                                     .node = bytes_text(raised[i].node)};
        }
        for (size_t i = 0; i < r.alarm_count; i++) {
            assert_int_equal(alarm_group_head(&r, place[i]), place[raised[i].head]);
        }
    }
}

static void a_lab_is_known_by_its_origin(void **state)
{
    assert_true(lab_is_origin(bytes_text("concordat.example/lab")));
    assert_true(lab_is_origin(bytes_text("concordat.example/lab-ville-social")));
    assert_false(lab_is_origin(bytes_text("concordat.example/labour")));
    assert_false(lab_is_origin(bytes_text("ledger.ville.example/lab")));
}

static void no_remedy_sends_a_lab_to_systemd(void **state)
{
#define REMEDY(code, name, end, meaning, remedy) remedy,
    static const char *const REMEDIES[] = {ALARMS(REMEDY)};
#undef REMEDY
    struct arena a;
    arena_init(&a, 1 << 20);
    for (size_t i = 0; i < sizeof REMEDIES / sizeof *REMEDIES; i++) {
        const char *remedy = lab_remedy(&a, REMEDIES[i], "ville", "nowhere/profile.json");
        assert_null(strstr(remedy, "systemctl"));
        assert_null(strstr(remedy, "journalctl"));
    }
    assert_string_equal(lab_remedy(&a, "see `journalctl -u concordat-gateway`, and `listen`",
                                   "ville", "nowhere/profile.json"),
                        "see `deploy/lab logs ville/gateway --dir DIR`, and `listen`");
    arena_done(&a);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(alarms_of_one_cause_are_one_finding),
        cmocka_unit_test(a_lab_is_known_by_its_origin),
        cmocka_unit_test(no_remedy_sends_a_lab_to_systemd),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
