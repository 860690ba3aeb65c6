/* Follow-ups: ordinary governance requests that the signers of a recovery document sign with it.
 * They vote "no" on the annex's open proposals, pause its stopped contracts and repeat its erasures
 * (recovery_annex.h).
 *
 *   base at T --> recovery block at T + 1 ns --> follow-ups at T + 2 ns, ... --> the new nodes
 *
 * No closing date can pass in between, and apply needs no rule of its own, so this works at every
 * feature level that has proposals. Each expires with its block, so it is useless anywhere else.
 * Where pauses exist, a block of governance requests fires no timer, so none precedes a pause. */
#ifndef CLI_RECOVERY_RECOVERY_FOLLOWUP_H
#define CLI_RECOVERY_RECOVERY_FOLLOWUP_H

#include <jansson.h>

#include "ledger/ledger.h"
#include "proto/envelope.h"

enum { FOLLOWUPS_MAX = 20000 }; /* each is signed separately, perhaps by a slow token */

enum followup_kind { FOLLOWUP_VOTE, FOLLOWUP_PAUSE, FOLLOWUP_ERASE }; /* in the file's order */

struct recovery_followup {
    enum followup_kind kind;
    uint64_t number;       /* VOTE: of the proposal; ERASE: the record's position */
    struct bytes contract; /* PAUSE; in the arena */
    struct bytes body;     /* follows from the recovery request and the annex alone */
    struct bytes wire;     /* its envelope; empty: nobody has signed */
};

struct recovery_followups {
    struct recovery_followup *list;
    size_t count;
};

/* The unsigned follow-ups of a recovery request, in the arena. LIMIT: over FOLLOWUPS_MAX. */
err recovery_followups_make(const struct body *recovery, const json_t *annex, struct arena *a,
                            struct recovery_followups *ret, struct errtext *reterr) ERR_MUST_USE;

/* How many blocks they fill. */
uint64_t recovery_followups_blocks(const struct recovery_followups *f);

/* Applies them to a ledger whose last block is the recovery. Fails with DENIED if one had no
 * effect. Can also fail with FULL. */
err recovery_followups_apply(const struct recovery_followups *f, struct ledger *l,
                             struct errtext *reterr) ERR_MUST_USE;

#endif
