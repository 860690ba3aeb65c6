/* With --small-disks, others keep taking and freeing disk space while the institutions prune
 * history and erase requests. A stored byte stands for 4 KiB. A rewrite takes seconds and needs
 * space as RocksDB's does: its output beside its input, which stays while a snapshot or a backup
 * links to it.
 *
 *   - A node's own rewrite never takes its free space below disk_low_mib.
 *   - Voters that hear each other never do large rewrites as a majority.
 *   - Unless a disk was filled completely, no governance request is refused for lack of space.
 *   - Once space is added, every node finishes. */
#ifndef TESTS_SIM_PRODUCT_SPACE_H
#define TESTS_SIM_PRODUCT_SPACE_H

#include "base/limits.h"
#include "storage/kv.h"
#include "tests/sim/product/world.h"

struct pool;
struct rpc_result;

struct space {
    uint64_t taken_bytes; /* by others */
    struct space_family {
        uint64_t rewritten_after; /* index of the newest snapshot then; later ones link to it */
        uint64_t old_bytes;       /* of replaced tables that are still linked */
        bool in_backup, old_in_backup;
    } families[KV_FAMILIES_MAX];
    uint64_t rewrite_life;     /* of the process whose rewrite is running; 0: none is */
    uint64_t rewrite_until_ns; /* when it ends */
    bool rewrite_is_large;     /* and that of a voter */
    uint32_t heard;            /* bit number: the machines that it heard when it began */
};

/* Does nothing without --small-disks. */
void space_start(struct world *w);
void space_heal(struct world *w);

uint64_t space_free_bytes(struct machine *m);

/* Whether this pool's next job is a rewrite whose time has not passed yet. */
bool space_pool_is_rewriting(struct machine *m, const struct pool *pool);

/* Whether the node has given up the snapshot at which its log begins. It could not roll its state
 * back then, and a lost log tail would make its operator replace it. */
bool space_lacks_snapshot(const struct machine *m);

/* A governance request has ended. */
void space_check_governance(const struct world *w, const struct rpc_result *r);

/* No node has a rewrite left to do. */
bool space_is_idle(const struct world *w);

#endif
