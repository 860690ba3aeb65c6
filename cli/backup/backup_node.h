/* What a node that runs has on its disk, held open: its newest agreed checkpoint and the log behind
 * it. The files stay readable after the node has removed them, so a backup copies them as slowly as
 * it likes; nothing of the node is written, locked or renamed.
 *
 *   snapshot -> state, signed, term -> segments -> the same snapshot again? else from the beginning
 *
 * In this order the log always reaches what the node has signed, and holds every group that `term`
 * knows as synced (docs/reference/formats/log.md). */
#ifndef CLI_BACKUP_BACKUP_NODE_H
#define CLI_BACKUP_BACKUP_NODE_H

#include "base/buf.h"
#include "cli/backup/catalog.h"
#include "storage/fileops.h"
#include "storage/tree.h"

/* A large file. */
struct node_file {
    char name[96]; /* in the backup: "state/000012.sst" */
    int fd;
    uint64_t size, filled;       /* zeros from filled on: room that was reserved */
    char mark[BACKUP_MARK_SIZE]; /* as in struct backup_file */
    bool has_sum;                /* sum: its CRC-32C, as the node's manifest has it */
    uint32_t sum;
    bool grows; /* the log's last segment: what is written there has to be found */
};

struct node_files {
    struct node_file *files; /* owned, with their descriptors */
    size_t count, room;
    struct buf checkpoint;     /* its manifest; empty: there is none yet */
    struct buf signatures;     /* of that snapshot; may be empty */
    uint64_t height;           /* of the checkpoint; 0: none */
    uint64_t position;         /* records in the checkpoint */
    struct buf term, snapshot; /* small files of the log; snapshot may be empty */
    struct buf attestations;   /* may be empty */
    struct buf marked;         /* data/signed; may be empty */
    uint64_t marked_size;      /* of the head in it: so many records are surely in the log */
};

/* Opens all that a data directory has at one moment. The caller calls node_files_close, also after
 * a failure. NOT_FOUND: no data directory; AGAIN: it changed faster than it could be opened;
 * DENIED: may not be read by this user; LIMIT: more files than may be open; CORRUPT, IO. */
err node_files_open(const char *data, struct node_files *ret, struct errtext *reterr) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void node_files_close(struct node_files *n);

/* The files of the access log in a data directory or backup, if any, into an all-zero struct that
 * the caller frees with tree_names_done. Fails with LIMIT or IO. */
err node_access_log_list(const char *data, struct tree_names *ret,
                         struct errtext *reterr) ERR_MUST_USE;

/* Reads a growing segment up to the last group that is whole; ret allows LOG_SEGMENT_BYTES_MAX. A
 * group that is being written is left out: it was acknowledged to nobody. Fails with CORRUPT or
 * IO. */
err node_segment_read(const struct node_file *f, struct buf *ret,
                      struct errtext *reterr) ERR_MUST_USE;

#endif
