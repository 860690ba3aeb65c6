/* Who needs to know what of a contract, by its text alone:
 *
 *   a party that the text names      all rows and accounts that an event touches which it may sign
 *   everybody                        the rows and accounts that bear a party of theirs
 *
 * It may sign an event that is signed by it, or by anyone as `who` where the text says `who == it`.
 * To touch is to read or to write. Tables of other contracts (`uses`) give no sight. A table whose
 * rows bear no party is closed to everybody who is not named. */
#ifndef RULES_ACCESS_RIGHTS_H
#define RULES_ACCESS_RIGHTS_H

#include "rules/rules.h"

enum { RULES_SIGHT_ARENA_MAX = 8 << 20 }; /* at RULES_DECLS_MAX names */

struct rules_viewer {
    struct bytes name, party; /* as the text declares it: office = "zorgkantoor.midden" */
    const bool *tables;       /* by index in the program */
    const bool *families;
    const bool *events; /* of which it sees the whole decision: it may sign, or sees all touched */
};

struct rules_rights {
    const struct rules_viewer *viewers; /* in the order of their declaration */
    size_t viewer_count;
    /* By index in the program: whether a row, or an account, may bear a party. */
    const bool *table_bears, *family_bears;
};

/* All of it lives in the arena, and outlives the program. */
struct rules_rights rules_rights_of(const struct rules_program *program, struct arena *a);

#endif
