#include "server/service/precompile.h"

#include "ledger/state/contracts.h"
#include "server/parts.h"

struct precompile precompile_list(const struct node *n, struct arena *a)
{
    size_t versions = 0;
    size_t count = 0;
    const struct ledger_contract *all = ledger_contracts(n->ledger, a, &versions);
    struct bytes *names = arena_new(a, versions + 1, sizeof *names);
    for (size_t i = 0; i < versions; i++) {
        if (count == 0 || !bytes_equal(names[count - 1], all[i].name)) {
            names[count++] = arena_copy(a, all[i].name); /* a snapshot may replace the ledger */
        }
    }
    return (struct precompile){.names = names, .count = count};
}

bool precompile_next(const struct node *n, struct precompile *p)
{
    struct ledger_contract newest;
    if (p->done < p->count) {
        const struct bytes name = p->names[p->done++];
        (void)ledger_contract_find(n->ledger, name, 0, &newest);
        (void)ledger_contract_in_force(n->ledger, name, access_today(n));
    }
    return p->done < p->count;
}
