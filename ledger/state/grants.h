/* Sight beyond what a contract's text gives, which the institutions grant a party until a day: a
 * reviewing office reads a table, an auditor takes whole blocks. It counts for whoever asks a node
 * (server/access/access_control.h), so that no decision rests on it.
 *
 * Stored in FAMILY_META under "grant/", party, 00, contract, 00, place: u8 version, u64 height, u32
 * last day. Loop only. */
#ifndef LEDGER_STATE_GRANTS_H
#define LEDGER_STATE_GRANTS_H

#include "ledger/ledger.h"

enum {
    GRANTS_MAX = 1024,
    GRANT_DAYS_MAX = 366, /* from today on: then it is decided again */
};
#define GRANT_WHOLE "*"       /* a place: the whole contract */
#define GRANT_BLOCKS "blocks" /* likewise, of the contract `ledger` */

/* ---- for everybody ---- */

struct ledger_grant {
    struct bytes party, contract, place; /* a table or family, or one of the above */
    int32_t until;                       /* civil day, the last one */
    uint64_t height;
};

/* Views last until the next finish. Those that have ended may be among them. */
const struct ledger_grant *ledger_grants(const struct ledger *l, size_t *ret_count);

/* Those of one party, in the arena. */
const struct ledger_grant *ledger_party_grants(const struct ledger *l, struct bytes party,
                                               struct arena *a, size_t *ret_count);

/* Whether it counts at that time. */
bool ledger_grant_counts(const struct ledger *l, const struct ledger_grant *grant, uint64_t now_ns);

/* ---- for this folder ---- */

struct grants {
    struct ledger_grant *list; /* owned, with its texts */
    size_t count;
};

/* Reads the stored ones. CORRUPT, IO. */
err grants_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* Frees; accepts an all-zero struct. */
void grants_done(struct grants *g);

const struct ledger_grant *grants_find(const struct grants *g, const struct ledger_grant *like);

/* Into the batch, in the place of one that is like it; what has ended before `today` goes. A last
 * day before today ends it. False: there are GRANTS_MAX. */
bool grant_put(struct ledger *l, const struct ledger_grant *grant, int32_t today);

#endif
