/* What the contract registry.directory says about a people list. Reasons of failures are in the
 * session's `why`. */
#ifndef APPS_COMMON_DIRECTORY_REGISTRY_H
#define APPS_COMMON_DIRECTORY_REGISTRY_H

#include "apps/common/directory/commitment.h"
#include "base/limits.h"
#include "clients/core/contract_fetch.h"

#define REGISTRY_CONTRACT "registry.directory"

enum { PARTY_SIZE = NAME_BYTES_MAX + 1 };

/* A party, then the earlier holders of its roles, latest first. */
struct succession {
    char parties[LAW_VERSIONS_MAX + 1][PARTY_SIZE];
    size_t count;
};

err succession_find(struct law *law, const char *party, struct succession *ret) ERR_MUST_USE;
bool succession_has(const struct succession *line, const char *party);

struct registration {
    bool has_registry; /* the ledger has the contract, so every store registers */
    bool registered;   /* otherwise the rest is zero */
    char owner[PARTY_SIZE], checker[PARTY_SIZE], predecessor[PARTY_SIZE];
    int64_t opened_s;
    bool loading;   /* the first load is unfinished */
    bool irregular; /* it ignores a predecessor's list, so its exemption and checker do not count */
    /* The owners of other lists whose disputes count, because this one has not inherited them: as
     * when its owner returns to office, and continues the list of her earlier term. */
    struct succession interim;
};

/* That of the first in the succession who has one. A ledger without the contract has none. */
err registration_find(struct law *law, const struct succession *line,
                      struct registration *ret) ERR_MUST_USE;

/* The code with which a successor continues this list; a random one if it is not registered. */
err registration_code(const struct law *law, const struct registration *r,
                      char ret[COMMITMENT_TEXT_SIZE]) ERR_MUST_USE;

enum account_state {
    ACCOUNT_PAYABLE, /* also: any account of an unregistered list, and a party without one */
    ACCOUNT_WAITING,
    ACCOUNT_DISPUTED,
};

struct account_status {
    enum account_state state;
    int32_t payable_from; /* if waiting: the day, in the contract's time zone */
    int64_t payable_s;    /* the same as Unix time; 0: confirmed, or of the first load */
    int64_t changed_s;    /* Unix time at which the ledger got this account; 0: unregistered */
};

struct registry_entry {
    char party[PARTY_SIZE];
    int64_t no;
    struct commitment commitment;
    struct account_status status;
    bool erased; /* she is not in the list */
};

/* All zero: none. */
struct registry_entries {
    struct registry_entry **list;
    size_t count, capacity;
    bool partial; /* the node may have hidden some */
    struct map by_party;
    json_t *objections; /* {party: [{owner, role}]}, in all lists; NULL without an `interim` */
};

/* Adds the entries that the profile may read: all, or only that of `who`. */
err registry_entries_read(struct law *law, const struct registration *r, const char *who,
                          struct registry_entries *entries) ERR_MUST_USE;

/* NULL if there is none. */
const struct registry_entry *registry_entries_find(const struct registry_entries *entries,
                                                   const char *party);

/* The same, but returns NULL if the person is erased. */
const struct registry_entry *registry_entries_listed(const struct registry_entries *entries,
                                                     const char *party);

void registry_entries_done(struct registry_entries *entries);

/* The day of a Unix time in the contract's time zone. */
int32_t registry_day(const struct law *law, int64_t seconds);

#endif
