#include "ledger/query/party_list.h"

#include "ledger/state/state.h"
#include "ledger/tables/families.h"
#include "ledger/tables/range.h"

err ledger_each_party(const struct ledger *l, struct bytes after, ledger_party_visitor *visit,
                      void *ctx, struct errtext *reterr)
{
    struct kv_iter *it = range_open(l->kv, FAMILY_PARTIES, bytes_text(""), after);
    struct stored_party stored;
    struct bytes name;
    struct bytes value;
    bool sound = true;
    for (bool more = true; more && sound && kv_iter_next(it, &name, &value);) {
        sound = stored_party_decode(value, &stored);
        if (sound && !bytes_equal(name, after)) {
            more = visit(ctx, &(struct ledger_party){name, stored.institution, stored.keys,
                                                     stored.key_count});
        }
    }
    TRY(kv_iter_close(it, reterr));
    return sound ? err_ok() : err_fail(reterr, ERR_CORRUPT, "a stored party does not decode");
}
