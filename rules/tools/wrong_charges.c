#include "rules/tools/wrong_charges.h"

#include <stdio.h>

#include "rules/host/exempt.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"
#include "rules/tools/quotients.h"
#include "rules/tools/timer_chains.h"

struct search {
    const struct rules_program *program;
    struct rules_diag *diag; /* its line is 0 until something is found */
};

/* False if an earlier finding stands. */
static bool point_at(const struct search *s, uint32_t token)
{
    if (s->diag->line > 0) {
        return false;
    }
    compile_locate(s->program->facts.text, s->program->tokens[token].offset, s->diag);
    return true;
}

static void on_quotient(void *to, uint32_t token)
{
    const struct search *s = to;
    if (point_at(s, token)) {
        (void)snprintf(s->diag->message, sizeof s->diag->message,
                       "this division of whole numbers loses its remainder, and an amount is "
                       "computed from it; multiply first, as in round(fee * a / b, EUR, half_up), "
                       "or count whole units with round(a * 100 pct / b, int, down)");
    }
}

static void on_stale_term(void *to, const struct rules_stale_term *stale)
{
    const struct search *s = to;
    if (point_at(s, stale->token)) {
        (void)snprintf(s->diag->message, sizeof s->diag->message,
                       "this timer recurs without `dated`, so it never sees a later value of "
                       "'%.*s'; give it `dated day(now, ZONE)`, or name the day whose value you "
                       "mean: %.*s[DAY]",
                       BYTES_ARG(stale->term), BYTES_ARG(stale->term));
    }
}

err rules_charges_check(const struct rules_program *program, struct rules_diag *reterr)
{
    struct search s = {program, reterr};
    *reterr = (struct rules_diag){.line = 0};
    if (rules_is_exempt(program)) {
        return err_ok();
    }
    for (size_t i = 0; i < program->event_count; i++) {
        rules_truncated_quotients(program, i, &s, on_quotient);
    }
    rules_stale_terms(program, &s, on_stale_term);
    return reterr->line == 0 ? err_ok() : (err){ERR_INVALID};
}
