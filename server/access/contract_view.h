/* One caller's view of one contract. Rows are decoded with the newest version; inferred rights and
 * the read policy are those of the version in force today, and are cached. For this folder only.
 * Loop thread only. */
#ifndef SERVER_ACCESS_CONTRACT_VIEW_H
#define SERVER_ACCESS_CONTRACT_VIEW_H

#include "server/access/access_control.h"

/* Refers to itself, so it must not be copied. Valid until the next block. */
struct contract_view {
    const struct principal *s;
    struct ledger_contract contract; /* in force; the book's event rights use its indexes */
    struct rules_permissions book;
    struct rules_reader who;
    struct rules_policy_reader reader; /* set if there is a policy */
    struct bytes parties[IDENTITY_PARTIES_MAX];
};

/* Returns false if there is no such contract. */
bool view_open(const struct principal *s, struct bytes contract, struct contract_view *ret);

/* Opens the contract that owns a stored key or key prefix, and describes the key as an item.
 * Returns false for an issuance account or an unknown key. */
bool view_open_key(const struct principal *s, struct bytes key, struct contract_view *ret,
                   struct rules_item *ret_item);

/* The same for the table of a place. Returns false if the place is invalid. */
bool view_open_table(const struct principal *s, const struct ledger_place *place,
                     struct contract_view *ret, struct rules_subject *ret_table);

/* Returns how much of the subject the read policy opens to the caller. */
enum rules_reach view_policy_reach(const struct contract_view *v,
                                   const struct rules_subject *subject);

/* The same with inferred rights and grants. */
enum rules_reach view_reach(const struct contract_view *v, const struct rules_subject *subject);

/* Whether the policy marks data as sensitive, and strict reads protect them. */
bool view_sensitive(const struct contract_view *v);

/* Whether the event touches a secret table of this contract. If the contract has secret tables, an
 * event that today's version lacks is assumed to. */
bool view_event_secret(const struct contract_view *v, struct bytes action);

/* Whether it is a secret table of which the caller does not read every row. */
bool view_keeps_secret(const struct contract_view *v, const struct rules_subject *table);

#endif
