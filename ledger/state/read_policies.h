/* Read policies (level 3): one text per contract version, stored as voted. Apply looks for the
 * names of secret tables (names.h). From level 6 it also compiles a policy, to refuse one that
 * leaks, or that a new version cannot keep (ledger/governance/govern_contracts.c).
 *
 * Stored in FAMILY_META under "policy/", contract, 00, u64 contract version: u8 version, u64
 * revision, u64 height, sized text. Only revisions are kept in memory. Use this module only on the
 * event loop. */
#ifndef LEDGER_STATE_READ_POLICIES_H
#define LEDGER_STATE_READ_POLICIES_H

#include "base/map.h"
#include "ledger/ledger.h"

/* A policy shares an event's arguments with its contract. */
enum { READ_POLICY_BYTES_MAX = 64 << 10 };

struct ledger_read_policy {
    uint64_t revision; /* counts from 1 within a contract version; 0: there never was a policy */
    uint64_t height;   /* of the block that set it; 0: genesis */
    struct bytes text; /* empty: none, or removed */
};

/* The revision as of the last finished block, without disk access. Version 0 means the latest. */
uint64_t ledger_read_policy_revision(const struct ledger *l, struct bytes contract,
                                     uint64_t version);

/* Reads that policy, with its text in the arena. The result is all zeros if there is none. Fails
 * with LIMIT, CORRUPT or IO. */
err ledger_read_policy(const struct ledger *l, struct bytes contract, uint64_t version,
                       struct arena *a, struct ledger_read_policy *ret,
                       struct errtext *reterr) ERR_MUST_USE;

/* ---- internal to ledger/ ---- */

struct read_policies {
    struct map revisions; /* by stored key */
};

void read_policies_init(struct read_policies *p, const uint64_t map_seed[2]);
void read_policies_done(struct read_policies *p);

/* Loads the revisions of the stored policies. Fails with CORRUPT or IO. */
err read_policies_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* Whether the block being applied has set the version's policy, which cannot be read yet. */
bool read_policy_is_unfinished(const struct ledger *l, const struct ledger_contract *contract);

/* Adds the policy to the batch of the block being applied, and returns its revision. */
uint64_t read_policy_put(struct ledger *l, const struct ledger_contract *contract,
                         struct bytes text);

#endif
