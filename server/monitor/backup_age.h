/* Monitors the age of the latest verified backup in the `backups:` directory. A network mount can
 * hang, so it is read by at most one thread of the resolver pool. Nodes report their backups to
 * each other, so that any status shows them all. Loop thread only. */
#ifndef SERVER_MONITOR_BACKUP_AGE_H
#define SERVER_MONITOR_BACKUP_AGE_H

#include "net/pool.h"
#include "server/frames.h"
#include "storage/verified_backup.h"

struct node;
struct status_reply;

struct peer_backup {
    uint64_t id;          /* 0: the slot is free */
    uint64_t received_ns; /* loop time */
    struct frame_backup told;
};

struct backups {
    struct pool_job job;
    char *folder; /* owned; NULL: none is configured */
    uint8_t ledger_id[32];
    bool reading;      /* a worker runs the job */
    bool read;         /* the job has finished at least once */
    uint32_t epoch;    /* the ledger's: a backup from before its recovery does not count */
    uint64_t asked_ns; /* loop time */
    struct verified_backup latest; /* the worker's while it runs the job */
    struct verified_backup proved;
    struct peer_backup peers[NODES_MAX];
};

void backups_init(struct node *n);
void backups_done(struct node *n);
void backups_second(struct node *n);

/* Takes a BACKUP frame. */
void backups_heard(struct node *n, uint64_t from, struct bytes frame);

/* Adds this node's backup to a reply, and each node's to its row. */
void backups_report(struct node *n, struct status_reply *r);

#endif
