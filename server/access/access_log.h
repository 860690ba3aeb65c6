/* This node's access log, and Persons.Looks, which returns a person's entries.
 *
 *   access_control.c allows a read --> access_log_dedup.h: is it new?
 *       --> once a second, on a worker thread --> access_log_store.h
 *
 * Reads do not wait for the log: a crash loses the last second, and entries that cannot be written
 * are reported as lost. Active from feature level 2 on. Loop thread only. */
#ifndef SERVER_ACCESS_ACCESS_LOG_H
#define SERVER_ACCESS_ACCESS_LOG_H

#include "net/grpc.h"
#include "net/pool.h"
#include "server/access/access_log_dedup.h"
#include "server/access/access_log_store.h"

struct node;

struct access_log {
    bool begun;
    struct access_log_dedup trails;
    struct pool *pool;             /* owned, or NULL; has one thread, to keep the order */
    struct access_log_store store; /* used only by that thread */
    uint64_t forget_ns;            /* loop time at which deduplication starts over */
    uint64_t trim_ns;              /* loop time at which expired files are next removed */
    uint64_t written_while_low;    /* bytes, since the disk became low */
    bool failing;                  /* a failure has been reported */
};

/* As access_log_dedup_find, but also returns NULL if the access log is off. */
struct trail *access_log_trail(struct node *n, const struct access_log_dedup_name *name);

/* Starts writing new entries and removing expired files. */
void access_log_tick(struct node *n);

/* Writes the pending entries and frees the log. Call it before the gRPC server is freed. */
void access_log_close(struct node *n);

/* Persons.Looks. */
void access_log_call(struct grpc_call *call, struct bytes message);

#endif
