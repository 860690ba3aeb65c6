/* The file descriptor budget: a reserve for the node's own work, and the rest for clients. */
#ifndef SERVER_CONFIG_FD_LIMIT_H
#define SERVER_CONFIG_FD_LIMIT_H

#include <stdint.h>

#include "base/err.h"

struct config;

/* Raises the soft limit of open files to the hard one, and lowers clients_max to what both leave
 * beside the node's own files. LIMIT, with the remedy: not even FILES_CLIENTS_MIN clients fit. */
err files_share(struct config *config, struct errtext *reterr) ERR_MUST_USE;

/* The same for a limit of so many files, of which the node keeps some for itself. */
err files_clients(uint64_t files, uint32_t own, uint32_t wanted, uint32_t *ret_clients,
                  struct errtext *reterr) ERR_MUST_USE;

#endif
