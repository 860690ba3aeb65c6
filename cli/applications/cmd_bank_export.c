/* concordat bank export: the shared command, with what an application knows about its amounts. */
#include "cli/applications/applications.h"

#include "apps/common/commands.h"
#include "apps/energy/billing/stale_periods.h"
#include "apps/energy/import/predecessor.h"

static err find_outdated(struct law *law, struct bank_outdated *ret)
{
    TRY(predecessor_check_not_moved(law, NULL));
    return stale_periods_find(law, ret);
}

static int run(const struct given *g)
{
    return bank_export_command(g, find_outdated);
}

const struct command BANK_EXPORT = {
    "bank export",
    "CONTRACT",
    1,
    1,
    "Order due payments and write the SEPA files\n\n"
    "Writes direct debits (pain.008) and transfers (pain.001). The contract\n"
    "determines what is due and records each order, so nothing is ordered twice, even\n"
    "on another day or computer. Each file is archived, and the same --due returns it\n"
    "again. Parties without an IBAN or a valid mandate, with an unconfirmed account,\n"
    "or on hold after a return or rejection are listed and keep their balance.\n"
    "Nobody is debited before the day that `dues show` gives her. If an amount is in\n"
    "doubt, the party is left out with the cause, and the command exits with 1.",
    BANK_EXPORT_OPTIONS,
    "  due=$(date -d '+14 days' +%F)\n"
    "  concordat bank export solar.roq --due $due --dry-run\n"
    "  concordat bank export solar.roq --due $due --out bank \\\n"
    "      --only collect --text 'Electricite juillet'\n"
    "  concordat bank export solar.roq --batch DD260817-1-3FA9C1 --out bank\n",
    run};
