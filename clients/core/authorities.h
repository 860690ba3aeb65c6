/* The institutions' certificate authorities (CAs), as the ledger lists them. They are cached beside
 * the profile, as PROFILE.authorities, so that a profile keeps working after a CA rotation:
 *
 *   a response announces a change, or a node's issuer is unknown --> each node is asked
 *     to prove the current CAs (trust_refresh.h) --> the file
 *
 * A new CA is trusted only for the nodes of its institution. A CA that the profile names stays
 * trusted until the ledger revokes it.
 *
 *   {"ledger_id": "64 hex digits", "height": 1234, "charter": "log ...", "authorities": [
 *      {"institution": "ville", "fingerprint": "SHA-256, in hex", "certificate": "DER, in hex"}],
 *    "epoch": 1,
 *    "key_changes": [{"height": 99, "action": "key_add", "institution": "ville", "key": "hex"}]}
 *
 * "charter" is the trust list in force after that block (ledger/trust/trust_list.h), against which
 * the next one is verified. If it is missing, these CAs were not proved. */
#ifndef CLIENTS_CORE_AUTHORITIES_H
#define CLIENTS_CORE_AUTHORITIES_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/limits.h"

enum { AUTHORITIES_MAX = 64 * INSTITUTIONS_MAX }; /* as many as a file may list */

struct authority {
    const char *institution;
    uint8_t fingerprint[32];
    struct bytes certificate; /* DER */
};

struct authorities {
    uint64_t height;         /* the block after which they are valid; 0: none were fetched */
    struct bytes trust_list; /* empty: they were not proved */
    uint32_t epoch;          /* of the trust list */
    struct authority *list;
    size_t count;
    struct json_t *key_changes; /* of governance keys (recovery_link.h); owned; may be NULL */
    uint64_t revocations;       /* pairs of member and height among those that revoke a key */
    struct arena arena;         /* holds the data above */
};

/* Makes an empty list. */
void authorities_init(struct authorities *a);

/* Frees them; accepts an all-zero struct. */
void authorities_done(struct authorities *a);

/* Reads the cache beside a profile. The list is empty if the file is missing, unusable or of
 * another ledger; the CAs are then fetched again. */
void authorities_read(const char *profile, const uint8_t ledger_id[32], struct authorities *ret);

/* Writes the cache. A failure is ignored, because the next command fetches the CAs again. */
void authorities_write(const char *profile, const uint8_t ledger_id[32],
                       const struct authorities *a);

/* Takes a reference. The trust list must be set. */
void authorities_set_key_changes(struct authorities *a, struct json_t *changes);

/* Their epoch and height (revision.h). */
uint64_t authorities_revision(const struct authorities *a);

/* Whether this CA certificate (DER) is on the ledger's list. Until a list has been fetched, every
 * CA that the profile names is accepted. */
bool authorities_certify(const struct authorities *known, struct bytes certificate);

/* Whether OpenSSL can parse the certificate. One that it cannot would break the whole CA store. */
bool authorities_readable(struct bytes certificate);

#endif
