/* A preloaded library that shifts the wall clock of a process; the machine's clock is not touched.
 * The shift is the sum of two numbers of seconds, each optional:
 *
 *   $CLOCK_OFFSET    set for a whole test by tests/runner/on_date.py
 *   the file $CLOCK  text that a test overwrites in place to move the time of running processes
 *
 * The kernel compares absolute deadlines with the real clock, so these are shifted back. Otherwise
 * the timers of RocksDB and gRPC would never fire, or spin. File times are not shifted. */
#include <dlfcn.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

enum {
    FILE_BYTES_MAX = 4096,
    SYSCALL_ARGUMENTS = 6,
    UPTIME_S_MAX = 1000000000, /* 31 years; as wall time, September 2001 */
};

static int (*real_clock_gettime)(clockid_t, struct timespec *);
static long (*real_syscall)(long, ...);
static time_t fixed_offset_s;
static const char *file_offset_s = "0";

/* Also called on first use, because other libraries' constructors may run earlier. */
__attribute__((constructor)) static void initialize(void)
{
    if (real_syscall != NULL) {
        return;
    }
    *(void **)&real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
    *(void **)&real_syscall = dlsym(RTLD_NEXT, "syscall");
    const char *offset = getenv("CLOCK_OFFSET");
    if (offset != NULL) {
        fixed_offset_s = strtoll(offset, NULL, 10);
    }
    const char *path = getenv("CLOCK");
    const int fd = path == NULL ? -1 : open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return;
    }
    const char *mapped = mmap(NULL, FILE_BYTES_MAX, PROT_READ, MAP_SHARED, fd, 0);
    if (mapped != MAP_FAILED) {
        file_offset_s = mapped;
    }
    close(fd);
}

static time_t offset_s(void)
{
    return fixed_offset_s + strtoll(file_offset_s, NULL, 10);
}

static struct timespec real_deadline(struct timespec deadline)
{
    time_t seconds = 0;
    if (!__builtin_sub_overflow(deadline.tv_sec, offset_s(), &seconds) && seconds >= 0) {
        deadline.tv_sec = seconds;
    }
    return deadline;
}

int clock_gettime(clockid_t id, struct timespec *ret)
{
    initialize();
    const int rc = real_clock_gettime(id, ret);
    if (rc == 0 && (id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE)) {
        ret->tv_sec += offset_s();
    }
    return rc;
}

time_t time(time_t *ret)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_REALTIME, &now);
    if (ret != NULL) {
        *ret = now.tv_sec;
    }
    return now.tv_sec;
}

int gettimeofday(struct timeval *restrict ret, void *restrict zone)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_REALTIME, &now);
    *ret = (struct timeval){.tv_sec = now.tv_sec, .tv_usec = now.tv_nsec / 1000};
    if (zone != NULL) {
        *(struct timezone *)zone = (struct timezone){0};
    }
    return 0;
}

/* A condition variable does not reveal its clock, but the size of the deadline does. */
int pthread_cond_timedwait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex,
                           const struct timespec *restrict deadline)
{
    if (deadline->tv_sec < UPTIME_S_MAX) {
        return pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, deadline);
    }
    const struct timespec real = real_deadline(*deadline);
    return pthread_cond_clockwait(condition, mutex, CLOCK_REALTIME, &real);
}

/* gRPC reads the clock this way, and waits with futex(address, operation, value, deadline, ...). */
long syscall(long number, ...)
{
    initialize();
    void *args[SYSCALL_ARGUMENTS];
    va_list list;
    va_start(list, number);
    for (size_t i = 0; i < SYSCALL_ARGUMENTS; i++) {
        args[i] = va_arg(list, void *);
    }
    va_end(list);
    if (number == SYS_clock_gettime) {
        return clock_gettime((clockid_t)(long)args[0], args[1]);
    }
    struct timespec real;
    const int operation = (int)(long)args[1] & ~FUTEX_PRIVATE_FLAG;
    if (number == SYS_futex && operation == (FUTEX_WAIT_BITSET | FUTEX_CLOCK_REALTIME) &&
        args[3] != NULL) {
        real = real_deadline(*(const struct timespec *)args[3]);
        args[3] = &real;
    }
    return real_syscall(number, args[0], args[1], args[2], args[3], args[4], args[5]);
}
