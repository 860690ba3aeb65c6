/* Adds the module `retention` to an author's source, with a `keep` for each table. */
#ifndef CLI_AUTHORING_ADD_RETENTION_H
#define CLI_AUTHORING_ADD_RETENTION_H

#include "cli/common/command.h"

/* Reads the first argument, --signer and --out, and returns the exit code. It writes nothing unless
 * the result compiles. The result deletes none of the author's own rows: only the author knows when
 * a case is closed. */
int add_retention(const struct given *g);

#endif
