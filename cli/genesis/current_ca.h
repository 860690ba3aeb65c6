/* Which CA an institution uses now, in a folder that `founding keygen` has made. */
#ifndef CLI_GENESIS_CURRENT_CA_H
#define CLI_GENESIS_CURRENT_CA_H

#include "base/arena.h"
#include "base/err.h"

/* The subfolder whose ca.crt has issued node/node.crt, in the arena. Fails with NOT_FOUND, IO or
 * INVALID. */
err current_ca_find(const char *dir, struct arena *a, const char **ret,
                    struct errtext *reterr) ERR_MUST_USE;

#endif
