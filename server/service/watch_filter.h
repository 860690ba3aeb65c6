/* Which records a watcher has asked for. A filter only takes away from what the caller sees: it
 * looks at effects after access_control.h has chosen them, and has no say in how far a message
 * gets, so that no position tells of a record that matched and is not shown. Loop thread only. */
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

/* All zero: every record. */
struct watch_filter {
    struct arena arena; /* of its lists */
    struct watch_names contracts, actions, parties;
    struct watch_account *accounts;
    size_t account_count;
    unsigned ends; /* a bit for each enum end; 0: all */
};

/* Copies the lists of a request of at most QUERY_BYTES_MAX. INVALID; NOT_FOUND: the contract of an
 * account. Whatever the end, the caller calls watch_filter_done. */
err watch_filter_init(struct watch_filter *f, const struct watch_request *q, const struct ledger *l,
                      struct errtext *reterr) ERR_MUST_USE;
void watch_filter_done(struct watch_filter *f);

/* NOT_FOUND: a contract or action that the ledger does not know. The arena is scratch space. */
err watch_filter_check_names(const struct watch_filter *f, const struct ledger *l, struct arena *a,
                             struct errtext *reterr) ERR_MUST_USE;

/* Whether the filter admits an action whose records the caller does not see whole. It depends on
 * contracts and read rights, not on what was recorded. governance: whether the contract "ledger"
 * counts. The arena is scratch space. */
bool watch_filter_filtered(const struct watch_filter *f, const struct principal *who,
                           bool governance, struct arena *a);

/* False, with *no: the caller would see only some postings of an account. Else all are noted. */
bool watch_filter_permit(const struct watch_filter *f, const struct principal *who,
                         struct refusal *no);

/* Whether contract, action and end are wanted. */
bool watch_filter_event(const struct watch_filter *f, const struct watch_entry *entry);

/* Whether the effects are, which must be those that the caller sees. */
bool watch_filter_effects(const struct watch_filter *f, const struct principal *who,
                          const struct watch_entry *entry);

#endif
