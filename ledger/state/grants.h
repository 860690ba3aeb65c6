/* Read grants. The institutions can let a party read more than a contract's text allows, until a
 * given day: for example a table for a reviewing office, or whole blocks for an auditor. Grants
 * affect only reads (server/access/access_control.h), never the outcome of an event.
 *
 * Stored in FAMILY_META under "grant/", party, 00, contract, 00, place: u8 version, u64 height, u32
 * last day. From level 3 on each also has an index entry, with the latest day first: "granted/",
 * institution, 00, contract, 00, place, 00, u32 inverted last day, party. Use this module only on
 * the event loop. */
#ifndef LEDGER_STATE_GRANTS_H
#define LEDGER_STATE_GRANTS_H

#include "ledger/ledger.h"
#include "ledger/tables/rows.h"

enum {
    GRANTS_MAX = 1024,    /* below level 3; then there is no limit */
    GRANT_DAYS_MAX = 366, /* from today; a longer grant must be renewed */
};
#define GRANT_WHOLE "*"       /* a place: the whole contract */
#define GRANT_BLOCKS "blocks" /* likewise, of the contract `ledger` */

/* ---- public interface ---- */

struct ledger_grant_query {
    struct bytes holder;
    bool institution;             /* the holder is an institution, with all its parties */
    struct bytes contract, place; /* a grant of GRANT_WHOLE counts for every place */
};

/* Whether a matching grant is in force at that time, as of the last finished block. The answer is
 * cached. */
bool ledger_granted(const struct ledger *l, const struct ledger_grant_query *query,
                    uint64_t now_ns);

/* The same for any grant of a party. */
bool ledger_party_has_grant(const struct ledger *l, struct bytes party, uint64_t now_ns);

/* ---- internal to ledger/ ---- */

#define GRANT_PREFIX "grant/"

struct ledger_grant {
    struct bytes party, contract, place; /* a table or family, or one of the above */
    int32_t until;                       /* the last day on which it is in force */
    uint64_t height;
};

struct grants {
    struct rows rows;    /* of FAMILY_META: the changes of the block */
    struct map *answers; /* owned cache: query to the last day, an owned int32_t */
    size_t count;        /* from level 3 on it only shows whether there may be any */
    bool changed;
};

void grants_init(struct grants *g, struct kv *kv, const uint64_t map_seed[2]);
void grants_done(struct grants *g);

/* Counts the stored grants, up to GRANTS_MAX. Fails with CORRUPT or IO. */
err grants_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* Indexes the grants of earlier levels, in the first block of level 3. */
void grants_index(struct ledger *l);

/* To be called before a party moves to another institution. */
void grants_move(struct ledger *l, struct bytes party, const char *institution);

/* Whether a grant with the same party, contract and place is in force today, including the changes
 * of the block being applied. */
bool grant_in_force(struct ledger *l, const struct ledger_grant *like, int32_t today);

/* Stores a grant, replacing one with the same party, contract and place. A last day before `today`
 * revokes it. Expired grants are removed; from level 3, only those of the same party. Returns false
 * if the limit GRANTS_MAX applies and is reached. */
bool grant_put(struct ledger *l, const struct ledger_grant *grant, int32_t today);

/* Removes the grant with that stored key, if it is still there and ended before that day. */
void grant_remove_ended(struct ledger *l, struct bytes key, int32_t day);

/* Removes all grants of a party. */
void grants_remove_all(struct ledger *l, struct bytes party);

/* Adds the changes to the batch that is about to be committed. */
void grants_write(struct grants *g, struct kv_batch *batch);

#endif
