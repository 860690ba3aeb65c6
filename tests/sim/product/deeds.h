/* What institutions ask the ledger for stands in the numbers of their requests: the same question
 * is the same request in every history. */
#ifndef TESTS_SIM_PRODUCT_DEEDS_H
#define TESTS_SIM_PRODUCT_DEEDS_H

#include <stddef.h>
#include <stdint.h>

#include "base/buf.h"

/* Changes of the node table (officer.c). */
enum member_what { MEMBER_ADD, MEMBER_PROMOTE, MEMBER_DEMOTE, MEMBER_REMOVE, MEMBER_REPLACE };
struct member_deed {
    enum member_what what;
    uint32_t epoch;
    uint64_t node;   /* whose: 1, 2, ... in the epoch; ADD: the institution that gets it, or 0 */
    uint64_t fresh;  /* the node that comes; 0: none does */
    uint64_t serial; /* asked for so many times before */
    uint32_t opener; /* the institution that proposes it, 1, 2, ...; 0: most have signed it */
};
#define MEMBER_NUMBERS (UINT64_C(1) << 40)

uint64_t member_number(struct member_deed deed);
struct member_deed member_deed_of(uint64_t number);

/* Its action, with the arguments of the change. Static text. */
const char *member_event(struct member_deed deed, struct bytes change, struct buf *ret_args);

/* The ledger's level (releases.c). */
struct raise_deed {
    uint32_t level;
    bool draft;
    bool enough; /* a majority of institutions has signed */
    uint64_t serial;
};
#define RAISE_NUMBERS (UINT64_C(1) << 41)

uint64_t raise_number(struct raise_deed deed);
struct raise_deed raise_deed_of(uint64_t number);
/* Whether it may ever be accepted. */
bool raise_is_right(struct raise_deed deed);

/* Proposals and votes of pruning.c. The lowest three bits are the institution that signs. */
#define PRUNING_NUMBERS (RAISE_NUMBERS | UINT64_C(1) << 39)

/* A key of an institution, or of its officer. */
struct key_name {
    uint32_t institution; /* 0, 1, ... */
    bool officer;
    uint32_t number; /* 0: that of the genesis */
};
enum { SIM_KEYS = 16 }; /* each has so many, one after the other */

/* What they decide (council.c). */
enum council_what {
    COUNCIL_PROPOSE, /* that a setting gets another value */
    COUNCIL_VOTE,
    COUNCIL_WITHDRAW,
    COUNCIL_CHANGE, /* a setting, without a vote: several have signed */
    COUNCIL_KEY_ADD,
    COUNCIL_KEY_REVOKE,
};
enum council_about {
    ABOUT_SETTING,
    ABOUT_KEYS, /* an institution that has lost its keys gets another one */
    ABOUT_JOIN, /* another institution joins, */
    ABOUT_LEAVE,
    ABOUT_NODES, /* a member_deed that is proposed */
    ABOUT_BRAKE,
};
#define SWARM_CONTRACT "test.swarm"
enum { BRIEF_GRACE_S = 2 };
enum brake_deed { /* on that contract (swarm.h) */
                  DEED_PAUSE,
                  DEED_RESUME_AT_ONCE,
                  DEED_RESUME_BRIEF_GRACE,
                  DEED_RESUME_DEFAULT_GRACE,
                  DEED_CANCEL_ALL,
                  DEED_CANCEL_BREED,
                  BRAKE_DEEDS,
};
struct council_deed {
    enum council_what what;
    uint32_t institution;     /* 0, 1, ...: who signs; CHANGE: so many do, the first ones */
    enum council_about about; /* PROPOSE, CHANGE */
    uint32_t setting, value;  /* ABOUT_SETTING: see below */
    struct member_deed node;  /* ABOUT_NODES */
    enum brake_deed brake;    /* ABOUT_BRAKE */
    struct key_name key;      /* KEY_ADD, KEY_REVOKE, ABOUT_KEYS; others: whom it is about */
    bool by_officer;          /* KEY_ADD, KEY_REVOKE: it signs, which is not enough */
    uint32_t proposal;        /* VOTE, WITHDRAW: its number in the ledger, below 256 */
    uint32_t ballot;          /* VOTE: enum ledger_ballot; 0: a word that is none */
    uint32_t week, closes;    /* PROPOSE: weeks that have passed; seconds besides, below 1024 */
    uint32_t from;            /* PROPOSE: so many seconds after that, and one; 0: at once */
    uint32_t after;           /* PROPOSE without `from`: its predecessor, or 0 */
    uint32_t serial;          /* tells apart what is asked for again, below 64 */
};
enum { COUNCIL_AFTER_MAX = 47 }; /* it takes the bits of `ballot` and `from` */
#define COUNCIL_NUMBERS (UINT64_C(3) << 40)

uint64_t council_number(struct council_deed deed);

/* Also of a change of nodes that is proposed. */
struct council_deed council_deed_of(uint64_t number);

/* Action and arguments of its request, with the CA of whom it is about; for whom it is signed;
 * whose key that is. Static texts. */
const char *council_event(struct council_deed deed, struct bytes authority, struct buf *ret_args);
const char *council_party(struct council_deed deed);
const char *key_party(struct key_name key);

/* Of the history, as Unix time. */
#define WEEK_S (INT64_C(7) * 86400)
int64_t council_seconds(uint32_t weeks, uint32_t seconds);

/* All settings of a ledger. The first ones may change: nothing else here depends on them. One more
 * is asked for that is none. */
enum { COUNCIL_SETTINGS = 14, COUNCIL_SETTINGS_CHANGED = 6, COUNCIL_VALUES = 4 };
struct council_setting {
    const char *name;
    const char *values[COUNCIL_VALUES]; /* that of the genesis first; the last one is refused */
};
const struct council_setting *council_setting(uint32_t setting);

/* And recovery documents, which recover.c makes. */
#define RECOVERY_NUMBERS (UINT64_C(1) << 42)

#endif
