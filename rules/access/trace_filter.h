/* Removes from a trace what depends on data that a reader may not see.
 *
 * This is information flow analysis (Denning and Denning, 1977) of the event's source: a statement
 * is hidden if it uses a hidden table, account family, argument or variable, or runs under a hidden
 * condition, and from there on so is whatever it writes. Pure; any thread. */
#ifndef RULES_ACCESS_TRACE_FILTER_H
#define RULES_ACCESS_TRACE_FILTER_H

#include "rules/rules.h"

/* The hidden inputs of one decision, by index in the program or event. */
struct rules_secrets {
    bool *tables, *families, *arguments;
    bool signer;
};

/* Appends the trace without the entries of hidden statements, and returns true if there are none.
 * Of a hidden `require` that failed, only what the outcome says is kept. Tables and families that
 * hidden statements write are added to `secrets`. */
bool rules_trace_filter(const struct rules_program *program, struct bytes event, struct bytes trace,
                        struct rules_secrets *secrets, struct buf *out);

/* Whether a hidden statement of the event stands on that line. Adds to `secrets` likewise. */
bool rules_trace_hides_line(const struct rules_program *program, struct bytes event, uint32_t line,
                            struct rules_secrets *secrets);

#endif
