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
    struct pool *pool;             /* owned; one thread, so jobs keep their order; NULL: none yet */
    struct access_log_store store; /* that thread's */
    uint64_t forget_ns;            /* loop time at which the trails' hour is over */
    uint64_t trim_ns;              /* ... and at which old files are looked for */
    uint64_t written_while_low;    /* bytes, since the disk became low */
    bool failing;                  /* the log has said so */
};

/* As access_log_dedup_find; NULL also when this node makes no notes. */
struct trail *access_log_trail(struct node *n, const struct access_log_dedup_name *name);

/* Has new notes written, and old ones removed. */
void access_log_tick(struct node *n);

/* Writes what waits, and frees. Before the gRPC server is freed. */
void access_log_close(struct node *n);

/* Persons.Looks. */
void access_log_call(struct grpc_call *call, struct bytes message);

#endif
