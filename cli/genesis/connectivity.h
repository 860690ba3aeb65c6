/* Checks that the nodes of a new ledger can reach each other before they start. All institutions
 * run it at the same time. It uses the peer protocol with the nodes' ports and certificates; a
 * node that is already running counts as reached. */
#ifndef CLI_GENESIS_CONNECTIVITY_H
#define CLI_GENESIS_CONNECTIVITY_H

#include <stdint.h>

/* Waits up to wait_s for the other nodes, prints progress and result, returns the exit code. */
int connectivity_check(const char *config_path, uint64_t wait_s, bool json);

#endif
