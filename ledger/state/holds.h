/* Legal holds as the node enforces them (level 6): no erasure or pruning deletes a record that
 * concerns a held party. The node knows no application, only this convention:
 *
 *   A contract that has a row in its table `hold_count` holds each party that is the first key of
 *   a row in its table `on_hold` or `legal_hold`.
 *
 * A record concerns a party if its request was sent on her behalf, or if its effects lead to her:
 *
 *   text in the effects --> row whose only key is that text --> text in that row --> ... --> name
 *
 * So a correction that names only a claim leads over the claim's budget to its holder. Arguments do
 * not count, because a replay no longer has those of a request that was erased later. */
#ifndef LEDGER_STATE_HOLDS_H
#define LEDGER_STATE_HOLDS_H

#include "base/map.h"
#include "crypto/sha256.h"
#include "ledger/ledger.h"

/* A search among records, by the rows as the block being applied has left them so far. */
struct holds {
    struct ledger *l;
    struct map held;             /* a set of names */
    uint8_t digest[SHA256_SIZE]; /* of that set */
    struct map cleared;          /* a set of contract, 00, text: these lead to no held party */
};

void holds_init(struct holds *h, struct ledger *l);
void holds_done(struct holds *h);

bool holds_exist(const struct holds *h);
bool holds_cover_party(const struct holds *h, struct bytes name);

/* Whether the record's effects lead to a held party. */
bool holds_cover_record(struct holds *h, const struct ledger_record *record);

#endif
