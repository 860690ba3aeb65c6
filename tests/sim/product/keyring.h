/* Who takes part, and has had which key since when, by what the ledger has recorded, and without
 * its code. What is written in a block counts from the next one on. */
#ifndef TESTS_SIM_PRODUCT_KEYRING_H
#define TESTS_SIM_PRODUCT_KEYRING_H

#include "proto/reason.h"
#include "tests/sim/product/deeds.h"
#include "tests/sim/product/machine.h"

struct keyring {
    struct key_life {
        bool there;
        uint64_t added, revoked;                 /* heights; genesis: 0; it counts: 0 */
    } lives[SIM_INSTITUTIONS_MAX][2][SIM_KEYS];  /* governance keys, then those of officers */
    struct key_life seats[SIM_INSTITUTIONS_MAX]; /* when they joined and left */
};

void keyring_found(struct keyring *r, uint32_t institutions);

/* Blocks above this height are gone. */
void keyring_cut(struct keyring *r, uint64_t height);

/* The institutions that take part in a block of that height, by bit; UINT64_MAX: now, this block
 * included. */
uint32_t keyring_members(const struct keyring *r, uint64_t height);

/* Another one joins, with its first governance key; one leaves. */
void keyring_join(struct keyring *r, uint32_t institution, uint64_t height);
void keyring_leave(struct keyring *r, uint32_t institution, uint64_t height);

/* What a block of that height says of a signature: NONE, UNKNOWN_KEY or KEY_REVOKED. */
enum reason keyring_judge(const struct keyring *r, struct key_name key, uint64_t height);

/* Whether it is or ever was somebody's, this block included. */
bool keyring_has(const struct keyring *r, struct key_name key);

/* The last one that counts, or the last one that did. */
struct key_name keyring_newest(const struct keyring *r, uint32_t institution, bool officer);

/* The first one of the same party that was revoked, into *key; false: none was. */
bool keyring_revoked(const struct keyring *r, struct key_name *key);

/* How many of a party count; which of them it has had longest. */
uint32_t keyring_count(const struct keyring *r, uint32_t institution, bool officer);
uint32_t keyring_oldest(const struct keyring *r, uint32_t institution, bool officer);

/* The first one that it never had; SIM_KEYS: it had them all. */
uint32_t keyring_unused(const struct keyring *r, uint32_t institution, bool officer);

/* Adds or revokes a key, or says by which clause of ledger/state/govern.h that is rejected. */
const char *keyring_decide(struct keyring *r, struct council_deed deed, uint64_t height);

/* Gives an institution this governance key, and ends all others. */
void keyring_restore(struct keyring *r, struct key_name key, uint64_t height);

/* The machine's ledger must have the same members and keys. */
void keyring_check(const struct keyring *r, const struct machine *m);

#endif
