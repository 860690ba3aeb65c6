#include "tests/sim/product/keyring.h"

#include <string.h>

#include "base/require.h"
#include "ledger/state/institutions.h"
#include "tests/sim/product/signing.h"

static struct key_life *life_of(struct keyring *r, struct key_name key)
{
    require(key.institution < SIM_INSTITUTIONS_MAX && key.number < SIM_KEYS);
    return &r->lives[key.institution][key.officer][key.number];
}

static const struct key_life *look(const struct keyring *r, struct key_name key)
{
    return life_of((struct keyring *)(uintptr_t)r, key);
}

void keyring_found(struct keyring *r, uint32_t institutions)
{
    for (uint32_t i = 0; i < institutions; i++) {
        r->lives[i][0][0].there = r->lives[i][1][0].there = r->seats[i].there = true;
    }
}

static void cut(struct key_life lives[], size_t count, uint64_t height)
{
    for (size_t i = 0; i < count; i++) {
        lives[i].revoked = lives[i].revoked > height ? 0 : lives[i].revoked;
        if (lives[i].added > height) {
            lives[i] = (struct key_life){.there = false};
        }
    }
}

void keyring_cut(struct keyring *r, uint64_t height)
{
    cut(&r->lives[0][0][0], sizeof r->lives / sizeof(struct key_life), height);
    cut(r->seats, SIM_INSTITUTIONS_MAX, height);
}

/* ---- who takes part ---- */

uint32_t keyring_members(const struct keyring *r, uint64_t height)
{
    uint32_t set = 0;
    for (uint32_t i = 0; i < SIM_INSTITUTIONS_MAX; i++) {
        const struct key_life *seat = &r->seats[i];
        const bool left = seat->revoked != 0 && seat->revoked < height;
        set |= seat->there && seat->added < height && !left ? UINT32_C(1) << i : 0;
    }
    return set;
}

void keyring_join(struct keyring *r, uint32_t institution, uint64_t height)
{
    require(!r->seats[institution].there);
    r->seats[institution] = r->lives[institution][0][0] =
        (struct key_life){.there = true, .added = height};
}

void keyring_leave(struct keyring *r, uint32_t institution, uint64_t height)
{
    r->seats[institution].revoked = height;
}

/* ---- keys ---- */

enum reason keyring_judge(const struct keyring *r, struct key_name key, uint64_t height)
{
    const struct key_life *life = look(r, key);
    return !life->there || life->added >= height          ? REASON_UNKNOWN_KEY
           : life->revoked != 0 && life->revoked < height ? REASON_KEY_REVOKED
                                                          : REASON_NONE;
}

bool keyring_has(const struct keyring *r, struct key_name key)
{
    return look(r, key)->there;
}

struct key_name keyring_newest(const struct keyring *r, uint32_t institution, bool officer)
{
    struct key_name newest = {institution, officer, 0};
    bool counts = false;
    for (uint32_t i = 0; i < SIM_KEYS; i++) {
        const struct key_life *life = &r->lives[institution][officer][i];
        if (life->there && (life->revoked == 0 || !counts)) {
            newest.number = i;
            counts = life->revoked == 0;
        }
    }
    return newest;
}

bool keyring_revoked(const struct keyring *r, struct key_name *key)
{
    for (uint32_t i = 0; i < SIM_KEYS; i++) {
        if (r->lives[key->institution][key->officer][i].revoked != 0) {
            key->number = i;
            return true;
        }
    }
    return false;
}

uint32_t keyring_count(const struct keyring *r, uint32_t institution, bool officer)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < SIM_KEYS; i++) {
        const struct key_life *life = &r->lives[institution][officer][i];
        count += life->there && life->revoked == 0;
    }
    return count;
}

uint32_t keyring_oldest(const struct keyring *r, uint32_t institution, bool officer)
{
    const struct key_life *lives = r->lives[institution][officer];
    uint32_t i = 0;
    while (i + 1 < SIM_KEYS && (!lives[i].there || lives[i].revoked != 0)) {
        i++;
    }
    return i;
}

uint32_t keyring_unused(const struct keyring *r, uint32_t institution, bool officer)
{
    uint32_t i = 0;
    while (i < SIM_KEYS && r->lives[institution][officer][i].there) {
        i++;
    }
    return i;
}

const char *keyring_decide(struct keyring *r, struct council_deed deed, uint64_t height)
{
    struct key_life *life = life_of(r, deed.key);
    const bool last =
        !deed.key.officer && keyring_count(r, deed.key.institution, deed.key.officer) == 1;
    if (!r->lives[deed.key.institution][deed.key.officer][0].there) {
        return "3.1";
    }
    if (deed.key.institution != deed.institution) {
        return "3.2";
    }
    if (deed.by_officer) {
        return "3.5";
    }
    if (deed.what == COUNCIL_KEY_ADD) {
        if (life->there) {
            return "3.4";
        }
        *life = (struct key_life){.there = true, .added = height};
        return NULL;
    }
    if (!life->there || life->revoked != 0 || last) {
        return !life->there ? "4.1" : life->revoked != 0 ? "4.2" : "4.3";
    }
    life->revoked = height;
    return NULL;
}

void keyring_restore(struct keyring *r, struct key_name key, uint64_t height)
{
    struct key_life *lives = r->lives[key.institution][0];
    for (uint32_t i = 0; i < SIM_KEYS; i++) {
        lives[i].revoked = lives[i].there && lives[i].revoked == 0 ? height : lives[i].revoked;
    }
    require(!lives[key.number].there);
    lives[key.number] = (struct key_life){.there = true, .added = height};
}

/* ---- what a node says ---- */

/* Of the party that has key 0 of this kind. */
static bool is_same(const struct keyring *r, struct key_name key, const struct ledger_party *party,
                    uint64_t height)
{
    size_t count = 0;
    for (key.number = 0; key.number < SIM_KEYS; key.number++) {
        const struct key_life *life = look(r, key);
        const uint64_t revoked = life->revoked <= height ? life->revoked : 0;
        uint8_t public[32];
        size_t i = 0;
        if (!life->there || life->added > height) {
            continue;
        }
        signing_public(key, public);
        while (i < party->key_count && memcmp(party->keys[i].public_key, public, 32) != 0) {
            i++;
        }
        if (i == party->key_count || party->keys[i].added_height != life->added ||
            party->keys[i].revoked_height != revoked) {
            return false;
        }
        count++;
    }
    return count == party->key_count;
}

static void check_members(const struct keyring *r, const struct machine *m, uint64_t height)
{
    size_t count = 0;
    uint32_t set = 0;
    const struct ledger_institution *all = ledger_institutions(m->ledger, &count);
    for (size_t i = 0; i < count; i++) {
        set |= UINT32_C(1) << (all[i].name.data[4] - '1'); /* "inst1" */
    }
    if (set != keyring_members(r, height + 1)) {
        violation(m->world, "on node %llu institutions %x take part after block %llu, and not %x",
                  (unsigned long long)m->id, set, (unsigned long long)height,
                  keyring_members(r, height + 1));
    }
}

void keyring_check(const struct keyring *r, const struct machine *m)
{
    const uint64_t height = ledger_head(m->ledger).height;
    check_members(r, m, height);
    for (uint32_t i = 0; i < 2 * SIM_INSTITUTIONS_MAX; i++) {
        const struct key_name key = {.institution = i / 2, .officer = i % 2 != 0};
        const struct key_life *first = look(r, key);
        const bool right = first->there && first->added <= height;
        struct ledger_party party = {.key_count = 0};
        const bool there = ledger_party_find(m->ledger, bytes_text(key_party(key)), &party);
        if (there != right || (there && !is_same(r, key, &party, height))) {
            violation(m->world, "node %llu has other keys of %s at height %llu than were recorded",
                      (unsigned long long)m->id, key_party(key), (unsigned long long)height);
        }
    }
}
