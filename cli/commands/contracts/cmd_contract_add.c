/* concordat contract new FILE --add bank|retention. */
#include "cli/commands/commands.h"

#include <string.h>
#include <unistd.h>

#include "cli/authoring/add_bank.h"
#include "cli/authoring/add_retention.h"

int contract_add_module(const struct given *g)
{
    const bool is_bank = strcmp(given_value(g, "add"), "bank") == 0;
    if ((!is_bank && strcmp(given_value(g, "add"), "retention") != 0) || !given_has(g, "signer") ||
        given_has(g, "account") != is_bank || given_has(g, "settings") ||
        given_has(g, "replaces")) {
        return complain(EXIT_USAGE,
                        "usage: concordat contract new FILE --add bank --signer ROLE --account "
                        "FAMILY, or --add retention --signer ROLE");
    }
    if (given_has(g, "out") && !given_has(g, "force") && access(given_value(g, "out"), F_OK) == 0) {
        return complain(EXIT_USAGE, "%s exists; --force overwrites it", given_value(g, "out"));
    }
    return is_bank ? add_bank(g) : add_retention(g);
}
