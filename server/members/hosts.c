#include "server/members/hosts.h"

#include "ledger/state/institutions.h"
#include "server/parts.h"

/* Returns the institution's oldest node row, or NULL. */
static const struct ledger_node *first_of(const struct ledger_node *rows, size_t count,
                                          struct bytes institution)
{
    for (size_t i = 0; i < count; i++) {
        if (bytes_equal(rows[i].institution, institution)) {
            return &rows[i];
        }
    }
    return NULL;
}

static bool has_founder_without_node(const struct ledger *l)
{
    size_t node_count = 0;
    size_t count = 0;
    const struct ledger_node *nodes = ledger_nodes_ever(l, &node_count);
    const struct ledger_institution *all = ledger_institutions_ever(l, &count);
    for (size_t i = 0; i < count; i++) {
        const struct ledger_node *first = first_of(nodes, node_count, all[i].name);
        if (all[i].joined_height == 0 && (first == NULL || first->added_height != 0)) {
            return true;
        }
    }
    return false;
}

/* Uses the membership table, because the ledger's node table lags on a node that is joining or
 * replaying. */
static bool has_node(const struct node *n, struct bytes institution)
{
    return first_of(n->members.rows, n->members.count, institution) != NULL;
}

bool hosts_exclude_institution(const struct node *n, struct bytes institution)
{
    return !has_node(n, institution) && has_founder_without_node(n->ledger);
}

bool hosts_exclude_party(const struct node *n, struct bytes party)
{
    struct ledger_party found;
    size_t count = 0;
    const struct ledger_node *ever = ledger_nodes_ever(n->ledger, &count);
    return ledger_party_find(n->ledger, party, &found) &&
           hosts_exclude_institution(n, found.institution) &&
           first_of(ever, count, found.institution) == NULL;
}
