/* Deduplicates access log entries. A *trail* covers one reader, kind and contract within the hour,
 * and logs each party once. Past ACCESS_LOG_TRAIL_PARTIES_MAX parties it ends with one entry for all
 * parties, which bounds the cost of a billing run. Eviction can duplicate an entry but never omits
 * one. Single-threaded. */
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

/* Who was shown what; names have at most NAME_BYTES_MAX. */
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
    struct buf names; /* of these */
    size_t known;     /* these and the trails */
    struct buf notes; /* new ones (access_log_store.h); the owner takes them away */
    bool lost;        /* one found no room there */
};

void access_log_dedup_init(struct access_log_dedup *t, struct clock clock,
                           const uint64_t map_seed[2]);

/* Frees; accepts an all-zero struct. */
void access_log_dedup_done(struct access_log_dedup *t);

/* Every look is new again. */
void access_log_dedup_forget(struct access_log_dedup *t);

/* The trail, valid until the next trails_ function; NULL: it is about everybody already. */
struct trail *access_log_dedup_find(struct access_log_dedup *t,
                                    const struct access_log_dedup_name *name);

/* Notes a party unless the trail has it; an empty name is everybody. */
void access_log_dedup_note(struct trail *trail, struct bytes party);

/* Whether this account came by before, so that its parties need not be looked for. After
 * false the caller notes them. */
bool access_log_dedup_repeats(struct trail *trail, struct bytes item);

#endif
