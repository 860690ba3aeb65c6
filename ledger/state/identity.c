/* Accessors for the ledger's id, its origin and its nodes. */
#include "base/require.h"
#include "ledger/state/state.h"

const uint8_t *ledger_id(const struct ledger *l)
{
    require(l != NULL);
    return l->id;
}

struct bytes ledger_origin(const struct ledger *l)
{
    require(l != NULL);
    return l->genesis->origin;
}

const struct ledger_node *ledger_node_find(const struct ledger *l, uint64_t id)
{
    require(l != NULL);
    for (size_t i = 0; i < l->nodes.ever_count; i++) {
        if (l->nodes.ever[i].id == id) {
            return &l->nodes.ever[i];
        }
    }
    return NULL;
}
