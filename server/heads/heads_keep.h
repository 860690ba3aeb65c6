/* Keeps the newest cosigned tree head in a file of its own, data/cosigned: u8 version 1 | u32 size,
 * note | u32 CRC-32C. The table of heads is only as new as the last flush of the state. If this is
 * a ledger's last surviving disk, the file shows what a majority had signed, so that it can be
 * exported.
 *
 * It is written once all records are covered, and every HEADS_KEEP_NS while they keep coming. No
 * node needs it to start. Loop thread only, except for the write. */
#ifndef SERVER_HEADS_KEEP_H
#define SERVER_HEADS_KEEP_H

#include "base/buf.h"
#include "net/pool.h"
#include "storage/fileops.h"

struct node;

struct heads_keeping {
    struct pool_job job;
    bool busy;              /* a worker owns the fields below */
    struct buf wire;        /* the file */
    uint64_t size, kept_ns; /* the tree size last written, and when; 0: none yet */
    struct fileops files;
    const char *data;
    err result;
    struct errtext why;
};

void heads_keep_init(struct heads_keeping *k);
void heads_keep_done(struct heads_keeping *k);

/* Once a second. */
void heads_keep_second(struct node *n);

#endif
