/* Read permissions, derived from the contract source alone:
 *
 *   a party named in the source   all rows and accounts read or written by events it may sign
 *   every reader                  the rows and accounts that refer to one of its parties
 *
 * A party may sign an event that is signed by it, or by anyone as `who` where the source says `who
 * == it`. Tables of other contracts (`uses`) grant no permission. A table whose rows refer to no
 * party is readable only by named parties. A read policy's `only` removes permissions of the first
 * kind. Its `secret` removes both kinds: the rows of such a table refer to nobody. */
#ifndef RULES_ACCESS_RIGHTS_H
#define RULES_ACCESS_RIGHTS_H

#include "rules/rules.h"

enum { RULES_RIGHTS_ARENA_MAX = 8 << 20 }; /* at RULES_DECLS_MAX names */

struct rules_viewer {
    struct bytes name, party; /* as the text declares it: office = "zorgkantoor.midden" */
    const bool *tables;       /* by index in the program */
    const bool *families;
    /* Whose decisions it reads in full: it may sign them, or reads all that they touch. */
    const bool *events;
};

struct rules_rights {
    const struct rules_viewer *viewers; /* in the order of their declaration */
    size_t viewer_count;
    /* By index in the program: whether a row, or an account, may refer to a party. */
    const bool *table_has_party, *family_has_party;
    /* The secret tables, and the events that touch one. Both are NULL if there is none. */
    const bool *table_secret, *event_secret;
};

/* Infers the permissions of a program. The result lives in the arena, and outlives the program. */
struct rules_rights rules_rights_of(const struct rules_program *program, struct arena *a);

struct rules_policy;

/* The same, less what the program's policy removes: the data, and the decision of each event that
 * touches it. `policy` is NULL if there is none, or if its `source` does not compile. Such a source
 * leaves header parties nothing if its language has `only`, and makes every table secret if it has
 * `secret`. */
struct rules_rights rules_rights_under(const struct rules_program *program, struct bytes source,
                                       const struct rules_policy *policy, struct arena *a);

#endif
