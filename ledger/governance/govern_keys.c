#include "ledger/governance/govern_keys.h"

#include "base/require.h"
#include "ledger/state/level.h"
#include "ledger/state/outcome.h"
#include "rules/model/civil.h"

/* A trial runs between blocks. */
static uint64_t now_ns(const struct deed *d)
{
    return d->trial ? d->l->head.time_ns : d->l->apply.head.time_ns;
}

bool deed_key_available(struct deed *d)
{
    if (deed_key_valid(d, d->args[ARG_KEY].data) && deed_key_taken(d, d->args[ARG_KEY].data)) {
        deed_reject(d, "3.4", "the key is a party's already");
    }
    return d->clause == NULL;
}

bool deed_key_attributes(struct deed *d, enum party_kind owner, struct key_attributes *ret)
{
    const bool expires = d->args[ARG_EXPIRES].data != NULL;
    *ret = (struct key_attributes){key_purpose_parse(d->args[ARG_PURPOSE]),
                                   key_label_parse(d->args[ARG_LABEL]), d->numbers[ARG_EXPIRES]};
    if (d->args[ARG_PURPOSE].data != NULL && ret->purpose == KEY_PURPOSE_NONE) {
        deed_reject(d, "3.7", "args.purpose: " KEY_PURPOSES_TEXT " expected");
    } else if (d->args[ARG_LABEL].data != NULL && ret->label == 0) {
        deed_reject(d, "3.7", "args.label: " KEY_LABELS_TEXT " expected");
    } else if (expires && (ret->expires_s <= 0 || ret->expires_s > CIVIL_SECONDS_MAX ||
                           key_attributes_expired(ret, now_ns(d)))) {
        deed_reject(d, "3.7", "args.expires: a future time in Unix seconds expected");
    } else if (ret->purpose == KEY_PURPOSE_INVITATION && !expires) {
        deed_reject(d, "3.7", "args.expires: missing; an invitation must expire");
    } else if (owner != PARTY_PLAIN && key_attributes_any(ret)) {
        deed_reject(d, "3.7", "keys of institutions and officers have no attributes");
    }
    return d->clause == NULL;
}

/* Level 1 counts revoked keys, too. Below level 3 all parties have no more keys than the ledger
 * gives them; those of institutions, which are few, always find room. */
bool deed_key_room(struct deed *d, const struct party *party, size_t freed)
{
    const size_t all = (size_t)PARTIES_MAX * PARTY_KEYS_MAX;
    const size_t valid = party_keys_counting(party, now_ns(d));
    require(freed <= valid);
    if (ledger_level(d->l) < LEVEL_2 && party->key_count >= PARTY_KEYS_MAX) {
        deed_reject(d, "3.3", "the party has %d keys, revoked ones included", PARTY_KEYS_MAX);
    } else if (valid - freed >= PARTY_KEYS_MAX) {
        deed_reject(d, "3.3", "the party has %d keys that count: revoke one first", PARTY_KEYS_MAX);
    } else if (party->key_count >= PARTY_KEYS_EVER_MAX) {
        deed_reject(d, "3.3", "the party has had %d keys: register another party",
                    PARTY_KEYS_EVER_MAX);
    } else if (party->kind == PARTY_PLAIN && ledger_level(d->l) < LEVEL_3 &&
               d->l->parties.cache->by_key.count >= all) {
        deed_reject(d, "3.3", "the ledger has given out its %zu keys of parties", all);
    }
    return d->clause == NULL;
}

void deed_keys_replaced(const struct party *party, const struct key_attributes *added,
                        bool marked[PARTY_KEYS_EVER_MAX])
{
    for (size_t i = 0; i < party->key_count && added->purpose == KEY_PURPOSE_PAPER; i++) {
        marked[i] = marked[i] || party->keys[i].attributes.purpose == KEY_PURPOSE_PAPER;
    }
}

size_t deed_keys_freed(const struct deed *d, const struct party *party,
                       const bool marked[PARTY_KEYS_EVER_MAX])
{
    size_t count = 0;
    for (size_t i = 0; i < party->key_count; i++) {
        count += marked[i] && ledger_key_valid(&party->keys[i], now_ns(d));
    }
    return count;
}

void deed_key_effect(struct deed *d, const char *name, const char *clause,
                     const struct party *party, const struct ledger_key *key)
{
    const struct key_attributes *a = &key->attributes;
    buf_printf(&d->effects, "%c[\"%s\",\"%s\",0,", d->effects.size == 0 ? '[' : ',', name, clause);
    json_put_string(&d->effects, bytes_text(party->name));
    buf_put_u8(&d->effects, ',');
    json_put_string(&d->effects, bytes_text(party->institution));
    buf_put_u8(&d->effects, ',');
    json_put_hex(&d->effects, bytes_of(key->public_key, sizeof key->public_key));
    if (key->revoked_height == 0 && key_attributes_any(a)) {
        buf_printf(&d->effects, ",\"%s\",\"%s\",%lld", key_purpose_name(a->purpose),
                   key_label_name(a->label), (long long)a->expires_s);
    }
    buf_put_u8(&d->effects, ']');
}

void deed_keys_revoke(struct deed *d, struct party *party, const bool marked[PARTY_KEYS_EVER_MAX])
{
    for (size_t i = 0; i < party->key_count; i++) {
        if (marked[i] && party->keys[i].revoked_height == 0) {
            parties_revoke_key(party, i, d->l->apply.head.height);
            deed_key_effect(d, "key_revoke", "4", party, &party->keys[i]);
        }
    }
}

void deed_keys_store(struct deed *d, struct party *party)
{
    require(d->effects.size > 0);
    buf_put_u8(&d->effects, ']');
    parties_put(&d->l->parties, d->l->batch, party);
}
