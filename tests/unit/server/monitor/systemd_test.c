/* What a service manager is told: this test is one, as far as a service can see. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include <cmocka.h>

#include "server/monitor/systemd.h"

enum { INTERVAL_US = 200000 };

static int manager = -1;

/* The next datagram, "" when none comes for so long. */
static const char *heard(int ms)
{
    static char words[1024];
    struct timeval wait = {.tv_sec = ms / 1000, .tv_usec = ms % 1000 * 1000};
    assert_int_equal(setsockopt(manager, SOL_SOCKET, SO_RCVTIMEO, &wait, sizeof wait), 0);
    ssize_t size = recv(manager, words, sizeof words - 1, 0);
    words[size < 0 ? 0 : size] = '\0';
    return words;
}

static void forget_all(void)
{
    while (heard(1)[0] != '\0') {
    }
}

/* An abstract name: nothing is left behind. */
static int start(void **state)
{
    struct sockaddr_un at = {.sun_family = AF_UNIX};
    char text[sizeof at.sun_path + 1];
    (void)state;
    int size = snprintf(at.sun_path + 1, sizeof at.sun_path - 1, "concordat-notify-%d", getpid());
    manager = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (bind(manager, (const struct sockaddr *)&at,
             (socklen_t)(offsetof(struct sockaddr_un, sun_path) + 1 + (size_t)size)) != 0) {
        return -1;
    }
    snprintf(text, sizeof text, "@%s", at.sun_path + 1);
    setenv("NOTIFY_SOCKET", text, 1);
    snprintf(text, sizeof text, "%d", INTERVAL_US);
    setenv("WATCHDOG_USEC", text, 1);
    snprintf(text, sizeof text, "%d", getpid());
    setenv("WATCHDOG_PID", text, 1);
    notify_start();
    return 0;
}

static void beats_twice_in_an_interval(void **state)
{
    (void)state;
    assert_int_equal(notify_beat_ns(), INTERVAL_US * 1000 / 2);
}

static void a_status_is_one_line_and_told_once(void **state)
{
    (void)state;
    notify_status("waits for others\nSTOPPING=1");
    assert_string_equal(heard(1000), "STATUS=waits for others");
    notify_status("waits for others");
    assert_string_equal(heard(1), "");
}

/* Whoever does nothing hangs, and is not excused. */
static void long_work_is_told_while_it_moves(void **state)
{
    struct timespec pause = {.tv_nsec = 5 * INTERVAL_US * 1000L / 2};
    (void)state;
    notify_work_begin();
    forget_all();
    (void)nanosleep(&pause, NULL);
    assert_string_equal(heard(1), "");
    volatile uint64_t busy = 0;
    const char *words = "";
    for (int tries = 0; words[0] == '\0' && tries < 10000; tries++) {
        for (uint64_t i = 0; i < 10000000; i++) {
            busy = busy + i;
        }
        words = heard(1);
    }
    assert_string_equal(words, "WATCHDOG=1\nEXTEND_TIMEOUT_USEC=60000000");
    notify_work_end();
    forget_all();
}

static void a_start_gets_time_until_it_is_ready(void **state)
{
    (void)state;
    notify_alive();
    assert_string_equal(heard(1000), "WATCHDOG=1\nEXTEND_TIMEOUT_USEC=60000000");
    notify_ready();
    assert_string_equal(heard(1000), "READY=1");
    notify_ready();
    notify_alive();
    assert_string_equal(heard(1000), "WATCHDOG=1");
    notify_stopping();
    assert_string_equal(heard(1000), "STOPPING=1");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(beats_twice_in_an_interval),
        cmocka_unit_test(a_status_is_one_line_and_told_once),
        cmocka_unit_test(long_work_is_told_while_it_moves),
        cmocka_unit_test(a_start_gets_time_until_it_is_ready),
    };
    return cmocka_run_group_tests(tests, start, NULL);
}
