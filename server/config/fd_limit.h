/* The file descriptor budget: a reserve for the node's own work, and the rest for clients. */
#ifndef SERVER_CONFIG_FD_LIMIT_H
#define SERVER_CONFIG_FD_LIMIT_H

#include <stdint.h>

#include "base/err.h"

struct config;

/* Raises the soft limit of open files to the hard limit, and lowers clients_max to what remains
 * beside the node's own files. Fails with LIMIT if fewer than FILES_CLIENTS_MIN clients fit. */
err fd_limit_apply(struct config *config, struct errtext *reterr) ERR_MUST_USE;

/* Computes that number of clients for a limit of `files`, of which the node keeps `own`. */
err fd_limit_clients(uint64_t files, uint32_t own, uint32_t wanted, uint32_t *ret_clients,
                     struct errtext *reterr) ERR_MUST_USE;

#endif
