/* A preloaded library that shifts the wall clock of a process; the machine's clock is not touched.
 * The shift is the sum of two numbers of seconds, each optional:
 *
 *   $CLOCK_OFFSET    set for a whole test by tests/runner/on_date.py
 *   the file $CLOCK  text that a test overwrites in place to move the time of running processes
 *
 * The kernel compares absolute deadlines with the real clock, so these are shifted back. Otherwise
 * the timers of RocksDB and gRPC would never fire, or spin.
 *
 * A file's times follow $CLOCK_OFFSET, so that a new file is not taken for an old one. They do not
 * follow $CLOCK: when a test moves the time on, its files age. Python's sources keep theirs. */
#include <dlfcn.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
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
static int (*real_fstatat)(int, const char *, struct stat *, int);
static time_t fixed_offset_s;
static const char *file_offset_s = "0";

/* Also called on first use, because other libraries' constructors may run earlier. */
__attribute__((constructor)) static void initialize(void)
{
    if (real_syscall != NULL) {
        return;
    }
    *(void **)&real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
    *(void **)&real_fstatat = dlsym(RTLD_NEXT, "fstatat64");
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
    if (!ckd_sub(&seconds, deadline.tv_sec, offset_s()) && seconds >= 0) {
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

/* ---- file times ---- */

/* Python uses a module's bytecode only if the source has the time that is recorded there. With
 * another time, each start would compile the standard library again, which takes up to a second. */
static bool is_python_source(const char *path)
{
    const char *suffix = strrchr(path, '.');
    return suffix != NULL && strcmp(suffix, ".py") == 0;
}

static int shifted_stat(int folder, const char *path, void *ret, int flags)
{
    struct stat *facts = ret;
    initialize();
    const int rc = real_fstatat(folder, path, facts, flags);
    if (rc == 0 && !is_python_source(path)) {
        facts->st_atime += fixed_offset_s;
        facts->st_mtime += fixed_offset_s;
        facts->st_ctime += fixed_offset_s;
    }
    return rc;
}

/* Programs call one name or the other, depending on _FILE_OFFSET_BITS. */
#define STAT_CALL(name, parameters, ...)                                                           \
    int shifted_##name##_call parameters __asm__(#name);                                           \
    int shifted_##name##_call parameters                                                           \
    {                                                                                              \
        return shifted_stat(__VA_ARGS__);                                                          \
    }

STAT_CALL(stat, (const char *path, void *ret), AT_FDCWD, path, ret, 0)
STAT_CALL(stat64, (const char *path, void *ret), AT_FDCWD, path, ret, 0)
STAT_CALL(lstat, (const char *path, void *ret), AT_FDCWD, path, ret, AT_SYMLINK_NOFOLLOW)
STAT_CALL(lstat64, (const char *path, void *ret), AT_FDCWD, path, ret, AT_SYMLINK_NOFOLLOW)
STAT_CALL(fstat, (int fd, void *ret), fd, "", ret, AT_EMPTY_PATH)
STAT_CALL(fstat64, (int fd, void *ret), fd, "", ret, AT_EMPTY_PATH)
STAT_CALL(fstatat, (int fd, const char *path, void *ret, int flags), fd, path, ret, flags)
STAT_CALL(fstatat64, (int fd, const char *path, void *ret, int flags), fd, path, ret, flags)

/* The commands `stat` and `ls` use this one. */
int statx(int folder, const char *path, int flags, unsigned mask, struct statx *ret)
{
    initialize();
    const int rc = (int)real_syscall(SYS_statx, folder, path, flags, mask, ret);
    if (rc == 0) {
        ret->stx_atime.tv_sec += fixed_offset_s;
        ret->stx_mtime.tv_sec += fixed_offset_s;
        ret->stx_ctime.tv_sec += fixed_offset_s;
        ret->stx_btime.tv_sec += fixed_offset_s;
    }
    return rc;
}

static int set_real_times(int fd, const char *path, const struct timespec *times, int flags)
{
    struct timespec real[2];
    initialize();
    for (size_t i = 0; times != NULL && i < 2; i++) {
        real[i] = times[i]; /* the kernel ignores the seconds of UTIME_NOW and UTIME_OMIT */
        real[i].tv_sec -= fixed_offset_s;
    }
    return (int)real_syscall(SYS_utimensat, fd, path, times == NULL ? NULL : real, flags);
}

int utimensat(int folder, const char *path, const struct timespec times[2], int flags)
{
    return set_real_times(folder, path, times, flags);
}

int futimens(int fd, const struct timespec times[2])
{
    return set_real_times(fd, NULL, times, 0);
}
