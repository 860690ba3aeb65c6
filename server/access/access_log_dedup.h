/* Deduplicates access log entries. A *trail* covers one reader, kind and contract within the hour,
 * and logs each party once. Past ACCESS_LOG_TRAIL_PARTIES_MAX parties it ends with one entry for
 * all parties, which bounds the cost of a billing run. Eviction can duplicate an entry but never
 * omits one. Single-threaded. */
#ifndef SERVER_ACCESS_ACCESS_LOG_DEDUP_H
#define SERVER_ACCESS_ACCESS_LOG_DEDUP_H

#include "base/buf.h"
#include "base/clock.h"
#include "base/limits.h"
#include "base/map.h"

enum access_kind {
    ACCESS_BALANCE,
    ACCESS_STATEMENT,
    ACCESS_ROWS,
    ACCESS_RECORDS,
    ACCESS_EXPLANATION,
    ACCESS_SIMULATION,
    ACCESS_REQUEST,
    ACCESS_BLOCKS,
};

/* Identifies a trail. Each name has at most NAME_BYTES_MAX bytes. */
struct access_log_dedup_name {
    const char *institution; /* "": none */
    const char *role;        /* "client", "officer", "person", "auditor" */
    const char *name;
    enum access_kind kind;
    struct bytes contract;
};

struct trail;

struct access_log_dedup {
    struct clock clock;
    struct map all;     /* to struct trail, owned */
    struct trail *last; /* the one that was found last, or NULL */
    struct access_log_dedup_known
        *slots;       /* owned: parties and accounts of all trails; NULL: no trail yet */
    struct buf names; /* the names that the slots refer to */
    size_t known;     /* the number of names and trails */
    struct buf notes; /* new entries (access_log_store.h), for the owner to take */
    bool lost;        /* an entry did not fit into `notes` */
};

void access_log_dedup_init(struct access_log_dedup *t, struct clock clock,
                           const uint64_t map_seed[2]);

/* Frees; accepts an all-zero struct. */
void access_log_dedup_done(struct access_log_dedup *t);

/* Forgets all trails, so that every read is logged again. */
void access_log_dedup_forget(struct access_log_dedup *t);

/* Finds or creates a trail, which is valid until the next call that takes `t`. Returns NULL if the
 * trail already has its entry for all parties. */
struct trail *access_log_dedup_find(struct access_log_dedup *t,
                                    const struct access_log_dedup_name *name);

/* Logs a party unless the trail has it already. An empty name stands for all parties. */
void access_log_dedup_note(struct trail *trail, struct bytes party);

/* Whether the trail has seen this account before. If not, the caller must log its parties. */
bool access_log_dedup_repeats(struct trail *trail, struct bytes item);

#endif
