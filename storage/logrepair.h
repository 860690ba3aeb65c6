/* Repairs a log whose damage lies only in entries that its snapshot covers, by compacting it
 * exactly up to the snapshot. Private to the log store.
 *
 *   before   [ 1 2 3 ] [ 4 X 6 | 7 8 ] [ 9 ]      X: damaged; |: the snapshot
 *   after                    [ 7 8 ] [ 9 ]
 *
 * Term, vote and all later entries stay, so the node forgets nothing that it has acknowledged. */
#ifndef STORAGE_LOGREPAIR_H
#define STORAGE_LOGREPAIR_H

#include "storage/logstore_own.h"

/* The segment with which the repaired log starts. */
struct logrepair {
    struct log_segment head;
    struct buf content; /* the whole file; the caller's, with room for LOG_SEGMENT_BYTES_MAX */
};

/* Builds that segment in memory. The caller must validate the log from there on before it commits.
 * Fails with CORRUPT if the first entry after the snapshot cannot be located, or with UNSUPPORTED
 * or IO. */
err logrepair_plan(const struct logdir *d, const struct log_snapshot *snapshot,
                   uint64_t segment_last, struct logrepair *ret,
                   struct errtext *reterr) ERR_MUST_USE;

/* Writes the snapshot record, which must name the new start of the log, and then the segment. After
 * a crash between the two, the log is valid or is repaired again. Fails with FULL or IO. */
err logrepair_commit(const struct logdir *d, const struct log_snapshot *snapshot,
                     const struct logrepair *repair, struct errtext *reterr) ERR_MUST_USE;

#endif
