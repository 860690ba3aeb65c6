/* Selects the records that a watcher has asked for. A filter only narrows what the caller may read:
 * it sees effects after access_control.h has filtered them. It does not influence how far a message
 * advances, so no position reveals a hidden record that matched. Loop thread only. */
#ifndef SERVER_WATCH_FILTER_H
#define SERVER_WATCH_FILTER_H

#include "base/arena.h"
#include "proto/service.h"
#include "server/access/access_control.h"

struct watch_names {
    struct bytes *items;
    size_t count;
};

struct watch_account {
    struct ledger_place place;
    struct bytes family, keys; /* as effects name it */
};

/* An all-zero filter matches every record. */
struct watch_filter {
    struct arena arena; /* of its lists */
    struct watch_names contracts, actions, parties;
    struct watch_account *accounts;
    size_t account_count;
    unsigned ends; /* a bit for each enum end; 0: all */
};

/* Copies the lists of a request of at most QUERY_BYTES_MAX. Fails with INVALID, or with NOT_FOUND
 * if an account's contract is unknown. Call watch_filter_done also after a failure. */
err watch_filter_init(struct watch_filter *f, const struct watch_request *q, const struct ledger *l,
                      struct errtext *reterr) ERR_MUST_USE;
void watch_filter_done(struct watch_filter *f);

/* Fails with NOT_FOUND if the ledger does not know a contract or action. The arena is scratch
 * space. */
err watch_filter_check_names(const struct watch_filter *f, const struct ledger *l, struct arena *a,
                             struct errtext *reterr) ERR_MUST_USE;

/* Whether the filter admits an action whose records the caller does not see whole. It depends on
 * contracts and read rights, not on what was recorded. `governance` says whether the contract
 * "ledger" counts. The arena is scratch space. */
bool watch_filter_filtered(const struct watch_filter *f, const struct principal *who,
                           bool governance, struct arena *a);

/* Returns false, with a refusal in *no, if the caller may not read one of the accounts. Otherwise
 * logs the read of all of them. */
bool watch_filter_permit(const struct watch_filter *f, const struct principal *who,
                         struct refusal *no);

/* Whether the entry's contract, action and end match. */
bool watch_filter_event(const struct watch_filter *f, const struct watch_entry *entry);

/* Whether the entry's effects match. They must already be filtered for the caller. */
bool watch_filter_effects(const struct watch_filter *f, const struct principal *who,
                          const struct watch_entry *entry);

#endif
