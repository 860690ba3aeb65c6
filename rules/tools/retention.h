/* What a contract's text says about the end of its data (docs/reference/contracts/retention.md). */
#ifndef RULES_TOOLS_RETENTION_H
#define RULES_TOOLS_RETENTION_H

#include "base/limits.h"
#include "rules/rules.h"

#define RULES_FLOOR_TABLE "retention_floor"

/* The kinds of data that have a floor each. There are none if the contract has no retention. */
struct rules_retention_kinds {
    const struct bytes *words;
    size_t count;
};

struct rules_retention_kinds rules_retention_kinds(const struct rules_program *program);

/* The tables that the retention commands read, so that a read policy must publish them. */
#define RULES_RETENTION_PUBLIC                                                                     \
    "retention_floor, floor_consent, hold_count, retention_count, retention_sweep"

/* A read policy's statement that publishes the tables in the argument. */
#define RULES_RETENTION_ALLOW "allow \"Floors and counts are public\" on table %s to everybody"

/* An event forget_TABLE, whose arguments are that table's first keys. Views of the program. */
struct rules_forgetter {
    const struct rules_event_facts *event;
    size_t table; /* its index */
    struct bytes arguments[RULES_KEYS_MAX];
};

/* Returns false if the event with that index is not a forget_ event. */
bool rules_forgetter(const struct rules_program *program, size_t event,
                     struct rules_forgetter *ret);

/* Whether an event of that name removes expired rows. */
bool rules_is_retention_event(struct bytes name);

/* Whether the first key of the account family with that index is a party. */
bool rules_family_is_personal(const struct rules_program *program, size_t family);

/* An event sweep_TABLE, and the kind of the floor that it applies. Views of the program. */
struct rules_sweeper {
    const struct rules_event_facts *event;
    struct bytes kind;
};

/* False if the table with that index has no such event. */
bool rules_sweeper(const struct rules_program *program, size_t table, struct rules_sweeper *ret);

/* The name of a table's key or field if it is a date or a timestamp, or else empty. Keys come
 * first. */
struct bytes rules_date_column(const struct rules_program *program, size_t table, size_t column);

/* Whether it is one of the contract's own tables, and a row can name a party. */
bool rules_table_is_personal(const struct rules_program *program, size_t table);

#endif
