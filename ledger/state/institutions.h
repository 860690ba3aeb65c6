/* The institutions of a ledger and their certificate authorities (CAs). The genesis gives the first
 * ones. From feature level 2, institutions join and leave by vote, and each adds and revokes its
 * own CAs (ledger/governance/govern_institutions.c).
 *
 *   takes part   its governance key counts, and it counts in every majority
 *   left         below level 6, the requests that its parties sign remain valid
 *                (ledger/state/former_members.h); its name is never given again
 *   in force     a CA whose clients and officers are authenticated
 *   ended        a CA that is revoked permanently; only its hash is kept
 *
 * Changes made by a block count from the next one on: readers see the tables of the last finished
 * block.
 *
 * Stored in FAMILY_META under "institution/", name, once something about it has changed: u8
 * version, u64 height that it joined with (genesis: 0), u64 height that it left with or 0, u8
 * count, count x { 32 SHA-256 of the DER, u64 added height (genesis: 0), u64 ended height or 0,
 * sized certificate, empty once it has ended }, as they came. Use this module only on the event
 * loop. */
#ifndef LEDGER_STATE_INSTITUTIONS_H
#define LEDGER_STATE_INSTITUTIONS_H

#include "ledger/ledger.h"

/* ---- public interface ---- */

struct ledger_authority {
    uint8_t hash[32];                    /* SHA-256 of the certificate */
    struct bytes certificate;            /* DER; empty once it is revoked */
    uint64_t added_height, ended_height; /* 0 for the genesis; 0 while in force */
};

struct ledger_institution {
    struct bytes name;
    const struct bytes *certificates; /* its authorities in force, DER */
    size_t certificate_count;
    const struct ledger_authority *authorities; /* including revoked ones, oldest first */
    size_t authority_count;
    uint64_t joined_height, left_height; /* 0 for the genesis; 0 while a member */
};

/* Returns the current members in order of name. The views are valid until the next block is
 * finished. */
const struct ledger_institution *ledger_institutions(const struct ledger *l, size_t *ret_count);

/* The same, followed by the former members. */
const struct ledger_institution *ledger_institutions_ever(const struct ledger *l,
                                                          size_t *ret_count);

/* Returns the height of the block that last changed an institution or CA, or 0 if none has. */
uint64_t ledger_institutions_height(const struct ledger *l);

/* ---- internal to ledger/ ---- */

struct genesis;

enum {
    INSTITUTIONS_EVER_MAX = 32, /* of one ledger: they join for years */
    AUTHORITIES_KEPT_MAX = 64,  /* beyond it, the CAs revoked first are forgotten */
};

struct institution_row {
    char name[NAME_BYTES_MAX + 1];
    uint64_t joined_height, left_height;
    uint64_t joined_size, left_size; /* of the tree there; HEAD_KEY_UNKNOWN until asked for */
    struct ledger_authority authorities[AUTHORITIES_KEPT_MAX]; /* their certificates are owned */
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

/* Initializes the table from the genesis. */
void institutions_from_genesis(struct institutions *t, const struct genesis *genesis);

/* Frees; accepts an all-zero struct. */
void institutions_done(struct institutions *t);

/* Loads the stored institutions. Fails with CORRUPT or IO. */
err institutions_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* Returns the current or former member of that name, or NULL. The pointer is valid until another
 * institution joins. */
struct institution_row *institutions_find(const struct institutions *t, struct bytes name);

/* Whether the institution is a member, including the changes of the block being applied. */
bool institutions_has(const struct institutions *t, struct bytes name);

/* Returns the number of members, including the changes of the block being applied. */
size_t institutions_count(const struct institutions *t);

/* Returns the CA with that hash, even if it is revoked, or NULL. */
struct ledger_authority *authority_find(struct institution_row *row, const uint8_t hash[32]);

/* Returns the number of the institution's CAs that are in force. */
size_t authorities_count(const struct institution_row *row);

/* Adds a CA. The row must not have it yet, and must have fewer than CA_CERTS_MAX in force. The
 * change goes into the block's batch. */
void authority_add(struct ledger *l, struct institution_row *row, struct bytes der);

/* Revokes a CA, which must be in force. The change goes into the block's batch. */
void authority_end(struct ledger *l, struct institution_row *row,
                   struct ledger_authority *authority);

/* Adds an institution with its first CA. The name must be new, and the table must have room. The
 * change goes into the block's batch. */
void institution_join(struct ledger *l, struct bytes name, struct bytes der);

/* Removes an institution and revokes its CAs. The change goes into the block's batch. */
void institution_leave(struct ledger *l, struct institution_row *row);

/* Makes the changes visible to readers. Returns true if there were any. */
bool institutions_publish(struct institutions *t);

#endif
