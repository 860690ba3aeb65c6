/* The head of a tree as the text of a signed note (c2sp.org/tlog-checkpoint): origin, size and
 * root, a line each. One further line may name the ledger, by the SHA-256 of its genesis:
 *
 *     concordat.example/roquefort
 *     7031
 *     CsUYapGGPo4dkMgIAUqom/Xajj7h2fB2MPA3j2jxq2I=
 *     ledger_id 5f3c...
 *
 * Two ledgers may share an origin and keys, as a trial and the real one do; with this line the
 * heads of one say nothing in the other. Which heads have it, and of which ledger, the policy says
 * (crypto/policy.h). No other line is accepted: nobody could check it. */
#ifndef CRYPTO_CHECKPOINT_H
#define CRYPTO_CHECKPOINT_H

#include "base/buf.h"
#include "base/err.h"
#include "crypto/merkle.h"

enum { CHECKPOINT_LEDGER_SIZE = 32 };

struct checkpoint {
    struct bytes origin;
    uint64_t size; /* leaves, below 2^63 */
    struct merkle_hash root;
    bool named; /* the text names its ledger */
    uint8_t ledger[CHECKPOINT_LEDGER_SIZE];
};

/* Appends the lines. The origin has no newline and is not empty. Any thread. */
void checkpoint_print(const struct checkpoint *c, struct buf *ret);

/* Reads the text of a note; origin is a view into it. INVALID with the reason. Any thread. */
err checkpoint_parse(struct bytes text, struct checkpoint *ret,
                     struct errtext *reterr) ERR_MUST_USE;

/* Reads a ledger's id in its one form: 64 lower-case hexadecimal digits. */
bool checkpoint_ledger_parse(struct bytes text, uint8_t ret[CHECKPOINT_LEDGER_SIZE]);

#endif
