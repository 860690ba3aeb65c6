/* The annex of a recovery document: what the recovery does besides replacing the nodes. It is a
 * JSON object, so that signers without a source can read it (docs/reference/formats/records.md).
 *
 *   base_time_ns        of the block that the recovery continues
 *   ended_proposals     [{number, action, institution}]: still open for votes there. An objection
 *                       may be among the lost blocks, so the signers vote them down
 *   decided_proposals   the same, but past their closing date: no objection can have been lost
 *   pruning             true: a pruning has begun, and goes on
 *
 * For signers without a source; a document that needs no annex otherwise has them only if some
 * institution runs no node:
 *
 *   members             recovery_members.h; `recovery start` compares it with the ledger
 *   logs                how many nodes' logs the proposer compared
 *
 * Only if the recovery goes back to an earlier block of its source:
 *
 *   abandoned           {blocks, records, requests, until}; requests is null if some were pruned
 *   erasures            positions of kept requests that were erased later; the signers repeat that
 *   pauses              the contracts of recovery_annex_stopped; the signers pause them
 *   undone              [{position, action, details}]: every effect of the contract `ledger`, to
 *                       repeat by hand. A document has no details, unless release 0.5 wrote it
 */
#ifndef CLI_RECOVERY_RECOVERY_ANNEX_H
#define CLI_RECOVERY_RECOVERY_ANNEX_H

#include <jansson.h>

#include "cli/backup/recovery_source.h"

/* The annex of a recovery from the ledger's last block; the caller owns it. Fails with IO or
 * CORRUPT. */
err recovery_annex_new(const struct ledger *base, json_t **ret,
                       struct errtext *reterr) ERR_MUST_USE;

/* The text for a document, which the caller frees. It leaves out the details of `undone`: they name
 * parties, and a signer may be a member that must not hold the ledger's data. */
char *recovery_annex_encode(const json_t *annex);

/* Parses the annex of a recovery document. The caller owns the result, which is NULL if the text is
 * empty or is not JSON. */
json_t *recovery_annex_parse(struct bytes text);

/* The names of the contracts that run in a rewound source (cli/backup/recovery_rewind.h), although
 * an abandoned block paused them or cancelled their timers. One that was resumed since counts too,
 * because its correction is abandoned as well. The caller owns the array. */
json_t *recovery_annex_stopped(const struct recovery_source *base);

/* Adds what a rewound source gives up. lost_requests NULL: they could not be counted. Fails with
 * INVALID if an erasure or a pause could not be repeated at that height. Can also fail with IO or
 * CORRUPT. */
err recovery_annex_abandon(json_t *annex, const struct recovery_source *base,
                           const uint64_t *lost_requests, struct errtext *reterr) ERR_MUST_USE;

/* Returns false if the signers have nothing to agree to, so the document is a plain request. */
bool recovery_annex_is_needed(const json_t *annex);

/* For people. Accepts any JSON, and NULL. */
void recovery_annex_print(const json_t *annex);

#endif
