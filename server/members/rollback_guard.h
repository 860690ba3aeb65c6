/* Detects a data directory that was rolled back or cloned. Like an empty disk (identity.h), a
 * restored copy has lost votes and acknowledged entries, yet it has the disk id that peers know.
 *
 * Each start is therefore counted durably before anything is sent, and each process has a random
 * run id. A node sends its recent run ids first on each link, and permanently stores the latest
 * start of each peer.
 *
 *   the original   1 a   2 b   3 c   4 d         a peer that knows 3 c accepts its successor 4 d,
 *   the copy       1 a   2 b   3 x   4 y         but neither 3 x nor 4 y
 *
 *   data/starts   u8 version 1 | u64 starts | u32 runs | runs x 16 run, newest first
 *                 | u32 count | count x { u64 node, u64 starts, 16 run, 16 run of a copy, or 0 },
 *                 ascending | u32 CRC-32C of the preceding bytes
 *
 * The last detected copy is stored too, so restarting it does not clear it. A peer that has seen
 * neither for RUNS_KEPT starts trusts the one that connects. The file is local to this node, like
 * data/identity. Loop thread only. */
#ifndef SERVER_MEMBERS_ROLLBACK_GUARD_H
#define SERVER_MEMBERS_ROLLBACK_GUARD_H

#include "base/buf.h"
#include "base/err.h"
#include "base/limits.h"

enum {
    RUN_SIZE = 16,
    RUNS_KEPT = 256, /* a service that fails at once is tried that often in a quarter of an hour */
    STARTS_BYTES_MAX = 64 + RUNS_KEPT * RUN_SIZE + NODES_EVER_MAX * (8 + 8 + 2 * RUN_SIZE),
};

struct run {
    uint8_t bytes[RUN_SIZE];
};

/* A start of a data directory, and those before it. */
struct start {
    uint64_t number;            /* from 1 */
    struct run runs[RUNS_KEPT]; /* newest first */
    size_t run_count;           /* at least 1, once it has started */
};

struct start_seen {
    uint64_t node, number;
    struct run run, copy; /* copy: zeros if none was heard */
};

struct starts {
    struct start own;
    struct start_seen seen[NODES_EVER_MAX]; /* of the other nodes, ascending */
    size_t seen_count;
};

/* Decodes strictly. Fails with CORRUPT or UNSUPPORTED. */
err starts_decode(struct bytes wire, struct starts *ret, struct errtext *reterr) ERR_MUST_USE;
void starts_encode(const struct starts *s, struct buf *ret);

enum start_judgement { START_KNOWN, START_NEW, START_OF_COPY };
enum start_judgement starts_classify(const struct starts *s, uint64_t node,
                                     const struct start *heard);

/* Records a classified start, and sets *ret_changed if the file must be saved. Fails with FULL at
 * NODES_EVER_MAX nodes. */
err starts_note(struct starts *s, uint64_t node, const struct start *heard,
                enum start_judgement judgement, bool *ret_changed) ERR_MUST_USE;

/* Counts this start durably. Fails with CORRUPT, UNSUPPORTED, FULL or IO. */
err starts_open(const char *data, const struct run *run, struct starts *ret,
                struct errtext *reterr) ERR_MUST_USE;

/* Writes the file, which takes two syncs. Fails with FULL or IO. */
err starts_save(const char *data, const struct starts *s, struct errtext *reterr) ERR_MUST_USE;

#endif
