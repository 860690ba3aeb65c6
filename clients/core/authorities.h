/* The authorities (CAs) of the institutions as the ledger has them. They lie beside the profile, as
 * PROFILE.authorities, so that a profile which names the first ones goes on when these have been
 * exchanged:
 *
 *   an answer says that they changed, or a node has a certificate by nobody known --> nodes are
 *     asked for them (trust_refresh.h), each by itself, and trusted if they prove it --> the file
 *
 * A new authority counts for the nodes of its institution alone. What the profile itself names goes
 * on counting until the ledger ends it.
 *
 *   {"ledger_id": "64 hex digits", "height": 1234, "charter": "log ...", "authorities": [
 *      {"institution": "ville", "fingerprint": "SHA-256, in hex", "certificate": "DER, in hex"}],
 *    "epoch": 1,
 *    "key_changes": [{"height": 99, "action": "key_add", "institution": "ville", "key": "hex"}]}
 *
 * The trust list says who takes part after that block (ledger/trust/trust_list.h): with it the next one
 * is checked. Without it these authorities were not proved. */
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
    uint64_t height; /* of the block after which they count; 0: the ledger never told them */
    struct bytes trust_list; /* empty: they were not proved */
    uint32_t epoch;          /* of the trust list */
    struct authority *list;
    size_t count;
    struct json_t *key_changes; /* of governance keys (recovery_link.h); owned; may be NULL */
    uint64_t revocations;       /* pairs of member and height among those that revoke a key */
    struct arena arena;         /* holds them */
};

/* None, with room for some. */
void authorities_init(struct authorities *a);

/* Frees them; accepts an all-zero struct. */
void authorities_done(struct authorities *a);

/* Reads the file beside a profile. Without one, or if it is of another ledger or no use, there are
 * none: then the ledger sends them again. */
void authorities_read(const char *profile, const uint8_t ledger_id[32], struct authorities *ret);

/* Writes it. What cannot be written is learned again by the next command. */
void authorities_write(const char *profile, const uint8_t ledger_id[32],
                       const struct authorities *a);

/* Takes a reference. The trust list must be set. */
void authorities_set_key_changes(struct authorities *a, struct json_t *changes);

/* Their epoch and height (revision.h). */
uint64_t authorities_revision(const struct authorities *a);

/* Whether the authority with these octets (DER) certifies: while the ledger has told none, each
 * does that the profile names. */
bool authorities_certify(const struct authorities *known, struct bytes certificate);

/* Whether one can be read here: one that OpenSSL cannot read would be in the way of all others. */
bool authorities_readable(struct bytes certificate);

#endif
