/* Looks up what a contract declares, for hosts that enforce read permissions. Views live as long as
 * the program. */
#ifndef RULES_ACCESS_SUBJECTS_H
#define RULES_ACCESS_SUBJECTS_H

#include "rules/access/policy.h"

/* A table or account family. */
struct rules_declared {
    struct rules_subject subject;
    size_t index;        /* in the program */
    struct bytes prefix; /* of its stored keys; empty if nothing has that name */
};

struct rules_declared rules_declared_find(const struct rules_program *program, struct bytes name);

/* Returns the name of an argument. The event must exist, and index must be below its arg_count. */
struct bytes rules_argument_name(const struct rules_program *program, struct bytes event,
                                 size_t index);

/* Sets an item's keys and fields from {"key":[...],"row":{...}}. Returns false if the row is too
 * large. */
bool rules_item_parse_row(struct bytes json, struct arena *a, struct rules_item *item);

#endif
