/* Static analysis that finds where an event can fail at run time although it compiles and its
 * examples pass. It is advisory: no outcome depends on it.
 *
 * A row is *guarded* if earlier code in the same event implies that it exists: `has` or `in` in a
 * require, an `if`, `&&`, `||`, `?:`, `all` or `filter`; a write or an earlier read of it; the scan
 * that produced it. Definitions and `let` are expanded. Other events are not considered. */
#ifndef RULES_TOOLS_LINT_H
#define RULES_TOOLS_LINT_H

#include "rules/rules.h"

enum rules_lint_kind {
    RULES_LINT_ROW,      /* a row is read, or a field of it written, without a guard: a fault */
    RULES_LINT_MONEY,    /* an account with a limit is debited, its balance unasked: clause 0.4 */
    RULES_LINT_FULL,     /* a row may be new in a table with a `max`: clause 0.5 */
    RULES_LINT_REQUIRE,  /* a require that does not follow from what came before */
    RULES_LINT_MULTIPLY, /* a timer schedules its own event inside a loop, or twice */
};

struct rules_lint_finding {
    enum rules_lint_kind kind;
    uint32_t line;
    struct bytes what;   /* as written: the row, the account, the table, the condition */
    struct bytes inside; /* the definition in which it stands, or empty; line is that of its use */
};

/* Reports the risks of event `index` in order of execution, equal ones once. The views are valid
 * during the call. In a text of thousands of conditions an event's guards may be missed. Any
 * thread. */
void rules_lint(const struct rules_program *program, size_t index, void *to,
                void (*on_risk)(void *to, const struct rules_lint_finding *risk));

#endif
