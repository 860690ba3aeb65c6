/* `key_change`: a party adds at most one key and revokes any, signed with a key that has a purpose.
 * So neither a session, nor a gateway, nor a key file without a purpose changes a party's keys. */
#include "base/require.h"
#include "ledger/governance/govern_keys.h"

/* Browsers come and go. They leave these of a party's keys to passkeys, codes and invitations. */
enum { KEYS_EVER_RESERVED = 128 };

struct key_change {
    struct party *party;
    bool adds;
    struct key_attributes attributes;
    bool revoked[PARTY_KEYS_EVER_MAX];
};

/* A revocation counts for requests from the next block on, but for this action at once: an
 * invitation works once, and a stolen key cannot answer its revocation. */
static bool check_signer(struct deed *d, struct key_change *c)
{
    const struct request *request = d->request;
    size_t at = 0;
    while (!bytes_equal(request->signers[at], request->envelope->body.on_behalf)) {
        at++;
        require(at < request->signer_count);
    }
    c->party = parties_find(&d->l->parties, request->signers[at]);
    const size_t index = party_key_index(c->party, request->checks[at].public_key);
    require(index < c->party->key_count);
    const struct ledger_key *key = &c->party->keys[index];
    c->revoked[index] = key->attributes.purpose == KEY_PURPOSE_INVITATION;
    if (key->attributes.purpose == KEY_PURPOSE_NONE) {
        deed_reject(d, "33.1",
                    "the signing key has no purpose, so only an officer changes the party's keys");
    } else if (key->revoked_height != 0) {
        deed_reject(d, "33.2", "the signing key is revoked");
    } else if (c->revoked[index] && !c->adds) {
        deed_reject(d, "33.3", "an invitation must be exchanged for another key");
    }
    return d->clause == NULL;
}

static bool read_revoked(struct deed *d, struct key_change *c)
{
    const struct bytes keys = d->args[ARG_REVOKE];
    bool changes = c->adds;
    if (keys.size % SIGN_PUBLIC_SIZE != 0 || keys.size / SIGN_PUBLIC_SIZE > PARTY_KEYS_MAX) {
        deed_reject(d, "0.1", "args.revoke: at most %d keys of %d bytes each expected",
                    PARTY_KEYS_MAX, SIGN_PUBLIC_SIZE);
        return false;
    }
    for (size_t at = 0; at < keys.size; at += SIGN_PUBLIC_SIZE) {
        const size_t index = party_key_index(c->party, keys.data + at);
        if (index == c->party->key_count) {
            deed_reject(d, "4.1", "the party has no such key");
            return false;
        }
        c->revoked[index] = true;
        changes = changes || c->party->keys[index].revoked_height == 0;
    }
    if (!changes) {
        deed_reject(d, "33.4", "it adds no key, and revokes none that is not revoked already");
    }
    return changes;
}

static bool check_added(struct deed *d, struct key_change *c)
{
    if (!deed_key_attributes(d, c->party->kind, &c->attributes)) {
        return false;
    }
    const enum key_purpose purpose = c->attributes.purpose;
    if (!c->adds) {
        if (key_attributes_any(&c->attributes)) {
            deed_reject(d, "0.1", "args.key: missing");
        }
        return d->clause == NULL;
    }
    if (purpose == KEY_PURPOSE_NONE || purpose == KEY_PURPOSE_INVITATION) {
        deed_reject(d, "3.7", "args.purpose: browser, passkey or paper expected");
        return false;
    }
    if (purpose == KEY_PURPOSE_BROWSER &&
        c->party->key_count >= PARTY_KEYS_EVER_MAX - KEYS_EVER_RESERVED) {
        deed_reject(d, "3.3", "the party has had %d keys: add a passkey instead of a browser key",
                    PARTY_KEYS_EVER_MAX - KEYS_EVER_RESERVED);
        return false;
    }
    deed_keys_replaced(c->party, &c->attributes, c->revoked);
    return deed_key_room(d, c->party, deed_keys_freed(d, c->party, c->revoked)) &&
           deed_key_available(d);
}

void govern_key_change(struct deed *d)
{
    struct key_change c = {.adds = d->args[ARG_KEY].data != NULL};
    if (!check_signer(d, &c) || !read_revoked(d, &c) || !check_added(d, &c) || d->trial) {
        return;
    }
    deed_keys_revoke(d, c.party, c.revoked);
    if (c.adds) {
        struct ledger_key *added = parties_add_key(&d->l->parties, c.party, d->args[ARG_KEY].data,
                                                   d->l->apply.head.height);
        added->attributes = c.attributes;
        deed_key_effect(d, "key_add", "3", c.party, added);
    }
    deed_keys_store(d, c.party);
}
