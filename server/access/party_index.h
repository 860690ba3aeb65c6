/* This node's index from party names and identifiers to the records that contain them, for watches.
 * Lists use the row index (ledger/state/row_index.h).
 *
 * It is derived from the records after they are applied, in a database of its own (data/index), so
 * it is in no digest, snapshot or backup. It knows no policy and holds only what survives an
 * erasure: effects, and on whose behalf a request was sent. The first read that needs it opens it;
 * if it is missing, damaged or of another history, it is rebuilt. Watches scan meanwhile. After a
 * pruning it begins with the records from the cut.
 *
 *   "at"                                    u8 format, u32 epoch, u64 records, 32 last digest
 *   'p' u64 term, u64 last position         u64 positions of one batch, ascending
 *
 * Loop thread only. */
#ifndef SERVER_ACCESS_PARTY_INDEX_H
#define SERVER_ACCESS_PARTY_INDEX_H

#include "base/arena.h"
#include "ledger/query/row_lookup.h"
#include "net/loop.h"
#include "storage/kv.h"

struct node;

struct party_index {
    struct kv *kv;     /* owned; NULL: closed */
    uint64_t size;     /* records covered */
    uint64_t retry_ns; /* loop time before which it stays closed */
    uint64_t examined; /* rows and records that reads have examined, with or without the index */
    bool wanted;       /* a read has asked for it */
    struct loop_task task; /* builds the index (server/service/indexed.h) */
    uint32_t step_records; /* how many records fill a step, estimated from the last step */
    uint64_t in_use_until_ns;
    uint64_t removed_for; /* the height of the last sweep after which it was deleted */
    uint64_t owed;        /* records to add before the next block */
    /* A cache of the last request, because one with thousands of events spans many steps and its
     * block is large. */
    uint8_t request_hash[32];
    uint64_t signer_term;
};

void party_index_close(struct node *n);

/* After a pruning, deletes the index, which holds pruned names; the next read rebuilds it. Call it
 * before purge_second, which reports when the disk is free of those names. */
void party_index_second(struct node *n);

/* Whether the disk has room for a step of this index, or of the row index. */
bool party_index_has_space(const struct node *n);

/* Adds the next few records. Returns false if there are none, or if the index cannot be written
 * now, as on a nearly full disk. */
bool party_index_step(struct node *n);

/* In the background alone the index would fall behind sustained writes, and every read would scan.
 * So while reads use it, each applied block is followed by up to twice its number of records. Call
 * party_index_keep_pace before the next block, until it returns false. */
void party_index_applied(struct node *n, uint64_t records);
bool party_index_keep_pace(struct node *n);

/* Adds a few records, and returns whether the index covers all. Only then may it be searched. */
bool party_index_ready(struct node *n);

/* ---- terms ---- */

/* The term of a value has an empty scope. The scope of an event, table, account family or emitted
 * event is its contract's name; with an empty text, the term stands for the whole contract. */
uint64_t party_index_term(struct bytes scope, struct bytes text);

/* Stands for the governance actions that everybody reads, in the scope of their contract. */
#define PARTY_INDEX_PUBLIC "*"

/* Whether the index holds such a value: amounts, dates and times are left out. */
bool party_index_holds(struct bytes value);

/* Finds the first positions with that term from `from` on. Returns false if the index has failed or
 * the arena is full. */
bool party_index_records(struct node *n, uint64_t term, uint64_t from,
                         struct index_matches *matches);

#endif
