/* What ends the rows of a table, for a retention schedule. The texts live as long as both the
 * program and the arena. */
#ifndef RULES_TOOLS_TABLE_END_H
#define RULES_TOOLS_TABLE_END_H

#include "rules/rules.h"

/* If several apply, the first one. */
enum rules_table_fate {
    RULES_TABLE_EXPIRES, /* a forget_ event removes its rows */
    RULES_TABLE_CURSOR,  /* a sweep_ event removes its only row at the end of a pass */
    RULES_TABLE_REMOVED, /* it has no period, but other events remove rows */
    RULES_TABLE_STAYS,   /* no event removes a row */
};

struct rules_remover {
    struct bytes event, clause, title;
    struct bytes kind; /* of the floor that a forget_ event reads; empty if that is not known */
    struct bytes
        start; /* of its period, by the comment `// Period starts: TABLE "…"`; may be empty */
};

struct rules_table_end {
    enum rules_table_fate fate;
    /* The events that decide the fate, in the order of the text, but forget_TABLE first. */
    const struct rules_remover *removers;
    size_t remover_count;
    /* The author's words in `keep … forever` or `keep … until`, unless the events refute them. */
    struct bytes forever, until;
};

struct arena;

/* For one of the contract's own tables. */
struct rules_table_end rules_table_end(const struct rules_program *program, size_t table,
                                       struct arena *a);

#endif
