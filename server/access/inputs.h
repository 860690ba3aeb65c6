/* Checks the rows and balances that a decision has read, for callers who may not read all of it.
 * Loop thread only. */
#ifndef SERVER_ACCESS_INPUTS_H
#define SERVER_ACCESS_INPUTS_H

#include "rules/explain/explain.h"
#include "server/access/access_control.h"

/* Whether the decision concerns the caller, who did not sign it: the contract has a read policy,
 * and the caller sees one of the effects. */
bool inputs_concern(const struct principal *who, const struct ledger_explanation *x,
                    struct arena *a);

/* Reduces `trace` and `missing` to what follows from data that the caller may read, in the arena,
 * and logs those data. `signer` says whether the caller signed the request. */
void inputs_filter_decision(const struct principal *who, const struct ledger_explanation *x,
                            bool signer, struct arena *a, struct rules_decision *decision);

/* What one event of a dry run has read. */
struct inputs_probe {
    bool secret; /* a secret table of which the caller does not read every row */
    /* These two only under strict reads. */
    bool sensitive; /* other hidden data of a contract with sensitive data */
    bool related;   /* data that the caller may read and the public may not */
};

void inputs_probe_add(const struct principal *who, const struct ledger_read *read,
                      struct inputs_probe *probe);

#endif
