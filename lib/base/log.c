#include "base/log.h"

#include <fcntl.h>
#include <poll.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/require.h"

enum { LOG_LINE_MAX = 1024 };

static atomic_int least = LOG_LEVEL_INFO;
static bool to_journal;     /* set once, before threads start */
static atomic_uint missing; /* lines left out since the last one that was written */

void log_set_level(enum log_level level)
{
    atomic_store_explicit(&least, (int)level, memory_order_relaxed);
}

/* systemd names the stream that it gave; a shell in between may have led standard error away. */
static bool is_journal(const struct stat *st)
{
    const char *given = getenv("JOURNAL_STREAM");
    char own[64];
    snprintf(own, sizeof own, "%llu:%llu", (unsigned long long)st->st_dev,
             (unsigned long long)st->st_ino);
    return given != NULL && strcmp(given, own) == 0;
}

void log_start(void)
{
    struct stat st;
    if (fstat(STDERR_FILENO, &st) != 0) {
        return;
    }
    to_journal = is_journal(&st);
    if (!S_ISFIFO(st.st_mode) && !S_ISCHR(st.st_mode)) {
        return; /* a file never waits for a reader, and a socket is asked for room before */
    }
    /* Opened anew, because O_NONBLOCK would hold for all who share this end. */
    int fd = open("/proc/self/fd/2", O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    if (fd >= 0) {
        (void)dup2(fd, STDERR_FILENO);
        (void)close(fd);
    }
}

/* False: there is no room for it now. */
static bool put(const char *line, size_t size)
{
    struct pollfd room = {.fd = STDERR_FILENO, .events = POLLOUT};
    return poll(&room, 1, 0) == 1 && write(STDERR_FILENO, line, size) > 0;
}

static size_t begin(char line[LOG_LINE_MAX], enum log_level level)
{
    static const char *const names[] = {"DEBUG", "INFO ", "WARN ", "ERROR"};
    static const char *const priorities[] = {"<7>", "<6>", "<4>", "<3>"}; /* sd-daemon(3) */
    struct timespec now;
    struct tm tm;
    clock_gettime(CLOCK_REALTIME, &now);
    gmtime_r(&now.tv_sec, &tm);
    size_t at = (size_t)snprintf(line, LOG_LINE_MAX, "%s", to_journal ? priorities[level] : "");
    at += strftime(line + at, LOG_LINE_MAX - at, "%Y-%m-%dT%H:%M:%S", &tm);
    return at + (size_t)snprintf(line + at, LOG_LINE_MAX - at, ".%03ldZ %s ", now.tv_nsec / 1000000,
                                 names[level]);
}

/* False: still no room. */
static bool tell_missing(void)
{
    char line[LOG_LINE_MAX];
    unsigned count = atomic_exchange(&missing, 0);
    if (count == 0) {
        return true;
    }
    size_t at = begin(line, LOG_LEVEL_WARN);
    at += (size_t)snprintf(line + at, sizeof line - at,
                           "%u lines are missing here: whoever reads this log did not keep up\n",
                           count);
    if (!put(line, at)) {
        atomic_fetch_add(&missing, count);
        return false;
    }
    return true;
}

void log_line(enum log_level level, const char *fmt, ...)
{
    char line[LOG_LINE_MAX];
    if ((int)level < atomic_load_explicit(&least, memory_order_relaxed)) {
        return;
    }
    size_t at = begin(line, level);
    va_list ap;
    va_start(ap, fmt);
    int more = vsnprintf(line + at, sizeof line - at - 1, fmt, ap);
    va_end(ap);
    require(more >= 0);
    size_t size = at + (size_t)more < sizeof line - 2 ? at + (size_t)more : sizeof line - 2;
    for (size_t i = at; i < size; i++) {
        line[i] = (unsigned char)line[i] < ' ' ? '?' : line[i];
    }
    line[size++] = '\n';
    if (!tell_missing() || !put(line, size)) {
        atomic_fetch_add(&missing, 1);
    }
}
