/* Feature levels. What apply decides is a function of the blocks and of the level in force, never
 * of the build. Level 1 is the behaviour of the first release, and never changes.
 *
 *   genesis (its level) --> blocks --> a control block raises the level --> blocks at the new one
 *
 * LEVELS lists what this build knows. Code whose behaviour depends on the level calls
 * level_at_least, so that the old and the new behaviour are side by side. This build must not apply
 * further blocks to a ledger whose level is above LEVEL_KNOWN (ledger_outdated).
 *
 * Stored under "levels" of FAMILY_META once the level is above 1: u8 version, then for each level
 * that ever came into force after level 1: u32 level, u8 draft, u64 height of the first block at
 * that level, u64 records before that block. */
#ifndef LEDGER_STATE_LEVEL_H
#define LEDGER_STATE_LEVEL_H

#include "ledger/ledger.h"

/* The columns are the number, the first release, whether it is a draft, and the features. */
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
      "read policies; proposals that follow each other; votes that name their content")            \
    X(6, "0.7.0", false,                                                                           \
      "legal holds stop erasures and prunings; a version keeps its predecessor's read policy; "    \
      "revocations end all that a key allowed; a contract that would charge a wrong amount, or "   \
      "a policy that a posting defeats, is rejected; contracts of up to 512 KiB")

enum {
#define LEVEL_ENUM(number, release, draft, brings) LEVEL_##number = (number),
    LEVELS(LEVEL_ENUM)
#undef LEVEL_ENUM
        LEVEL_KNOWN = LEVEL_6,
    LEVEL_LIMIT = 1000, /* guards against a mistyped level */
    LEVELS_EVER_MAX = 16,
};

/* ---- public interface ---- */

/* Returns the feature level of the next block, which is at least 1. */
uint32_t ledger_level(const struct ledger *l);

/* The highest level that this node can apply. */
uint32_t ledger_level_known(const struct ledger *l);

/* Whether the ledger's level is above ledger_level_known. No block may then be applied, since the
 * result would be wrong. */
bool ledger_outdated(const struct ledger *l);

/* Fails with UNSUPPORTED and a remedy if the ledger is outdated. A replay calls it before each
 * block. */
err ledger_level_check(const struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* Whether the ledger has ever run at a draft level. */
bool ledger_draft(const struct ledger *l);

/* Returns the number of records when this level or a later one came into force, or UINT64_MAX if
 * none has yet. */
uint64_t ledger_level_size(const struct ledger *l, uint32_t level);

/* A static, human-readable description of a level. ledger_level_facts returns NULL for a level that
 * this build does not know. */
struct ledger_level_facts {
    uint32_t level;
    bool draft;          /* not finished: it may still change */
    const char *release; /* the first release that supports it */
    const char *brings;
};
const struct ledger_level_facts *ledger_level_facts(uint32_t level);

/* ---- internal to ledger/ ---- */

struct level_from {
    uint32_t level;
    bool draft;
    uint64_t height; /* of the first block at this level; 0 for the genesis */
    uint64_t size;   /* records before that block */
};

struct levels {
    struct level_from list[LEVELS_EVER_MAX]; /* ascending; empty if always at level 1 */
    size_t count;
};

struct ledger;
struct genesis;

/* Sets the level that the genesis names, and adds it to the batch if it is above 1. */
void level_from_genesis(struct ledger *l);

/* Reads the stored levels. Fails with CORRUPT or IO. */
err level_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* The last level that came into force up to that height. */
uint32_t level_at(const struct levels *levels, uint64_t height);

/* Whether the block of that height is applied at this level or a later one. */
bool level_at_least(const struct ledger *l, uint64_t height, uint32_t level);

/* The level by which a contract of a block of that height is compiled. */
uint32_t level_of_language(const struct levels *levels, uint64_t height);

/* Returns why the next block cannot raise the ledger to this level, or NULL if it can. */
const char *level_obstacle(const struct ledger *l, int64_t level);

/* Raises the level from the next block on. The block being applied must be a control block whose
 * only record is not written yet. */
void level_raise(struct ledger *l, uint32_t level, bool draft);

#endif
