/* Preloaded: while the file $HUNG_PATHS has a line that begins a file's path, syncs of that file do
 * not return. With $LOST_WRITE, sync_file_range reports an error once, and takes it from later
 * syncs, as in Linux. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static bool is_listed(const char *path)
{
    const char *name = getenv("HUNG_PATHS");
    FILE *list = name == NULL ? NULL : fopen(name, "re");
    char line[PATH_MAX];
    bool listed = false;
    if (list == NULL) {
        return false;
    }
    while (!listed && fgets(line, sizeof line, list) != NULL) {
        listed = strncmp(path, line, strcspn(line, "\n")) == 0;
    }
    (void)fclose(list);
    return listed;
}

static void wait_for_disk(int fd)
{
    const struct timespec pause = {.tv_nsec = 50000000};
    char name[64];
    char target[PATH_MAX] = "";
    (void)snprintf(name, sizeof name, "/proc/self/fd/%d", fd);
    if (readlink(name, target, sizeof target - 1) > 0) {
        while (is_listed(target)) {
            (void)nanosleep(&pause, NULL);
        }
    }
}

int fsync(int fd)
{
    wait_for_disk(fd);
    return (int)syscall(SYS_fsync, fd);
}

int fdatasync(int fildes)
{
    wait_for_disk(fildes);
    return (int)syscall(SYS_fdatasync, fildes);
}

int sync_file_range(int fd, off64_t offset, off64_t count, unsigned int flags)
{
    static bool reported;
    if (getenv("LOST_WRITE") != NULL && !reported) {
        reported = true;
        errno = EIO;
        return -1;
    }
    return (int)syscall(SYS_sync_file_range, fd, offset, count, flags);
}
