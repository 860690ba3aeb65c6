/* The trial balance: the totals that accounts.h keeps of every family. */
#include <stdlib.h>

#include "base/require.h"
#include "ledger/state/state.h"
#include "ledger/tables/read.h"

enum { TRIAL_LINES_MAX = 8192 }; /* families of all contracts: far below in practice */

static bool measure_of(const struct ledger *l, const struct ledger_trial_line *line,
                       struct rules_measure *ret)
{
    const struct ledger_contract *contract =
        contracts_find(&l->contracts, line->contract, 0, next_height(l));
    size_t count = contract == NULL ? 0 : rules_program_facts(contract->program)->family_count;
    for (size_t i = 0; i < count; i++) {
        const struct rules_family_facts *family = rules_program_family(contract->program, i);
        if (bytes_equal(family->name, line->family)) {
            *ret = family->measure;
            return true;
        }
    }
    return false;
}

/* name: contract 00 family */
static err line_make(const struct ledger *l, struct bytes name, const struct account_family *family,
                     struct arena *a, struct ledger_trial_line *ret, struct errtext *reterr)
{
    struct rules_measure measure;
    struct ledger_trial_line line = {.accounts = family->accounts};
    if (!keep(a, name, &name)) {
        return no_room(reterr);
    }
    size_t contract = strnlen((const char *)name.data, name.size - 1);
    line.contract = bytes_of(name.data, contract);
    line.family = bytes_of(name.data + contract + 1, name.size - contract - 1);
    if (!measure_of(l, &line, &measure)) {
        return err_fail(reterr, ERR_CORRUPT, "an account belongs to no family of a contract");
    }
    if (family->debits < INT64_MIN || family->credits > INT64_MAX) {
        return err_fail(reterr, ERR_LIMIT, "the balances of %.*s add up beyond 64 bits",
                        (int)line.family.size, (const char *)line.family.data);
    }
    line.debits = (int64_t)family->debits;
    line.credits = (int64_t)family->credits;
    struct buf text;
    buf_init(&text, 256);
    rules_amount_print(measure, line.debits, &text);
    bool kept = keep(a, buf_bytes(&text), &line.debits_amount);
    buf_clear(&text);
    rules_amount_print(measure, line.credits, &text);
    kept = kept && keep(a, buf_bytes(&text), &line.credits_amount) &&
           keep(a, bytes_text(measure.unit), &line.measure);
    buf_done(&text);
    *ret = line;
    return kept ? err_ok() : no_room(reterr);
}

static int by_name(const void *left, const void *right)
{
    const struct ledger_trial_line *l = left;
    const struct ledger_trial_line *r = right;
    int order = bytes_compare(l->contract, r->contract);
    return order != 0 ? order : bytes_compare(l->family, r->family);
}

err ledger_query_trial(const struct ledger *l, struct arena *a, struct ledger_trial *ret,
                       struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    const struct map *families = &l->accounts.families;
    struct ledger_trial trial = {.lines = arena_try(a, families->count + 1, sizeof(*trial.lines))};
    size_t at = 0;
    struct bytes name;
    void *family;
    if (trial.lines == NULL) {
        return no_room(reterr);
    }
    while (map_next(families, &at, &name, &family)) {
        if (((const struct account_family *)family)->accounts > 0) {
            if (trial.count == TRIAL_LINES_MAX) {
                return no_room(reterr);
            }
            TRY(line_make(l, name, family, a, &trial.lines[trial.count], reterr));
            trial.count++;
        }
    }
    qsort(trial.lines, trial.count, sizeof(*trial.lines), by_name);
    *ret = trial;
    return err_ok();
}
