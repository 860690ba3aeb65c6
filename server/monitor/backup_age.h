/* Monitors the age of the latest verified backup in the `backups:` directory. A network mount can
 * hang, so it is read by at most one thread of the resolver pool. Loop thread only. */
#ifndef SERVER_MONITOR_BACKUP_AGE_H
#define SERVER_MONITOR_BACKUP_AGE_H

#include "net/pool.h"
#include "storage/proved.h"

struct node;

struct backups {
    struct pool_job job;
    char *path;           /* owned; NULL: none is configured */
    bool reading;         /* the job is out */
    bool read;            /* it came back once */
    uint32_t epoch;       /* the ledger's: a backup from before its recovery does not count */
    uint64_t asked_ns;    /* loop time */
    struct proved latest; /* the job's while it is out */
    struct proved proved;
};

void backups_init(struct node *n);
void backups_done(struct node *n);
void backups_second(struct node *n);

#endif
