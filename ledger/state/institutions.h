/* The institutions of a ledger, and the authorities (CAs) that certify for each. Genesis is their
 * first state; from level 2 on the institutions let another one join and leave, and each adds its
 * next authority and ends an old one (ledger/governance/govern_institutions.c).
 *
 *   takes part   its governance key counts, and it counts in every majority
 *   left         nothing of it counts but the requests that its parties sign; its name is never
 *                given again
 *   in force     an authority: clients and officers with a certificate by it are let in
 *   ended        it never counts again, and is known by its hash alone
 *
 * Changes made by a block count from the next one on: readers see the tables of the last finished
 * block.
 *
 * Stored in FAMILY_META under "institution/", name, once something about it has changed: u8
 * version, u64 height that it joined with (genesis: 0), u64 height that it left with or 0, u8
 * count, count x { 32 SHA-256 of the DER, u64 added height (genesis: 0), u64 ended height or 0,
 * sized certificate, empty once it has ended }, as they came. Loop only. */
#ifndef LEDGER_STATE_INSTITUTIONS_H
#define LEDGER_STATE_INSTITUTIONS_H

#include "ledger/ledger.h"

/* ---- for everybody ---- */

struct ledger_authority {
    uint8_t hash[32];                    /* SHA-256 of the certificate */
    struct bytes certificate;            /* DER; empty once it has ended */
    uint64_t added_height, ended_height; /* genesis: 0; in force: 0 */
};

struct ledger_institution {
    struct bytes name;
    const struct bytes *certificates; /* its authorities in force, DER */
    size_t certificate_count;
    const struct ledger_authority *authorities; /* those that have ended, too, as they came */
    size_t authority_count;
    uint64_t joined_height, left_height; /* genesis: 0; takes part: 0 */
};

/* Those that take part, by name. Views last until the next finish. */
const struct ledger_institution *ledger_institutions(const struct ledger *l, size_t *ret_count);

/* The same, followed by those that have left. */
const struct ledger_institution *ledger_institutions_ever(const struct ledger *l,
                                                          size_t *ret_count);

/* The height of the block that last changed what these tell; 0: it is that of genesis. */
uint64_t ledger_institutions_height(const struct ledger *l);

/* ---- for this folder ---- */

struct genesis;

enum {
    INSTITUTIONS_EVER_MAX = 32, /* of one ledger: they join for years */
    AUTHORITIES_KEPT_MAX = 64,  /* beyond it the ones that ended first are forgotten */
};

struct institution_row {
    char name[NAME_BYTES_MAX + 1];
    uint64_t joined_height, left_height;
    uint64_t joined_size, left_size; /* of the tree there; HEAD_KEY_UNKNOWN until asked for */
    struct ledger_authority authorities[AUTHORITIES_KEPT_MAX]; /* their octets are owned */
    size_t count;
};

struct institutions {
    struct institution_row *rows; /* owned; by name */
    size_t count;
    bool changed;
    uint64_t height;    /* of the last change */
    struct arena arena; /* of what is shown */
    struct ledger_institution *shown;
    size_t shown_count, shown_ever;
    uint64_t shown_height;
};

/* Those of genesis. */
void institutions_found(struct institutions *t, const struct genesis *genesis);

/* Frees; accepts an all-zero struct. */
void institutions_done(struct institutions *t);

/* Reads the stored ones. CORRUPT, IO. */
err institutions_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* The institution of that name, also one that has left, or NULL; until the next one joins. */
struct institution_row *institutions_find(const struct institutions *t, struct bytes name);

/* Whether an institution of that name takes part, the block so far included. */
bool institutions_has(const struct institutions *t, struct bytes name);

/* How many take part, the block so far included. */
size_t institutions_count(const struct institutions *t);

/* The authority of that hash, also one that has ended, or NULL. */
struct ledger_authority *authority_find(struct institution_row *row, const uint8_t hash[32]);

/* How many are in force. */
size_t authorities_count(const struct institution_row *row);

/* One more, which the row has not; fewer than CA_CERTS_MAX are in force. Into the batch. */
void authority_add(struct ledger *l, struct institution_row *row, struct bytes der);

/* Ends one that is in force. Into the batch. */
void authority_end(struct ledger *l, struct institution_row *row,
                   struct ledger_authority *authority);

/* Another one joins with its first authority; the name is new, and there is room. Into the
 * batch. */
void institution_join(struct ledger *l, struct bytes name, struct bytes der);

/* It leaves, and its authorities end. Into the batch. */
void institution_leave(struct ledger *l, struct institution_row *row);

/* Shows the tables as they are; true if they have changed since. */
bool institutions_publish(struct institutions *t);

#endif
