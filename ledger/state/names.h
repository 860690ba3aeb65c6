/* Whose a name is before it has a key. A person stands in the ledger once a member or a payment of
 * hers was entered. From then on only the institution that brought her in registers her key:
 *
 *   event that the contract lets a named party sign --> accepted, writes a name that is new
 *     --> the name belongs to that party's institution
 *
 * From level 3 on, so does an `anyone` event whose signer is a party of the contract's header.
 * From level 5 on, a row of a table that the read policy makes secret reserves no name.
 *
 * Names that others write (a household pays somebody) belong to nobody; whoever registers one first
 * has it, as at level 1. A majority of institutions can give a name to another one (`name_assign`):
 * then the keys that it had count no more. From level 2 on.
 *
 * Stored in FAMILY_META under "name/", name: u8 version, u64 height, sized institution. A
 * pruning moves older entries to "owner/", SHA-256 of the name. Loop only. */
#ifndef LEDGER_STATE_NAMES_H
#define LEDGER_STATE_NAMES_H

#include "base/map.h"
#include "ledger/ledger.h"
#include "rules/rules.h"

#define NAME_PREFIX "name/" /* of FAMILY_META */

struct names {
    struct map known; /* name to its institution, or to "" if it has none; owned, some of them */
};

void names_init(struct names *n, const uint64_t map_seed[2]);

/* Frees; accepts an all-zero struct. */
void names_done(struct names *n);

/* The institution that a name belongs to, the block so far included; "": none. Lives until the
 * block is finished. */
const char *names_owner(struct ledger *l, struct bytes name);

/* For queries: whether a stored block has given the name to an institution. */
err names_reserved(const struct ledger *l, struct bytes name, bool *ret,
                   struct errtext *reterr) ERR_MUST_USE;

/* Into the batch. */
void name_put(struct ledger *l, struct bytes name, const char *institution);

/* Into the batch. names_forget must follow the commit. */
void name_delete(struct ledger *l, struct bytes name);

/* For the sweep: stores an entry of the pruned history under the name's hash. Its owner stays. */
void name_conceal(struct ledger *l, struct bytes key, struct bytes value);

/* Empties the cache. All changes must be committed. */
void names_forget(struct names *n);

/* The names that an accepted event wrote belong to that institution, if they are new. After its
 * record was written. */
void names_take(struct ledger *l, const struct rules_program *program, const struct rules_out *out,
                const char *institution);

/* The block is finished: keeps memory small. */
void names_shed(struct names *n);

#endif
