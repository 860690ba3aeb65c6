/* The registry of measures: what a contract may count in, and how finely. Genesis has its first
 * lines; from level 2 on the institutions add others (`measure_add`), which count from the next
 * block on. None ever changes or goes, because balances rest on them.
 *
 *   block 7   measure_add CHF      contracts of blocks up to 7 know the measures of genesis,
 *   block 9   measure_add GBP      those of blocks 8 and 9 also CHF, later ones all
 *
 * So a contract is compiled with the same measures whenever a node starts: a record called CHF in
 * an older text stays a record.
 *
 * Stored in FAMILY_META under "measure/", u32 number from 1 on as they came: u8 version, u64
 * height, sized line. Loop only. */
#ifndef LEDGER_STATE_MEASURES_H
#define LEDGER_STATE_MEASURES_H

#include "ledger/ledger.h"
#include "proto/genesis.h"
#include "rules/rules.h"

/* ---- for everybody ---- */

struct ledger_measure {
    struct bytes line; /* "measure EUR to 0.01" */
    uint64_t height;   /* of the block that added it; genesis: 0 */
};

/* All of them: those of genesis, then the others as they came. The array is in the arena, the lines
 * live with the ledger. */
const struct ledger_measure *ledger_measures(const struct ledger *l, struct arena *a,
                                             size_t *ret_count);

/* Those that a contract deployed by a block of that height knows, as a text that
 * rules_registry_parse takes, in the arena. */
struct bytes ledger_measures_text(const struct ledger *l, uint64_t height, struct arena *a);

/* ---- for this folder ---- */

struct measures {
    const struct genesis *genesis;   /* not owned */
    struct rules_registry *founding; /* owned, as all that is below */
    struct measure_added {
        struct bytes line;
        uint64_t height;
        struct rules_registry *registry; /* with it and all before it */
    } *added;
    size_t count;
};

/* Those of genesis, which must outlive them. INVALID. */
err measures_found(struct measures *m, const struct genesis *genesis,
                   struct errtext *reterr) ERR_MUST_USE;

/* Frees; accepts an all-zero struct. */
void measures_done(struct measures *m);

/* Reads the stored ones. CORRUPT, IO. */
err measures_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* What a contract deployed by a block of that height knows; lives until measures_done. */
const struct rules_registry *measures_registry(const struct measures *m, uint64_t height);

/* The registry with one more line; the caller's. INVALID: the line; EXISTS: it, or one that is too
 * much like it, is there; LIMIT. */
err measures_try(const struct measures *m, struct bytes line, uint32_t level,
                 struct rules_registry **ret, struct errtext *reterr) ERR_MUST_USE;

/* Adds a line that was tried, and takes the registry over. Into the batch. */
void measure_put(struct ledger *l, struct bytes line, struct rules_registry *registry);

#endif
