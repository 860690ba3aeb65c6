#include "storage/logrepair.h"

#include <string.h>

#include "base/limits.h"
#include "base/require.h"

/* The offset of the last group that was appended while the log ended at or before `covered`; 0 if
 * the segment has none. No earlier group holds a live entry after the snapshot. Checksums are
 * salted, so the search through damaged bytes cannot mistake client data for a header. */
static size_t find_boundary(struct bytes segment, uint32_t seed, uint64_t covered,
                            struct log_group *ret)
{
    size_t found = 0;
    for (size_t at = LOG_SEGMENT_HEAD_BYTES; at < segment.size;) {
        struct log_group g;
        const bool valid = log_group_head_decode(segment, at, seed, &g) && g.size > 0;
        if (valid && g.index_synced <= covered) {
            found = at;
            *ret = g;
        }
        at += valid ? g.size : LOG_GROUP_ALIGN;
    }
    return found;
}

/* Appends a group without its first `skip` records. False: one of the others is damaged. */
static bool put_group_tail(struct log_group g, uint32_t skip, uint32_t seed, struct buf *ret)
{
    require(skip < g.count);
    const size_t at = log_group_begin(ret);
    for (uint32_t i = 0; i < g.count; i++) {
        const uint8_t *start = g.body.data;
        struct log_record record;
        struct log_record_head head;
        bool malformed = false;
        if (!log_record_next(&g.body, &record, &malformed)) {
            return false;
        }
        if (i < skip) {
            continue;
        }
        log_record_head_decode(start, &head);
        if (head.crc != log_record_crc(start, record.data, seed)) {
            return false;
        }
        log_record_put(ret, &record, seed);
    }
    g.index_synced += skip;
    g.count -= skip;
    log_group_end(ret, at, &g, seed);
    return g.body.size == 0;
}

/* NOT_FOUND: the boundary is in an earlier segment. */
static err trim_segment(struct bytes segment, uint64_t covered, struct logrepair *ret,
                        struct errtext *reterr)
{
    const uint32_t seed = log_seed(ret->head.salt);
    uint8_t head[LOG_SEGMENT_HEAD_BYTES];
    struct log_group g = {0};
    const size_t at = find_boundary(segment, seed, covered, &g);
    if (at == 0) {
        return (err){ERR_NOT_FOUND};
    }
    /* Each record raises the last index by at most one, so this many are covered, whatever their
     * own headers say. */
    const uint64_t skip = covered - g.index_synced;
    ret->head.group_first = skip < g.count ? g.number : g.number + 1;
    log_segment_encode(&ret->head, head);
    buf_put(&ret->content, head, sizeof head);
    if (skip > 0 && skip < g.count && !put_group_tail(g, (uint32_t)skip, seed, &ret->content)) {
        return err_fail(reterr, ERR_CORRUPT, "an entry after the snapshot is damaged");
    }
    const size_t rest = skip == 0 ? at : at + g.size;
    buf_put(&ret->content, segment.data + rest, segment.size - rest);
    require(!ret->content.overflow);
    return err_ok();
}

static err plan_segment(const struct logdir *d, uint64_t number, uint64_t covered,
                        struct logrepair *ret, struct errtext *reterr)
{
    struct buf file;
    uint64_t size = 0;
    int fd = -1;
    TRY(logdir_open_segment(d, number, &fd, &ret->head, reterr));
    d->ops.close(d->ops.ctx, fd);
    buf_init(&file, LOG_SEGMENT_BYTES_MAX);
    err e = logdir_read_segment(d, number, &file, &size, reterr);
    e = failed(e) ? e : trim_segment(buf_bytes(&file), covered, ret, reterr);
    buf_done(&file);
    return e;
}

err logrepair_plan(const struct logdir *d, const struct log_snapshot *snapshot,
                   uint64_t segment_last, struct logrepair *ret, struct errtext *reterr)
{
    require(snapshot->index > 0);
    require(ret->content.size == 0);
    for (uint64_t number = segment_last; number >= snapshot->segment_first && number > 0;
         number--) {
        const err e = plan_segment(d, number, snapshot->index, ret, reterr);
        if (!err_is(e, ERR_NOT_FOUND)) {
            return e;
        }
    }
    return err_fail(reterr, ERR_CORRUPT, "no valid group reaches back to the snapshot");
}

err logrepair_commit(const struct logdir *d, const struct log_snapshot *snapshot,
                     const struct logrepair *repair, struct errtext *reterr)
{
    require(snapshot->segment_first == repair->head.number);
    require(snapshot->log_first == snapshot->index + 1);
    const struct logpath path = logdir_segment_path(d, repair->head.number);
    struct buf record;
    buf_init(&record, LOG_SNAPSHOT_HEAD_BYTES + LOG_MANIFEST_BYTES_MAX + 4);
    log_snapshot_encode(&record, snapshot);
    const err e = logdir_replace(d, LOG_NAME_SNAPSHOT, buf_bytes(&record), reterr);
    buf_done(&record);
    TRY(e);
    return logdir_replace(d, strrchr(path.text, '/') + 1, buf_bytes(&repair->content), reterr);
}
