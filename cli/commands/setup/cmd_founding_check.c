/* concordat founding check: tests connectivity between the nodes of a new ledger. */
#include "cli/commands/commands.h"

#include "cli/genesis/connectivity.h"

enum { WAIT_S = 600 }; /* operators agree on the time by e-mail or telephone */

static int run_check(const struct given *g)
{
    const char *config = g->argument_count > 0 ? g->arguments[0] : "founding/node/node.yaml";
    uint64_t wait_s = WAIT_S;
    if (!given_number(g, "wait", 1, 7 * 86400, &wait_s)) {
        return EXIT_USAGE;
    }
    return connectivity_check(config, wait_s, g->json);
}

static const struct option CHECK_OPTIONS[] = {
    {"wait", "SECONDS", "how long to wait for the other institutions; default: 600", false},
    {NULL, NULL, NULL, false},
};

const struct command FOUNDING_CHECK = {
    "founding check",
    "[NODE.YAML]",
    0,
    1,
    "Check connectivity between all nodes (step 5)\n\n"
    "All institutions run this at the same time, before they start their nodes.",
    CHECK_OPTIONS,
    "  concordat founding check /etc/concordat/node.yaml\n",
    run_check};
