#include "ledger/state/former_members.h"

#include "base/require.h"
#include "ledger/state/level.h"
#include "ledger/state/state.h"

bool former_member_at(const struct ledger *l, struct bytes institution, uint64_t height)
{
    require(l != NULL);
    const struct institutions *t = &l->institutions;
    if (t->shown_ever == t->shown_count || !level_at_least(l, height, LEVEL_6)) {
        return false;
    }
    const struct institution_row *row = institutions_find(t, institution);
    return row != NULL && row->left_height != 0 && row->left_height < height;
}

bool former_member(const struct ledger *l, struct bytes institution)
{
    return former_member_at(l, institution, l->head.height + 1);
}
