/* Finds the parties that a stored account or row refers to. */
#ifndef RULES_ACCESS_OWNERS_H
#define RULES_ACCESS_OWNERS_H

#include "base/arena.h"
#include "rules/rules.h"

struct rules_owners {
    void (*on_party)(void *ctx, struct bytes party); /* may be called repeatedly for one party */
    void *ctx;
    struct arena *arena; /* for decoded values */
};

/* Reports the parties in the key of an account or row. */
void rules_owners_of_key(const struct rules_program *program, struct bytes key,
                         const struct rules_owners *to);

/* Reports the parties in an account key, a row key or its first components, and in the stored row
 * unless that is NULL. The program is the newest version of the contract that owns the key. */
void rules_owners_of_stored(const struct rules_program *program, struct bytes key,
                            const struct bytes *row, const struct rules_owners *to);

/* Reports the parties in a row that an event has written, and in its key. */
void rules_owners_of_change(const struct rules_program *program,
                            const struct rules_row_change *change, const struct rules_owners *to);

/* Whether any field of the table, other than its keys, has a type that may hold a party. */
struct table;
bool rules_owners_in_fields(const struct table *t);

#endif
