/* Static analysis that decides whether a contract can be given a grace period after a pause.
 *
 * A grace period evaluates signed events with an earlier `now`, and timers with a later one
 * (section 8.4 of the language). That is harmless where `now` only meets a deadline. The analysis
 * looks at one event at a time, and reports a risk where it cannot show that there is none. */
#ifndef RULES_TOOLS_GRACE_RISK_H
#define RULES_TOOLS_GRACE_RISK_H

#include "rules/rules.h"

enum rules_grace_risk_kind {
    RULES_GRACE_SAFE,
    RULES_GRACE_PRICE, /* a posting depends on `now`, and not only through a deadline */
    RULES_GRACE_TIMER, /* a timer may fail, or schedule nothing, because it fires late */
};

struct rules_grace_risk {
    enum rules_grace_risk_kind kind;
    struct bytes event; /* lives as long as the program */
    uint32_t line;
};

/* The first risk in the text. Any thread. */
struct rules_grace_risk rules_grace_risk(const struct rules_program *program);

#endif
