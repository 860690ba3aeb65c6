/* Drives a run (rules_run_line) interactively: converts test steps to lines of an events file and
 * back, and evaluates expressions on the run's state. */
#ifndef RULES_TOOLS_INTERACTIVE_H
#define RULES_TOOLS_INTERACTIVE_H

#include "rules/rules.h"

enum rules_interactive_kind {
    RULES_INTERACTIVE_VALUE,
    RULES_INTERACTIVE_GIVEN,
    RULES_INTERACTIVE_WHEN,
    RULES_INTERACTIVE_THEN,
    RULES_INTERACTIVE_WAIT,
};

/* Views in the arena. */
struct rules_interactive {
    enum rules_interactive_kind kind;
    /* VALUE: canonical JSON. GIVEN: a whole line. WHEN: the arguments. THEN that does not hold: the
     * sides of its comparison as a list, if it has any. */
    struct bytes json;
    bool holds;               /* THEN */
    struct rules_time moment; /* WAIT */
    struct rules_diag diag;   /* after a failure; zero unless the compiler refused the text */
};

/* Evaluates one step, or else an expression, on the state of the run, which does not change.
 * INVALID: the compiler's message, or the fault. The arena must allow RULES_APPLY_ARENA_MAX. */
err rules_interactive_read(struct rules_run *run, struct bytes text, struct rules_time now,
                           struct arena *arena, struct rules_interactive *ret,
                           struct errtext *reterr) ERR_MUST_USE;

/* Appends the step of a test, without `at` and `rejected`, for a line that a run has taken.
 * Returns false if the line is neither an event nor a `given`, or if a test cannot express it. */
bool rules_interactive_step(const struct rules_program *program, struct bytes line,
                            struct buf *out);

/* Appends `balance(purse["ann"]) == 12.00 EUR` for the key of an account. Returns false if the
 * program has no such account. */
bool rules_interactive_balance(const struct rules_program *program, struct bytes key,
                               int64_t quanta, struct buf *out);

#endif
