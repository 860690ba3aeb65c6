/* For a read that needs the programs of many contracts. After a start none is compiled, and all
 * together can take seconds, so such a read first compiles one contract in each of its pieces
 * (query.h). Loop thread only. */
#ifndef SERVER_SERVICE_PRECOMPILE_H
#define SERVER_SERVICE_PRECOMPILE_H

#include "base/arena.h"
#include "base/bytes.h"

struct node;

struct precompile {
    const struct bytes *names; /* of the contracts, in order; NULL before precompile_list */
    size_t count;
    size_t done; /* how many of them are compiled */
};

/* Lists all contracts, in the arena. The caller may then narrow `names` and `count`. */
struct precompile precompile_list(const struct node *n, struct arena *a);

/* Compiles the next contract's newest version, and the one in force. Returns whether more contracts
 * remain. */
bool precompile_next(const struct node *n, struct precompile *p);

#endif
