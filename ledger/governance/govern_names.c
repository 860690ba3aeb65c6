/* A name that was taken wrongly, or that two institutions claim (ledger/state/names.h). */
#include "base/name.h"
#include "ledger/governance/govern_deed.h"
#include "ledger/state/former_members.h"
#include "ledger/state/names.h"
#include "ledger/state/outcome.h"

/* The keys of a former member's party must not count again for the rest of this block. */
static void revoke_all(struct deed *d, struct party *party)
{
    const uint64_t height = d->l->apply.head.height;
    const bool ended = former_member_at(d->l, bytes_text(party->institution), height);
    for (size_t i = 0; i < party->key_count; i++) {
        if (party->keys[i].revoked_height == 0) {
            parties_revoke_key(party, i, ended ? height - 1 : height);
        }
    }
}

/* ["name_assign","28",0,"lea.martin","ville"] */
void govern_name_assign(struct deed *d)
{
    struct ledger *l = d->l;
    const struct bytes name = d->args[ARG_PARTY];
    const struct institution_row *row =
        institutions_find(&l->institutions, d->args[ARG_INSTITUTION]);
    struct party *party = parties_find(&l->parties, name);
    if (row == NULL || row->left_height != 0) {
        deed_reject(d, "28.1", "args.institution: there is none of that name");
    } else if (!name_party_valid(name) || name_party_reserved(name)) {
        deed_reject(d, "28.2",
                    "args.party: no party name, or one that the ledger keeps for itself");
    } else if (strcmp(party == NULL ? names_owner(l, name) : party->institution, row->name) == 0) {
        deed_reject(d, "28.3", "args.party: the name belongs to %s already", row->name);
    }
    if (d->clause != NULL || !deed_name_available(d) || d->trial) {
        return;
    }
    name_put(l, name, row->name);
    if (party != NULL) {
        revoke_all(d, party);
        grants_move(l, name, row->name);
        parties_move(&l->parties, party, row->name);
        parties_put(&l->parties, l->batch, party);
    }
    buf_put_text(&d->effects, "[[\"name_assign\",\"28\",0,");
    json_put_string(&d->effects, name);
    buf_put_u8(&d->effects, ',');
    json_put_string(&d->effects, bytes_text(row->name));
    buf_put_text(&d->effects, "]]");
}
