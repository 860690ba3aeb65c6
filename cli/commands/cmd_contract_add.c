/* concordat contract new FILE --add bank. */
#include "cli/commands/commands.h"

#include <string.h>
#include <unistd.h>

#include "cli/authoring/add_bank.h"

int contract_add_module(const struct given *g)
{
    if (strcmp(given_value(g, "add"), "bank") != 0 || !given_has(g, "signer") ||
        !given_has(g, "account") || given_has(g, "settings") || given_has(g, "replaces")) {
        return complain(
            EXIT_USAGE,
            "usage: concordat contract new FILE --add bank --signer ROLE --account FAMILY");
    }
    if (given_has(g, "out") && !given_has(g, "force") && access(given_value(g, "out"), F_OK) == 0) {
        return complain(EXIT_USAGE, "%s exists; --force overwrites it", given_value(g, "out"));
    }
    return add_bank(g);
}
