#include "storage/spill.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/queue.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/require.h"

enum { RETRY_TOUCHES = 1 << 20 }; /* after a failed write */

struct spill_region {
    TAILQ_ENTRY(spill_region) link; /* if resident */
    struct spill *owner;
    struct bytes pages;
    bool resident, in_file;
    off_t offset;
};

struct spill {
    const char *dir;
    size_t budget, resident_bytes, region_count;
    TAILQ_HEAD(, spill_region) resident; /* least recently used first */
    int fd;                              /* -1: not made yet */
    off_t file_size;
    int unreported_errno;
    size_t pause; /* touches until the next attempt */
};

struct spill *spill_new(const char *dir, size_t budget)
{
    struct spill *s = mem_new(1, sizeof *s);
    *s = (struct spill){.dir = dir, .budget = dir == NULL ? SIZE_MAX : budget, .fd = -1};
    TAILQ_INIT(&s->resident);
    return s;
}

void spill_free(struct spill *s)
{
    if (s == NULL) {
        return;
    }
    require(s->region_count == 0);
    if (s->fd >= 0) {
        (void)close(s->fd);
    }
    free(s);
}

static void leave_memory(struct spill_region *r)
{
    if (r->resident) {
        TAILQ_REMOVE(&r->owner->resident, r, link);
        r->owner->resident_bytes -= r->pages.size;
        r->resident = false;
    }
}

/* False: errno says why. */
static bool append(struct spill *s, struct bytes pages)
{
    if (s->fd < 0) {
        s->fd = open(s->dir, O_TMPFILE | O_RDWR | O_CLOEXEC | O_EXCL, 0600);
    }
    for (size_t done = 0; s->fd >= 0 && done < pages.size;) {
        const ssize_t written =
            pwrite(s->fd, pages.data + done, pages.size - done, s->file_size + (off_t)done);
        if (written < 0 && errno != EINTR) {
            return false;
        }
        done += written < 0 ? 0 : (size_t)written;
    }
    return s->fd >= 0;
}

static void evict(struct spill *s, struct spill_region *r)
{
    void *start = (void *)(uintptr_t)r->pages.data;
    if (r->in_file) {
        (void)madvise(start, r->pages.size, MADV_DONTNEED);
    } else if (!append(s, r->pages)) {
        s->unreported_errno = errno;
        s->pause = RETRY_TOUCHES;
        return;
    } else if (mmap(start, r->pages.size, PROT_READ, MAP_PRIVATE | MAP_FIXED, s->fd,
                    s->file_size) != start) {
        die("cannot map %zu bytes: %s", r->pages.size, strerror(errno)); /* they may be gone */
    } else {
        r->in_file = true;
        r->offset = s->file_size;
        s->file_size += (off_t)r->pages.size;
    }
    leave_memory(r);
}

void spill_touch(struct spill_region *r)
{
    if (r == NULL || r->pages.size == 0) {
        return;
    }
    struct spill *s = r->owner;
    if (r->resident && s->resident_bytes <= s->budget / 2) {
        return; /* the order matters only near the budget, and this runs for every event */
    }
    leave_memory(r);
    TAILQ_INSERT_TAIL(&s->resident, r, link);
    s->resident_bytes += r->pages.size;
    r->resident = true;
    s->pause -= s->pause > 0;
    while (s->resident_bytes > s->budget && s->pause == 0 && TAILQ_FIRST(&s->resident) != r) {
        evict(s, TAILQ_FIRST(&s->resident));
    }
}

struct spill_region *spill_add(struct spill *s, struct bytes pages)
{
    struct spill_region *r = mem_new(1, sizeof *r);
    r->owner = s;
    r->pages = pages;
    s->region_count++;
    spill_touch(r);
    return r;
}

void spill_remove(struct spill_region *r)
{
    if (r == NULL) {
        return;
    }
    leave_memory(r);
    if (r->in_file) {
        (void)fallocate(r->owner->fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, r->offset,
                        (off_t)r->pages.size);
    }
    r->owner->region_count--;
    free(r);
}

err spill_check(struct spill *s, struct errtext *reterr)
{
    const int code = s->unreported_errno;
    s->unreported_errno = 0;
    return code == 0 ? err_ok()
                     : err_fail(reterr, ERR_IO, "cannot write a temporary file in %s: %s", s->dir,
                                strerror(code));
}

size_t spill_resident_bytes(const struct spill *s)
{
    return s->resident_bytes;
}
