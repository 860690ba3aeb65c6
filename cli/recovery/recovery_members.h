/* The institutions of the ledger that a recovery continues, as JSON for the annex, so that a signer
 * without a source knows whose keys count and who holds the data:
 *
 *   {"origin": NAME, "institutions": [{"name": NAME, "host": BOOL, "keys": [KEY ID, ...]}]} */
#ifndef CLI_RECOVERY_RECOVERY_MEMBERS_H
#define CLI_RECOVERY_RECOVERY_MEMBERS_H

#include <jansson.h>

#include "ledger/ledger.h"

/* The caller owns it. */
json_t *recovery_members_new(const struct ledger *l);

/* These accept any JSON, and NULL. */
size_t recovery_members_hosts(const json_t *members);
bool recovery_members_all_host(const json_t *members);
bool recovery_members_is_non_hosting(const json_t *members, struct bytes institution);

/* Returns the institution that has this governance key, or NULL. */
const char *recovery_members_signer(const json_t *members, const uint8_t key_id[32]);

#endif
