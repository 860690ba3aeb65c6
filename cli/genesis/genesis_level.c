#include "cli/genesis/genesis_level.h"

#include <stdio.h>
#include <string.h>

#include "cli/common/policy_level.h"
#include "cli/genesis/genesis_spec.h"
#include "ledger/state/level.h"

static err level_parse(const char *asked, uint32_t *ret, struct errtext *reterr)
{
    char number[12];
    for (uint32_t level = 1; level <= LEVEL_KNOWN; level++) {
        (void)snprintf(number, sizeof number, "%u", level);
        if (strcmp(asked, number) == 0) {
            *ret = level;
            return err_ok();
        }
    }
    return err_fail(reterr, ERR_INVALID, "--level '%s': this release knows the levels 1 to %d",
                    asked, LEVEL_KNOWN);
}

err genesis_level_given(const struct given *g, struct genesis *to, struct arena *a,
                        struct errtext *reterr)
{
    const char *asked = given_value(g, "level");
    if (asked != NULL) {
        TRY(level_parse(asked, &to->level, reterr));
    }
    const struct ledger_level_facts *facts = ledger_level_facts(to->level);
    to->draft = (to->draft || given_has(g, "draft")) && (facts == NULL || facts->draft);
    to->strict_reads = to->strict_reads || given_has(g, "strict-reads");
    if (to->level < LEVEL_3 && to->strict_reads) {
        return err_fail(reterr, ERR_INVALID, "strict reads need feature level 3: add --level 3");
    }
    TRY(genesis_spec_choose_versions(to, a, reterr));
    for (uint32_t i = 0; i < to->contract_count; i++) {
        const err e = policy_level_check(to->policies[i], to->level, reterr);
        if (failed(e)) {
            return err_wrapf(reterr, e, "contract %u", i + 1);
        }
    }
    if (to->level < LEVEL_3 && genesis_annex_count(to) > 0) {
        (void)complain(EXIT_DONE, "read policies were left out: they need feature level 3");
        memset(to->policies, 0, sizeof to->policies);
    }
    if (to->contract_count + genesis_annex_count(to) > GENESIS_CONTRACTS_MAX) {
        return err_fail(reterr, ERR_INVALID,
                        "too many contracts and read policies: a genesis holds %d in all; deploy "
                        "the others later",
                        GENESIS_CONTRACTS_MAX - to->strict_reads);
    }
    return to->level < LEVEL_3 ? err_ok() : genesis_spec_check_policies(to, reterr);
}

err genesis_level_check(const struct genesis *g, struct errtext *reterr)
{
    const uint32_t level = g->level == 0 ? 1 : g->level;
    const struct ledger_level_facts *facts = ledger_level_facts(level);
    if (facts == NULL) {
        return err_fail(
            reterr, ERR_UNSUPPORTED,
            "it founds a ledger of level %u, and this release knows the levels 1 to %d: "
            "install the release with which it was made",
            level, LEVEL_KNOWN);
    }
    if (facts->draft && !g->draft) {
        return err_fail(reterr, ERR_INVALID,
                        "level %u (%s) is a draft until release %s: what it decides may still "
                        "change, and then no later release reads a ledger founded now. For a test "
                        "ledger add --draft, which marks it permanently",
                        level, facts->brings, facts->release);
    }
    return err_ok();
}
