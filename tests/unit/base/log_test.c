/* The log when nobody reads it, and when systemd does. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/log.h"

enum { LINES = 3000, SECONDS = 20 }; /* more than a pipe or a socket holds */

/* Leads standard error into fds[1], calls log_start, and returns what leads it back. */
static int lead_away(const int fds[2])
{
    int kept = dup(STDERR_FILENO);
    assert_true(kept >= 0);
    assert_int_equal(dup2(fds[1], STDERR_FILENO), STDERR_FILENO);
    log_start();
    return kept;
}

static void lead_back(int kept, const int fds[2])
{
    assert_int_equal(dup2(kept, STDERR_FILENO), STDERR_FILENO);
    (void)close(kept);
    (void)close(fds[0]);
    (void)close(fds[1]);
}

static size_t read_some(int fd, char *ret, size_t size)
{
    ssize_t got = read(fd, ret, size - 1);
    assert_true(got > 0);
    ret[got] = '\0';
    return (size_t)got;
}

/* Writes until nothing more goes in, reads everything, and looks at what the next line says. */
static void fill_and_read(const int fds[2])
{
    static char text[1 << 20];
    (void)alarm(SECONDS); /* a write that waits would wait forever */
    int kept = lead_away(fds);
    for (int i = 0; i < LINES; i++) {
        log_info("line %d %0200d", i, 0);
    }
    assert_int_equal(fcntl(fds[0], F_SETFL, O_NONBLOCK), 0);
    while (read(fds[0], text, sizeof text) > 0) {
    }
    log_info("read again");
    size_t size = read_some(fds[0], text, sizeof text);
    if (strstr(text, "read again") == NULL) { /* a socket may hand over one line at a time */
        (void)read_some(fds[0], text + size, sizeof text - size);
    }
    lead_back(kept, fds);
    (void)alarm(0);
    const char *missing = strstr(text, " lines are missing here");
    assert_non_null(missing);
    assert_non_null(strstr(missing, "INFO  read again\n"));
}

static void a_full_pipe_holds_nobody_up(void **state)
{
    (void)state;
    int fds[2];
    assert_int_equal(pipe(fds), 0);
    fill_and_read(fds);
}

static void a_full_socket_holds_nobody_up(void **state)
{
    (void)state;
    int fds[2];
    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, fds), 0);
    fill_and_read(fds);
}

/* The first octets of a line to a pipe, with JOURNAL_STREAM as the pipe's inode plus off. */
static void first_of_line(unsigned off, char ret[8])
{
    int fds[2];
    struct stat st;
    char name[64];
    char text[256];
    assert_int_equal(pipe(fds), 0);
    assert_int_equal(fstat(fds[1], &st), 0);
    snprintf(name, sizeof name, "%llu:%llu", (unsigned long long)st.st_dev,
             (unsigned long long)st.st_ino + off);
    assert_int_equal(setenv("JOURNAL_STREAM", name, 1), 0);
    int kept = lead_away(fds);
    log_error("a fault");
    (void)read_some(fds[0], text, sizeof text);
    lead_back(kept, fds);
    snprintf(ret, 8, "%.4s", text);
}

static void priorities_are_for_the_journal_alone(void **state)
{
    (void)state;
    char first[8];
    first_of_line(0, first);
    assert_string_equal(first, "<3>2");
    first_of_line(1, first);
    assert_memory_equal(first, "2", 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_full_pipe_holds_nobody_up),
        cmocka_unit_test(a_full_socket_holds_nobody_up),
        cmocka_unit_test(priorities_are_for_the_journal_alone),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
