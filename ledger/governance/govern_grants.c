/* Grants a party more read permissions than a contract's text gives, until a day
 * (ledger/state/grants.h). */
#include "ledger/governance/govern_deed.h"
#include "ledger/state/days.h"
#include "ledger/state/grants.h"
#include "ledger/state/outcome.h"
#include "rules/model/civil.h"

static bool has_place(const struct rules_program *program, struct bytes place)
{
    const struct rules_facts *f = rules_program_facts(program);
    bool found = bytes_equal(place, bytes_text(GRANT_WHOLE));
    for (size_t i = 0; i < f->table_count && !found; i++) {
        found = bytes_equal(rules_program_table(program, i)->name, place);
    }
    for (size_t i = 0; i < f->family_count && !found; i++) {
        found = bytes_equal(rules_program_family(program, i)->name, place);
    }
    return found;
}

static void place_check(struct deed *d, const struct ledger_grant *grant)
{
    const struct ledger_contract *c =
        contracts_find(&d->l->contracts, grant->contract, 0, d->l->apply.head.height);
    if (bytes_equal(grant->contract, bytes_text(GOVERNANCE_CONTRACT))) {
        if (!bytes_equal(grant->place, bytes_text(GRANT_BLOCKS))) {
            deed_reject(d, "27.3", "args.place: of the contract ledger only '" GRANT_BLOCKS "'");
        }
    } else if (c == NULL) {
        deed_reject(d, "27.2", "args.contract: there is no such contract");
    } else if (!has_place(c->program, grant->place)) {
        deed_reject(d, "27.3",
                    "args.place: the contract has no such table or account; '" GRANT_WHOLE
                    "' stands for all");
    }
}

static void until_check(struct deed *d, struct ledger_grant *grant, int32_t today)
{
    if (civil_day_parse(d->args[ARG_UNTIL], &grant->until) != NUM_OK ||
        grant->until > today + GRANT_DAYS_MAX) {
        deed_reject(d, "27.4",
                    "args.until: the last day is expected, such as 2027-06-30, at most %d days "
                    "from now",
                    GRANT_DAYS_MAX);
    } else if (grant->until < today && !grant_in_force(d->l, grant, today)) {
        deed_reject(d, "27.4", "args.until: that day is over, and there is nothing to end");
    }
}

/* ["sight_grant","27",0,"rekenkamer","care.office","sample","2027-06-30"] */
void govern_read_grant(struct deed *d)
{
    struct ledger *l = d->l;
    const int32_t today = ledger_day(l, l->apply.head.height, l->apply.head.time_ns);
    struct ledger_grant grant = {.party = d->args[ARG_PARTY],
                                 .contract = d->args[ARG_CONTRACT],
                                 .place = d->args[ARG_PLACE],
                                 .height = l->apply.head.height};
    if (parties_find(&l->parties, grant.party) == NULL) {
        deed_reject(d, "27.1", "args.party: there is no such party");
    } else {
        place_check(d, &grant);
    }
    if (d->clause == NULL) {
        until_check(d, &grant, today);
    }
    if (d->clause != NULL || d->trial) {
        return;
    }
    if (!grant_put(l, &grant, today)) {
        deed_reject(d, "27.5", "there are %d grants; end one first", GRANTS_MAX);
        return;
    }
    buf_put_text(&d->effects, "[[\"sight_grant\",\"27\",0");
    const enum govern_arg texts[] = {ARG_PARTY, ARG_CONTRACT, ARG_PLACE, ARG_UNTIL};
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        buf_put_u8(&d->effects, ',');
        json_put_string(&d->effects, d->args[texts[i]]);
    }
    buf_put_text(&d->effects, "]]");
}
