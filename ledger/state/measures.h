/* The registry of measures: the units that contracts may use, and their smallest steps. The genesis
 * has the first ones. From feature level 2 the institutions can add others (`measure_add`),
 * effective from the next block. A measure is never changed or removed, because balances depend on
 * it.
 *
 *   block 7   measure_add CHF      contracts of blocks up to 7 know the measures of genesis,
 *   block 9   measure_add GBP      those of blocks 8 and 9 also CHF, later ones all
 *
 * So a contract is compiled with the same measures whenever a node starts: a record called CHF in
 * an older text stays a record.
 *
 * Stored in FAMILY_META under "measure/", u32 number from 1 on as they came: u8 version, u64
 * height, sized line. Use this module only on the event loop. */
#ifndef LEDGER_STATE_MEASURES_H
#define LEDGER_STATE_MEASURES_H

#include "ledger/ledger.h"
#include "proto/genesis.h"
#include "rules/rules.h"

/* ---- public interface ---- */

struct ledger_measure {
    struct bytes line; /* "measure EUR to 0.01" */
    uint64_t height;   /* of the block that added it; genesis: 0 */
};

/* Returns all measures, those of the genesis first and the others in the order in which they were
 * added. The array is in the arena; the lines live as long as the ledger. */
const struct ledger_measure *ledger_measures(const struct ledger *l, struct arena *a,
                                             size_t *ret_count);

/* Returns the measures available to a contract that is deployed at that height, as input for
 * rules_registry_parse. The text is in the arena. */
struct bytes ledger_measures_text(const struct ledger *l, uint64_t height, struct arena *a);

/* ---- internal to ledger/ ---- */

struct measures {
    const struct genesis *genesis;   /* not owned */
    struct rules_registry *founding; /* owned, as are the fields below */
    struct measure_added {
        struct bytes line;
        uint64_t height;
        struct rules_registry *registry; /* with this measure and all earlier ones */
    } *added;
    size_t count;
};

/* Initializes the registry from the genesis, which must outlive it. Fails with INVALID. */
err measures_from_genesis(struct measures *m, const struct genesis *genesis,
                          struct errtext *reterr) ERR_MUST_USE;

/* Frees; accepts an all-zero struct. */
void measures_done(struct measures *m);

/* Loads the stored measures. Fails with CORRUPT or IO. */
err measures_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* Returns the registry for a contract that is deployed at that height. It lives until
 * measures_done. */
const struct rules_registry *measures_registry(const struct measures *m, uint64_t height);

/* Returns a new registry with one more line, which the caller owns. Fails with INVALID if the line
 * is malformed, with EXISTS if the same or too similar a measure exists, or with LIMIT. */
err measures_try(const struct measures *m, struct bytes line, uint32_t level,
                 struct rules_registry **ret, struct errtext *reterr) ERR_MUST_USE;

/* Adds a line that measures_try has accepted, and takes ownership of the registry. The change goes
 * into the block's batch. */
void measure_put(struct ledger *l, struct bytes line, struct rules_registry *registry);

#endif
