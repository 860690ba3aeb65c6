/* A proposal with the proof that its number stands for its content, for whoever votes without
 * access to a node.
 *
 *   trust policy --> receipt --> record --> request: the action and its arguments
 *                                       --> effects: the number and the proposer
 *
 * The file is JSON (docs/reference/formats/governance.md). */
#ifndef CLI_GOVERNANCE_PROPOSAL_PROOF_H
#define CLI_GOVERNANCE_PROPOSAL_PROOF_H

#include "cli/governance/proposals.h"

enum { PROPOSAL_PROOF_ARENA_MAX = 64 << 20 };

/* All in one arena. */
struct proposal_proof {
    struct proposal_shown proposal; /* as it was opened: no state, votes or rule */
    uint8_t ledger_id[32];
    struct bytes origin;
    const char *policy_seal;
    const char *remarks; /* lines by the host that wrote the file; not proved */
    uint32_t level;      /* the ledger's, by that host's word; 0: it does not say */
};

/* Writes the file of an open proposal. Needs an officer's certificate, which reads blocks. */
err proposal_proof_export(struct session *s, uint64_t number, const char *path) ERR_MUST_USE;

/* Reads a file and checks it against the policy in another. DENIED: not proved. INVALID, IO. */
err proposal_proof_verify(const char *path, const char *policy_path, struct arena *a,
                          struct proposal_proof *ret, struct errtext *reterr) ERR_MUST_USE;

json_t *proposal_proof_json(const struct proposal_proof *proof);
void proposal_proof_print(const struct proposal_proof *proof, const struct reader *r);

#endif
