/* An institution that has lost its governance keys gets a new one from the others. */
#include <stdio.h>

#include "base/require.h"
#include "ledger/governance/govern_deed.h"
#include "ledger/state/outcome.h"

/* The party of its governance keys; NULL: no such institution, or it has left. */
static struct party *party_of(struct deed *d)
{
    char name[2 * NAME_BYTES_MAX];
    const struct bytes institution = d->args[ARG_INSTITUTION];
    const struct institution_row *row = institutions_find(&d->l->institutions, institution);
    if (row == NULL || row->left_height != 0) {
        deed_reject(d, "25.1", "there is no such institution");
        return NULL;
    }
    (void)snprintf(name, sizeof(name), "ledger.%.*s", (int)institution.size,
                   (const char *)institution.data);
    return parties_find(&d->l->parties, bytes_text(name));
}

/* ["keys_restore","25",0,"ville","5e..."]: its other governance keys are revoked. */
void govern_keys_restore(struct deed *d)
{
    struct party *party = party_of(d);
    if (party == NULL || !deed_key_valid(d, d->args[ARG_KEY].data)) {
        return;
    }
    if (deed_key_taken(d, d->args[ARG_KEY].data)) {
        deed_reject(d, "3.4", "the key is a party's already");
        return;
    }
    if (party->key_count == PARTY_KEYS_EVER_MAX) {
        deed_reject(d, "3.3", "the party has had %d keys", PARTY_KEYS_EVER_MAX);
        deed_advise(d, "admit the institution again under another name");
        return;
    }
    if (d->trial) {
        return;
    }
    const uint64_t height = d->l->apply.head.height;
    for (size_t i = 0; i < party->key_count; i++) {
        if (party->keys[i].revoked_height == 0) {
            parties_revoke_key(party, i, height);
        }
    }
    parties_add_key(&d->l->parties, party, d->args[ARG_KEY].data, height);
    parties_put(&d->l->parties, d->l->batch, party);
    buf_put_text(&d->effects, "[[\"keys_restore\",\"25\",0,");
    json_put_string(&d->effects, d->args[ARG_INSTITUTION]);
    buf_put_u8(&d->effects, ',');
    json_put_hex(&d->effects, d->args[ARG_KEY]);
    buf_put_text(&d->effects, "]]");
}
