/* What a reader needs to know about an event: its clauses, and who may sign it. The texts live as
 * long as both the program and the arena. */
#ifndef RULES_TOOLS_EVENT_SUMMARY_H
#define RULES_TOOLS_EVENT_SUMMARY_H

#include "base/arena.h"
#include "rules/rules.h"

struct rules_text_list {
    struct bytes text;
    struct rules_text_list *next;
};

/* The lists are in the order of the source, and have no duplicates. */
struct rules_event_summary {
    struct rules_text_list *clauses; /* their numbers */
    /* Only for an event that is `signed by anyone`: */
    struct rules_text_list *one_of;  /* the parties, if a condition admits no other signer */
    struct rules_text_list *reasons; /* of the other conditions on the signer */
};

struct rules_event_summary rules_event_summary(const struct rules_program *program, size_t event,
                                               struct arena *a);

#endif
