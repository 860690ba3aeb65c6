/* Who may sign: parties and their keys. */
#include <stdio.h>
#include <string.h>

#include "base/name.h"
#include "base/require.h"
#include "crypto/public_key.h"
#include "ledger/governance/govern_keys.h"
#include "ledger/state/closed.h"
#include "ledger/state/level.h"
#include "ledger/state/names.h"
#include "ledger/state/outcome.h"
#include "ledger/state/revoked.h"

static bool at_level_2(const struct deed *d)
{
    return level_at_least(d->l, d->l->apply.head.height, LEVEL_2);
}

/* Whether it is the name of an officer of the institution that signs: ledger.ville.anne. */
static bool names_officer(const struct deed *d)
{
    char prefix[sizeof("ledger..") + NAME_BYTES_MAX];
    (void)snprintf(prefix, sizeof(prefix), "ledger.%s.", d->institution);
    struct bytes name = d->args[ARG_PARTY];
    size_t size = strlen(prefix);
    return bytes_has_prefix(name, bytes_text(prefix)) &&
           name_party_valid(bytes_of(name.data + size, name.size - size));
}

static bool party_fits(struct deed *d, bool officer)
{
    const struct parties *parties = &d->l->parties;
    const struct party_count own = parties_count(parties, bytes_text(d->institution));
    if (parties_room(parties, bytes_text(d->institution))) {
        return true;
    }
    if (ledger_level(d->l) < LEVEL_3) {
        deed_reject(d, "2.3",
                    "of the %d parties that a ledger holds %zu are there, and an institution adds "
                    "no more than it leaves free",
                    PARTIES_MAX, (size_t)parties->total);
    } else if (!officer || own.officers >= LEVEL_3_OFFICERS_RESERVED) {
        deed_reject(d, "2.3",
                    "%s has %llu parties, its whole share of the ledger: register this one through "
                    "another institution, or on another ledger",
                    d->institution, (unsigned long long)own.parties);
    }
    return d->clause == NULL;
}

bool deed_name_available(struct deed *d)
{
    if (ledger_level(d->l) >= LEVEL_4 && closed_name_reserved(d->l, d->args[ARG_PARTY])) {
        deed_reject(d, "2.5", "a party of this name was closed and deleted; choose another name");
    }
    return d->clause == NULL;
}

void govern_party_add(struct deed *d)
{
    struct parties *parties = &d->l->parties;
    bool officer = at_level_2(d) && names_officer(d);
    if (!name_party_valid(d->args[ARG_PARTY]) ||
        (name_party_reserved(d->args[ARG_PARTY]) && !officer)) {
        deed_reject(d, "2.2", "not a party name, or one that the ledger keeps for itself");
        return;
    }
    if (officer && !d->governs) {
        deed_reject(d, "3.5", "a governance key of %s has to sign that", d->institution);
        return;
    }
    if (parties_find(parties, d->args[ARG_PARTY]) != NULL) {
        deed_reject(d, "2.1", "the party exists; key_add adds a key");
        return;
    }
    const char *owner = at_level_2(d) ? names_owner(d->l, d->args[ARG_PARTY]) : "";
    if (owner[0] != '\0' && strcmp(owner, d->institution) != 0) {
        deed_reject(d, "2.4",
                    "the name belongs to %s, which has brought it into the ledger: its officer "
                    "registers the key",
                    owner);
        return;
    }
    struct key_attributes attributes;
    if (!deed_name_available(d) || !party_fits(d, officer) || !deed_key_available(d) ||
        !deed_key_attributes(d, officer ? PARTY_OFFICER : PARTY_PLAIN, &attributes)) {
        return;
    }
    uint64_t height = d->l->apply.head.height;
    char name[NAME_BYTES_MAX + 1] = {0};
    memcpy(name, d->args[ARG_PARTY].data, d->args[ARG_PARTY].size);
    struct party form = {.kind = officer ? PARTY_OFFICER : PARTY_PLAIN,
                         .added_height = height,
                         .name = name,
                         .institution = (char *)(uintptr_t)d->institution};
    struct party *party = parties_add(parties, &form);
    struct ledger_key *key = parties_add_key(parties, party, d->args[ARG_KEY].data, height);
    key->attributes = attributes;
    deed_key_effect(d, "party_add", "2", party, key);
    deed_keys_store(d, party);
}

/* The party of a key action, which must be the officer's institution's. From level 2 on an
 * institution also changes its own governance keys and those of its officers; who only has an
 * officer's key does not. */
static struct party *party_own(struct deed *d)
{
    struct party *party = parties_find(&d->l->parties, d->args[ARG_PARTY]);
    bool plain = party != NULL && party->kind == PARTY_PLAIN;
    if (party == NULL || (!plain && !at_level_2(d))) {
        deed_reject(d, "3.1", "there is no such party");
        return NULL;
    }
    if (strcmp(party->institution, d->institution) != 0) {
        deed_reject(d, "3.2", "the party belongs to %s", party->institution);
        return NULL;
    }
    if (!plain && !d->governs) {
        deed_reject(d, "3.5", "a governance key of %s has to sign that", party->institution);
        return NULL;
    }
    return party;
}

/* With a purpose, `key_add` also takes a key that the party has had without attributes. So
 * passkeys and paper codes from before level 4 can sign `key_change`. */
static struct ledger_key *key_to_adopt(const struct deed *d, struct party *party,
                                       const struct key_attributes *attributes)
{
    const size_t index = party_key_index(party, d->args[ARG_KEY].data);
    const bool adopts = index < party->key_count && attributes->purpose != KEY_PURPOSE_NONE &&
                        party->keys[index].revoked_height == 0 &&
                        !key_attributes_any(&party->keys[index].attributes);
    return adopts ? &party->keys[index] : NULL;
}

void govern_key_add(struct deed *d)
{
    struct party *party = party_own(d);
    struct key_attributes attributes;
    bool replaced[PARTY_KEYS_EVER_MAX] = {false};
    if (party == NULL || !deed_key_attributes(d, party->kind, &attributes)) {
        return;
    }
    struct ledger_key *key = key_to_adopt(d, party, &attributes);
    if (key == NULL) {
        deed_keys_replaced(party, &attributes, replaced);
        if (!deed_key_room(d, party, deed_keys_freed(d, party, replaced)) ||
            !deed_key_available(d)) {
            return;
        }
        deed_keys_revoke(d, party, replaced);
        key =
            parties_add_key(&d->l->parties, party, d->args[ARG_KEY].data, d->l->apply.head.height);
    }
    key->attributes = attributes;
    deed_key_effect(d, "key_add", "3", party, key);
    deed_keys_store(d, party);
}

/* An institution that has no governance key can decide nothing any more, nor get another one. */
static bool is_last(const struct deed *d, const struct party *party, size_t index)
{
    const bool validated = ledger_level(d->l) >= LEVEL_3;
    if (party->kind != PARTY_GOVERNANCE || !deed_takes_part(d->l, party->institution)) {
        return false;
    }
    for (size_t i = 0; i < party->key_count; i++) {
        const struct ledger_key *key = &party->keys[i];
        if (i != index && key->revoked_height == 0 &&
            (!validated || public_key_valid(key->public_key))) {
            return false;
        }
    }
    return true;
}

/* From level 3 on, a majority acts for an institution that has left. */
static struct party *party_to_revoke(struct deed *d)
{
    struct party *party = parties_find(&d->l->parties, d->args[ARG_PARTY]);
    const bool voted = d->request == NULL;
    const bool orphaned = party != NULL && ledger_level(d->l) >= LEVEL_3 &&
                          !deed_takes_part(d->l, party->institution);
    if (!orphaned && !voted) {
        return party_own(d);
    }
    if (!orphaned) {
        deed_reject(d, "20.1",
                    "'key_revoke' is each institution's own decision: a vote is only for a party "
                    "whose institution has left");
        return NULL;
    }
    if (!voted && d->agreed < deed_quorum(d).needed) {
        deed_reject(d, "3.2",
                    "the party belongs to %s, which has left; a majority revokes its keys with "
                    "`concordat %s action key_revoke`",
                    party->institution, deed_command(d, "propose", "proposal new"));
        return NULL;
    }
    return party;
}

void govern_key_revoke(struct deed *d)
{
    struct party *party = party_to_revoke(d);
    if (party == NULL) {
        return;
    }
    const size_t index = party_key_index(party, d->args[ARG_KEY].data);
    if (index == party->key_count) {
        deed_reject(d, "4.1", "the party has no such key");
        return;
    }
    if (party->keys[index].revoked_height != 0) {
        deed_reject(d, "4.2", "the key is revoked already");
        return;
    }
    if (is_last(d, party, index)) {
        deed_reject(d, "4.3", "it is the last governance key of %s: add the next one first",
                    party->institution);
        return;
    }
    if (d->trial) {
        return;
    }
    parties_revoke_key(party, index, d->l->apply.head.height);
    deed_key_effect(d, "key_revoke", "4", party, &party->keys[index]);
    deed_keys_store(d, party);
}

/* A name without a key belongs to the institution that brought it into the ledger. */
static bool may_close(struct deed *d, const struct party *party)
{
    const struct bytes name = d->args[ARG_PARTY];
    if (party == NULL && name_party_valid(name) &&
        strcmp(names_owner(d->l, name), d->institution) == 0) {
        return true;
    }
    if (party_own(d) != NULL && party->kind == PARTY_GOVERNANCE) {
        deed_reject(d, "4.4", "the party of an institution's governance keys cannot be closed");
    }
    return d->clause == NULL;
}

/* A key_revoke effect for each key, then ["party_close","4",0,"lea.martin","ville"]. */
void govern_party_close(struct deed *d)
{
    struct party *party = parties_find(&d->l->parties, d->args[ARG_PARTY]);
    if (!may_close(d, party)) {
        return;
    }
    if (party != NULL) {
        bool all[PARTY_KEYS_EVER_MAX];
        memset(all, true, sizeof all);
        deed_keys_revoke(d, party, all);
        parties_put(&d->l->parties, d->l->batch, party);
    }
    closed_mark(d->l, d->args[ARG_PARTY]);
    buf_printf(&d->effects, "%c[\"party_close\",\"4\",0,", d->effects.size == 0 ? '[' : ',');
    json_put_string(&d->effects, d->args[ARG_PARTY]);
    buf_put_u8(&d->effects, ',');
    json_put_string(&d->effects, bytes_text(d->institution));
    buf_put_text(&d->effects, "]]");
}

/* ["certificate_revoke","13",0,"ville","5e..."] */
void govern_certificate_revoke(struct deed *d)
{
    struct bytes institution = bytes_text(d->institution);
    if (!revoked_add(d->l, institution, d->args[ARG_CERTIFICATE].data)) {
        deed_reject(d, "9.1", "it is revoked already, or %s has revoked %d", d->institution,
                    REVOKED_MAX);
        deed_advise(d, "at that limit, rotate the CA instead");
        return;
    }
    buf_put_text(&d->effects, "[[\"certificate_revoke\",\"13\",0,");
    json_put_string(&d->effects, institution);
    buf_put_u8(&d->effects, ',');
    json_put_hex(&d->effects, d->args[ARG_CERTIFICATE]);
    buf_put_text(&d->effects, "]]");
}
