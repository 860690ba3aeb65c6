/* Ownership of party names that have no key yet. A person's name appears in the ledger as soon as
 * an event, such as an admission or a payment, writes it. From then on, only the institution that
 * introduced the name may register a key for it:
 *
 *   event that the contract lets a named party sign --> accepted, writes a name that is new
 *     --> the name belongs to that party's institution
 *
 * From level 3 on, so does an `anyone` event whose signer is a party of the contract's header.
 * From level 5 on, a row of a table that the read policy makes secret reserves no name.
 *
 * Names that others write (a household pays somebody) belong to nobody; whoever registers one first
 * has it, as at level 1. A majority of institutions can give a name to another one (`name_assign`):
 * the name's existing keys then become invalid. All of this applies from level 2.
 *
 * Stored in FAMILY_META under "name/", name: u8 version, u64 height, sized institution. A
 * pruning moves older entries to "owner/", SHA-256 of the name. Use this module only on the event
 * loop. */
#ifndef LEDGER_STATE_NAMES_H
#define LEDGER_STATE_NAMES_H

#include "base/map.h"
#include "ledger/ledger.h"
#include "rules/rules.h"

#define NAME_PREFIX "name/" /* of FAMILY_META */

struct names {
    struct map known; /* an owned cache from name to institution, or to "" */
};

void names_init(struct names *n, const uint64_t map_seed[2]);

/* Frees; accepts an all-zero struct. */
void names_done(struct names *n);

/* Returns the institution that owns a name, including the changes of the block being applied, or ""
 * if none does. The string is valid until the block is finished. */
const char *names_owner(struct ledger *l, struct bytes name);

/* For queries: whether a stored block has given the name to an institution. */
err names_reserved(const struct ledger *l, struct bytes name, bool *ret,
                   struct errtext *reterr) ERR_MUST_USE;

/* Assigns a name to an institution. The change goes into the block's batch. */
void name_put(struct ledger *l, struct bytes name, const char *institution);

/* Deletes a name's entry in the block's batch. Call names_forget after the commit. */
void name_delete(struct ledger *l, struct bytes name);

/* For the sweep: stores an entry of the pruned history under the name's hash. Its owner stays. */
void name_conceal(struct ledger *l, struct bytes key, struct bytes value);

/* Empties the cache. All changes must be committed. */
void names_forget(struct names *n);

/* Reserves for the institution the new names that an accepted event wrote. Call it after the
 * event's record is written. */
void names_reserve_written(struct ledger *l, const struct rules_program *program,
                           const struct rules_out *out, const char *institution);

/* Empties the cache if it has grown too large. Call it when a block is finished. */
void names_trim(struct names *n);

#endif
