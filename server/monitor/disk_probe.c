#include "server/monitor/disk_probe.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/log.h"
#include "base/mem.h"
#include "base/require.h"
#include "net/pool.h"
#include "server/checkpoint/scrub.h"
#include "server/failure.h"
#include "server/parts.h"
#include "storage/logscrub.h"

/* With the 5 s that a sync may take, a hung disk is reported within about 11 s. */
enum { IDLE_SECONDS_PER_WRITE = 5 };

static const char TERM_FILE[] = "log/term";
static const char STATE_FILE[] = "state/IDENTITY"; /* RocksDB does not rewrite it while open */

enum finding {
    FOUND_NOTHING,
    FOUND_HISTORY_LOST,
    FOUND_MARKER_LOST,
    FOUND_OPEN_FILE_LOST,
};

/* The worker owns all of this while a probe is pending. */
struct expectation {
    const char *data;
    struct stat term, segment, state; /* when they were opened */
    uint64_t segment_first, segment_newest;
    bool has_snapshot;
    struct buf signed_head; /* empty: none was signed */
    bool signing;           /* the file may still hold the previous head */
};

struct disk_probe {
    struct pool_job job; /* first, so that the job is the probe */
    struct node *node;
    struct pool *pool;
    struct expectation expected;
    bool write;
    int write_error; /* an errno, or 0 */
    enum finding finding;

    /* Loop thread only. */
    bool reopened;
    uint64_t log_syncs;
    uint32_t idle_seconds;
    bool alarm_raised, closing;
};

struct path {
    char text[PATH_MAX];
};

static struct path path_of(const char *data, const char *name)
{
    struct path path;
    snprintf(path.text, sizeof path.text, "%s/%s", data, name);
    return path;
}

static struct path segment_path(const char *data, uint64_t number)
{
    struct path path;
    require(number > 0);
    snprintf(path.text, sizeof path.text, "%s/log/segment-%016" PRIx64, data, number);
    return path;
}

/* ---- inspection, on either thread ---- */

/* opened NULL: any file of that name will do. */
static err check_file(const char *path, const struct stat *opened, struct errtext *reterr)
{
    struct stat now;
    if (stat(path, &now) != 0) {
        if (errno == ENOENT) {
            return err_fail(reterr, ERR_NOT_FOUND, "%s was deleted, moved or unmounted", path);
        }
        return err_fail(reterr, ERR_IO, "%s became inaccessible (%s)", path, strerror(errno));
    }
    if (opened != NULL && (now.st_dev != opened->st_dev || now.st_ino != opened->st_ino)) {
        return err_fail(reterr, ERR_CORRUPT, "%s was replaced", path);
    }
    if (now.st_size == 0 || (opened != NULL && now.st_size < opened->st_size)) {
        return err_fail(reterr, ERR_CORRUPT, "%s was truncated", path);
    }
    return err_ok();
}

static err check_open_files(const struct expectation *x, struct errtext *reterr)
{
    TRY(check_file(path_of(x->data, TERM_FILE).text, &x->term, reterr));
    TRY(check_file(segment_path(x->data, x->segment_newest).text, &x->segment, reterr));
    TRY(check_file(path_of(x->data, STATE_FILE).text, &x->state, reterr));
    return check_file(path_of(x->data, "state/CURRENT").text, NULL, reterr);
}

static err check_markers(const struct expectation *x, struct errtext *reterr)
{
    TRY(check_file(path_of(x->data, "identity").text, NULL, reterr));
    TRY(check_file(path_of(x->data, "starts").text, NULL, reterr));
    if (x->signed_head.size == 0 || x->signing) {
        return err_ok();
    }
    TRY(check_file(path_of(x->data, "signed").text, NULL, reterr));
    const struct fileops files = fileops_system();
    struct errtext why;
    struct buf stored;
    buf_init(&stored, HEAD_NOTE_BYTES_MAX);
    const err e = heads_mark_read(&files, x->data, &stored, &why);
    const bool same = bytes_equal(buf_bytes(&stored), buf_bytes(&x->signed_head));
    buf_done(&stored);
    /* IO includes a shortage of file descriptors, which must not stop the node. */
    if (same || err_is(e, ERR_IO)) {
        return err_ok();
    }
    return err_fail(reterr, ERR_CORRUPT, "%s/signed was replaced", x->data);
}

static err check_history(const struct expectation *x, struct errtext *reterr)
{
    for (uint64_t number = x->segment_first; number < x->segment_newest; number++) {
        TRY(check_file(segment_path(x->data, number).text, NULL, reterr));
    }
    if (x->has_snapshot) {
        TRY(check_file(path_of(x->data, "log/snapshot").text, NULL, reterr));
    }
    return err_ok();
}

/* Returns the most serious finding. */
static enum finding inspect(const struct expectation *x, struct errtext *ret_why)
{
    require(x->segment_first <= x->segment_newest);
    if (failed(check_open_files(x, ret_why))) {
        return FOUND_OPEN_FILE_LOST;
    }
    if (failed(check_markers(x, ret_why))) {
        return FOUND_MARKER_LOST;
    }
    return failed(check_history(x, ret_why)) ? FOUND_HISTORY_LOST : FOUND_NOTHING;
}

/* ---- worker ---- */

/* Returns an errno, or 0. Syncing an unchanged file need not reach the device. */
static int write_probe_file(const char *data)
{
    const struct fileops files = fileops_system();
    const int fd = files.open(files.ctx, path_of(data, "log/probe").text, O_WRONLY | O_CREAT);
    if (fd < 0) {
        return -fd;
    }
    int rc = files.pwrite(files.ctx, fd, "\n", 1, 0);
    if (rc == 0) {
        rc = files.fdatasync(files.ctx, fd);
    }
    files.close(files.ctx, fd);
    return -rc;
}

static void run_probe(struct pool_job *job)
{
    struct disk_probe *p = (struct disk_probe *)job;
    struct errtext why;
    p->finding = inspect(&p->expected, &why);
    p->write_error = 0;
    if (p->write && p->finding != FOUND_OPEN_FILE_LOST) {
        p->write_error = write_probe_file(p->expected.data);
    }
}

/* ---- loop ---- */

/* Zeros, which match no file, if it is already gone. */
static struct stat identify(const char *path)
{
    struct stat file;
    return stat(path, &file) == 0 ? file : (struct stat){0};
}

static void update_expectation(struct disk_probe *p)
{
    const struct node *n = p->node;
    struct expectation *x = &p->expected;
    const uint64_t previous_segment = x->segment_newest;
    logscrub_range(n->log, &x->segment_first, &x->segment_newest);
    if (p->reopened || x->segment_newest != previous_segment) {
        x->segment = identify(segment_path(x->data, x->segment_newest).text);
    }
    if (p->reopened) {
        x->state = identify(path_of(x->data, STATE_FILE).text);
        p->reopened = false;
    }
    x->has_snapshot = logscrub_has_snapshot(n->log);
    x->signing = n->heads.plan.signing;
    if (n->heads.writing.note.size > 0) { /* otherwise the head read at startup is the last */
        buf_clear(&x->signed_head);
        buf_put_bytes(&x->signed_head, buf_bytes(&n->heads.writing.note));
        require(!x->signed_head.overflow);
    }
}

/* False for an empty mount point or another node's directory, which must stay untouched. */
static bool has_own_identity(const struct node *n)
{
    const uint8_t *own = n->members.disk.disk;
    struct disk_identity found;
    struct errtext why;
    return access(path_of(n->config.data, "identity").text, F_OK) == 0 &&
           !failed(identity_open(n->config.data, n->id, own, &found, &why)) &&
           memcmp(found.disk, own, DISK_ID_SIZE) == 0;
}

/* The next start must know what this node has signed, also if the rest is an older copy. */
static err rewrite_markers(const struct disk_probe *p, struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    const struct expectation *x = &p->expected;
    if (x->signed_head.size > 0 && !x->signing) {
        TRY(heads_mark_write(&files, x->data, buf_bytes(&x->signed_head), reterr));
    }
    if (p->finding == FOUND_OPEN_FILE_LOST) {
        return err_ok();
    }
    /* Peers recognize an older copy by its starts, so a file that exists is kept. */
    if (failed(check_file(path_of(x->data, "starts").text, NULL, reterr))) {
        TRY(starts_save(x->data, &p->node->members.starts, reterr));
    }
    return identity_save(x->data, &p->node->members.disk, reterr);
}

static void stop_node(const struct disk_probe *p, const char *cause)
{
    struct errtext why;
    const char *remedy = "put the original back (never an older copy) and start the node; if it "
                         "refuses to start, replace it (`concordat node replace`)";
    if (p->finding == FOUND_MARKER_LOST || has_own_identity(p->node)) {
        if (failed(rewrite_markers(p, &why))) {
            log_error("cannot rewrite %s", why.text);
        } else if (p->finding == FOUND_MARKER_LOST) {
            remedy = "it has been rewritten: find out what changed it, and start the node";
        }
    }
    node_fail_as_leader(p->node, "%s while this node was running; %s", cause, remedy);
}

/* The scrub raises the same alarm, and clears it itself at the end of a round. */
static void clear_alarm(struct disk_probe *p)
{
    const struct scrub_facts scrub = scrub_facts(p->node);
    if (p->alarm_raised && !scrub.running && scrub.findings == 0) {
        alarm_clear(p->node, ALARM_LOG_DAMAGED, p->node->id);
    }
    p->alarm_raised = false;
}

static void probe_done(struct pool_job *job)
{
    struct disk_probe *p = (struct disk_probe *)job;
    struct node *n = p->node;
    struct errtext why = {""};
    if (p->closing) {
        return;
    }
    /* The node may have compacted, signed or switched its state meanwhile. All of that starts on
     * this thread, so a second inspection here is free of races. */
    if (p->finding != FOUND_NOTHING) {
        update_expectation(p);
        p->finding = inspect(&p->expected, &why);
    }
    switch (p->finding) {
    case FOUND_NOTHING:
        clear_alarm(p);
        break;
    case FOUND_HISTORY_LOST:
        p->alarm_raised = true;
        alarm_raise(n, ALARM_LOG_DAMAGED, n->id, "%s", why.text);
        break;
    case FOUND_MARKER_LOST:
    case FOUND_OPEN_FILE_LOST:
        stop_node(p, why.text);
        break;
    }
    /* A full disk has its own alarms, and a node with one still serves reads. */
    if (p->write_error == EIO || p->write_error == EROFS) {
        node_fail_as_leader(n, "cannot write %s/log/probe: %s; check the disk (dmesg, smartctl)",
                            n->config.data, strerror(p->write_error));
    }
}

void disk_probe_second(struct node *n)
{
    struct disk_probe *p = n->disk_probe;
    struct logstore_stats log;
    if (disk_probe_is_pending(n) || n->failing[0] != '\0' || n->failure[0] != '\0') {
        return;
    }
    logstore_stats(n->log, &log);
    p->idle_seconds = log.syncs_count == p->log_syncs ? p->idle_seconds + 1 : 0;
    p->log_syncs = log.syncs_count;
    p->write = p->idle_seconds == IDLE_SECONDS_PER_WRITE;
    if (p->write) {
        p->idle_seconds = 0;
    }
    update_expectation(p);
    const err submitted = pool_submit(p->pool, &p->job);
    require(!failed(submitted));
}

bool disk_probe_is_pending(const struct node *n)
{
    require(n->disk_probe != NULL);
    return pool_busy(n->disk_probe->pool) > 0;
}

bool disk_probe_misses_history(const struct node *n)
{
    return n->disk_probe != NULL && n->disk_probe->alarm_raised;
}

void disk_probe_reopened(struct node *n)
{
    if (n->disk_probe != NULL) {
        n->disk_probe->reopened = true;
    }
}

err disk_probe_open(struct node *n, struct errtext *reterr)
{
    require(n->disk_probe == NULL);
    const struct fileops files = fileops_system();
    struct disk_probe *p = mem_new(1, sizeof *p);
    n->disk_probe = p;
    p->job = (struct pool_job){.run = run_probe, .done = probe_done};
    p->node = n;
    p->expected.data = n->config.data;
    p->expected.term = identify(path_of(n->config.data, TERM_FILE).text);
    buf_init(&p->expected.signed_head, HEAD_NOTE_BYTES_MAX);
    TRY(heads_mark_read(&files, n->config.data, &p->expected.signed_head, reterr));
    disk_probe_reopened(n);
    update_expectation(p);
    return pool_new(n->loop, 1, 1, &p->pool, reterr);
}

void disk_probe_close(struct node *n)
{
    struct disk_probe *p = n->disk_probe;
    if (p == NULL) {
        return;
    }
    p->closing = true;
    pool_free(p->pool);
    buf_done(&p->expected.signed_head);
    free(p);
    n->disk_probe = NULL;
}
