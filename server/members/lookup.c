/* Looks up nodes by id. Calls no other part of the server, so every part may use it. */
#include "server/members/members.h"
#include "server/parts.h"

const struct ledger_node *members_find(const struct node *n, uint64_t id)
{
    for (size_t i = 0; i < n->members.count; i++) {
        if (n->members.rows[i].id == id) {
            return &n->members.rows[i];
        }
    }
    return NULL;
}

const struct ledger_node *node_row(const struct node *n, uint64_t id)
{
    const struct ledger_node *row = members_find(n, id);
    return row != NULL ? row : ledger_node_find(n->ledger, id);
}
