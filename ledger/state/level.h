/* Levels: what apply decides is a function of the blocks and of the level in force, never of the
 * build. Level 1 is that of the first release, and never changes.
 *
 *   genesis (its level) --> blocks --> a control block raises the level --> blocks, judged by the new one
 *
 * LEVELS lists what this build knows. Code that decides anything asks level_at_least, so that the
 * old behaviour stands beside the new one, in one place for each change. Of a ledger whose level is
 * above LEVEL_KNOWN no further block may be applied by this build (ledger_outdated).
 *
 * Stored under "levels" of FAMILY_META once the level is above 1: u8 version, then for each level
 * that ever came into force after level 1: u32 level, u8 draft, u64 height of the first block that
 * it judges, u64 records before that block. */
#ifndef LEDGER_STATE_LEVEL_H
#define LEDGER_STATE_LEVEL_H

#include "ledger/ledger.h"

/* number, since which release, whether it may still change, what it brings */
#define LEVELS(X)                                                                                  \
    X(1, "0.1.0", false, "the first release")                                                      \
    X(2, "0.2.0", false,                                                                           \
      "signed heads name their ledger; requests name who signs; institutions vote, join and "      \
      "leave, end certificates and exchange their keys, officers and authorities; books can be "   \
      "closed, persons read by their keys, requests can be erased; refused timers are kept; "      \
      "contracts have definitions and parameters")                                                 \
    X(3, "0.3.0", false,                                                                           \
      "read policies and strict reads; higher limits; validated public keys; erasure of several "  \
      "requests by one decision; all IANA time zones")                                             \
    X(4, "0.4.0", false,                                                                           \
      "read policies that remove inferred rights; keys with a purpose and an expiry, which their " \
      "party changes; pruning, and closing a party; units of area, volume, distance, heat and "    \
      "power; tests of emitted events")                                                            \
    X(5, "0.5.0", false,                                                                           \
      "pausing a contract, and cancelling its timers; timers fire within a budget, and yield to "  \
      "other contracts' requests; contracts page through tables with first; secret tables in "     \
      "read policies; proposals that follow each other; votes that name their content")

enum {
#define LEVEL_ENUM(number, release, draft, brings) LEVEL_##number = (number),
    LEVELS(LEVEL_ENUM)
#undef LEVEL_ENUM
        LEVEL_KNOWN = LEVEL_5,
    LEVEL_LIMIT = 1000, /* none above it is ever asked for by mistake */
    LEVELS_EVER_MAX = 16,
};

/* ---- for everybody ---- */

/* The level that judges the next block, from 1 on. */
uint32_t ledger_level(const struct ledger *l);

/* The highest level that this node can apply. */
uint32_t ledger_level_known(const struct ledger *l);

/* The ledger's level is above that: no block may be applied, for it would be judged wrongly. */
bool ledger_outdated(const struct ledger *l);

/* UNSUPPORTED, with what to do, if the ledger is outdated: for whoever computes it again. */
err ledger_level_check(const struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* Whether it was ever at a level that was not finished. */
bool ledger_draft(const struct ledger *l);

/* The records there were when this level, or a later one, came into force; UINT64_MAX: not yet. */
uint64_t ledger_level_size(const struct ledger *l, uint32_t level);

/* What a level is, for people; NULL: this build does not know it. Static. */
struct ledger_level_facts {
    uint32_t level;
    bool draft;          /* not finished: it may still change */
    const char *release; /* that knows it first */
    const char *brings;
};
const struct ledger_level_facts *ledger_level_facts(uint32_t level);

/* ---- for this folder ---- */

struct level_from {
    uint32_t level;
    bool draft;
    uint64_t height; /* of the first block that it judges; genesis: 0 */
    uint64_t size;   /* records before that block */
};

struct levels {
    struct level_from list[LEVELS_EVER_MAX]; /* ascending; none: level 1 since the beginning */
    size_t count;
};

struct ledger;
struct genesis;

/* The level that genesis names; into the batch if it is above 1. */
void level_found(struct ledger *l);

/* Reads the stored levels. CORRUPT, IO. */
err level_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* The last level that came into force up to that height. */
uint32_t level_at(const struct levels *levels, uint64_t height);

/* Whether blocks of that height are judged by this level or a later one. */
bool level_at_least(const struct ledger *l, uint64_t height, uint32_t level);

/* The level by which a contract of a block of that height is compiled. */
uint32_t level_of_language(const struct levels *levels, uint64_t height);

/* What is wrong with raising the ledger to this level in the next block; NULL: nothing. */
const char *level_obstacle(const struct ledger *l, int64_t level);

/* The block being applied, whose only record stands at its position, raises the level. */
void level_raise(struct ledger *l, uint32_t level, bool draft);

#endif
