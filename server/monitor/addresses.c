#include "server/monitor/addresses.h"

#include "server/parts.h"

void addresses_second(struct node *n)
{
    for (size_t i = 0; i < n->members.count; i++) {
        const struct ledger_node *row = &n->members.rows[i];
        struct peer_status link;
        /* A node without any link has an alarm of its own. */
        if (failed(peer_status(n->links, row->id, &link)) || !link.out_up || !link.address_failed) {
            alarm_clear(n, ALARM_ADDRESS, row->id);
            continue;
        }
        alarm_raise(n, ALARM_ADDRESS, row->id,
                    "%.*s does not answer at %.*s, its peer address in the ledger",
                    (int)row->name.size, (const char *)row->name.data, (int)row->peer_address.size,
                    (const char *)row->peer_address.data);
    }
}
