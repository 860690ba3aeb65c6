#include "server/monitor/systemd.h"

#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/require.h"

enum { STATUS_BYTES_MAX = 512, MOVES_MIN_US = 10000 };
#define BEAT_NS_MAX (10 * NS_PER_S) /* without a watchdog, or with a slow one */

#define ALIVE "WATCHDOG=1"
#define ALIVE_LONGER ALIVE "\nEXTEND_TIMEOUT_USEC=60000000" /* several beats */

static struct manager {
    int fd; /* -1 if there is no service manager */
    struct sockaddr_un to;
    socklen_t to_size;
    uint64_t beat_ns;
    bool ready, ready_told;
    char status[STATUS_BYTES_MAX];
    struct work {
        pthread_t thread;
        pthread_mutex_t lock;
        pthread_cond_t news;
        bool begun, over;
    } work;
} manager = {.fd = -1};

/* Returns false if the message was not sent. The loop does not wait for a busy service manager. */
static bool say(const char *words)
{
    ssize_t sent = sendto(manager.fd, words, strlen(words), MSG_DONTWAIT | MSG_NOSIGNAL,
                          (const struct sockaddr *)&manager.to, manager.to_size);
    return sent >= 0;
}

static uint64_t watchdog_ns(void)
{
    const char *usec = getenv("WATCHDOG_USEC");
    const char *pid = getenv("WATCHDOG_PID");
    bool mine = pid == NULL || strtoll(pid, NULL, 10) == getpid();
    return usec == NULL || !mine ? 0 : strtoull(usec, NULL, 10) * NS_PER_US;
}

void notify_start(void)
{
    const char *path = getenv("NOTIFY_SOCKET");
    struct manager *m = &manager;
    if (path == NULL || path[0] == '\0') {
        return;
    }
    size_t size = strlen(path);
    if ((path[0] != '/' && path[0] != '@') || size >= sizeof m->to.sun_path) {
        log_warn("NOTIFY_SOCKET is neither a path nor an abstract name (%s): systemd is not "
                 "notified when this node is ready",
                 path);
        return;
    }
    m->to.sun_family = AF_UNIX;
    memcpy(m->to.sun_path, path, size);
    m->to.sun_path[0] = path[0] == '@' ? '\0' : path[0]; /* an abstract name */
    m->to_size = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + size);
    m->fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (m->fd < 0) {
        log_warn("no socket for the service manager: %s", strerror(errno));
        return;
    }
    uint64_t half = watchdog_ns() / 2;
    m->beat_ns = half > 0 && half < BEAT_NS_MAX ? half : BEAT_NS_MAX;
}

uint64_t notify_beat_ns(void)
{
    return manager.beat_ns;
}

void notify_status(const char *text)
{
    char words[STATUS_BYTES_MAX + 8] = "STATUS=";
    struct manager *m = &manager;
    char *line = words + strlen(words);
    snprintf(line, STATUS_BYTES_MAX, "%s", text);
    line[strcspn(line, "\n")] = '\0'; /* another line would be another word */
    if (m->fd >= 0 && strcmp(line, m->status) != 0 && say(words)) {
        memcpy(m->status, line, strlen(line) + 1);
    }
}

void notify_ready(void)
{
    struct manager *m = &manager;
    m->ready = true;
    if (m->fd >= 0 && !m->ready_told) {
        m->ready_told = say("READY=1");
    }
}

void notify_alive(void)
{
    if (manager.fd < 0) {
        return;
    }
    if (manager.ready) {
        notify_ready();
    }
    (void)say(manager.ready_told ? ALIVE : ALIVE_LONGER); /* lost: the next comes in time */
}

void notify_stopping(void)
{
    if (manager.fd >= 0) {
        (void)say("STOPPING=1");
    }
}

/* ---- long work ---- */

/* What this process has done so far: microseconds of processor time, blocks read and written. */
struct moves {
    int64_t cpu_us, blocks;
};

static struct moves moves_now(void)
{
    struct rusage u;
    require(getrusage(RUSAGE_SELF, &u) == 0);
    return (struct moves){
        .cpu_us = (int64_t)(u.ru_utime.tv_sec + u.ru_stime.tv_sec) * 1000000 + u.ru_utime.tv_usec +
                  u.ru_stime.tv_usec,
        .blocks = (int64_t)u.ru_inblock + u.ru_oublock,
    };
}

static struct timespec after(uint64_t ns)
{
    struct timespec t;
    (void)clock_gettime(CLOCK_MONOTONIC, &t);
    uint64_t sum = (uint64_t)t.tv_nsec + ns;
    return (struct timespec){.tv_sec = t.tv_sec + (time_t)(sum / NS_PER_S),
                             .tv_nsec = (long)(sum % NS_PER_S)};
}

static void *tell_moves(void *arg)
{
    struct work *w = arg;
    struct moves before = moves_now();
    pthread_mutex_lock(&w->lock);
    while (!w->over) {
        struct timespec until = after(manager.beat_ns);
        if (pthread_cond_timedwait(&w->news, &w->lock, &until) != ETIMEDOUT) {
            continue;
        }
        struct moves now = moves_now();
        if (now.cpu_us - before.cpu_us >= MOVES_MIN_US || now.blocks != before.blocks) {
            (void)say(ALIVE_LONGER);
        }
        before = now;
    }
    pthread_mutex_unlock(&w->lock);
    return NULL;
}

void notify_work_begin(void)
{
    struct work *w = &manager.work;
    pthread_condattr_t monotonic;
    sigset_t all;
    sigset_t before;
    if (manager.fd < 0) {
        return;
    }
    require(!w->begun);
    w->over = false;
    pthread_mutex_init(&w->lock, NULL);
    pthread_condattr_init(&monotonic);
    pthread_condattr_setclock(&monotonic, CLOCK_MONOTONIC);
    pthread_cond_init(&w->news, &monotonic);
    pthread_condattr_destroy(&monotonic);
    sigfillset(&all); /* signals belong to the loop */
    pthread_sigmask(SIG_SETMASK, &all, &before);
    w->begun = pthread_create(&w->thread, NULL, tell_moves, w) == 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    notify_alive(); /* a whole interval from here on */
}

void notify_work_end(void)
{
    struct work *w = &manager.work;
    if (!w->begun) {
        return;
    }
    pthread_mutex_lock(&w->lock);
    w->over = true;
    pthread_cond_signal(&w->news);
    pthread_mutex_unlock(&w->lock);
    pthread_join(w->thread, NULL);
    pthread_cond_destroy(&w->news);
    pthread_mutex_destroy(&w->lock);
    w->begun = false;
    notify_alive();
}
