/* forge_balance STATE: changes one balance in a state database, and prints its new state digest. */
#include <stdio.h>

#include "base/hex.h"
#include "base/require.h"
#include "ledger/state/state.h"
#include "storage/kv.h"

enum { BALANCE_LAST_BYTE = 8 }; /* after the version byte */

int main(int argc, char **argv)
{
    struct kv_options options = {0};
    struct ledger_facts facts;
    struct errtext why;
    struct kv *kv = NULL;
    struct bytes key;
    struct bytes value;
    struct buf forged;
    char digest[2 * sizeof facts.state_digest + 1];
    require(argc == 2);
    ledger_kv_families(&options);
    require(!failed(kv_open(argv[1], &options, &kv, &why)));
    struct kv_iter *accounts = kv_iter_open(kv, &(struct kv_range){.family = FAMILY_ACCOUNTS});
    struct kv_batch *batch = kv_batch_new();
    require(kv_iter_next(accounts, &key, &value));
    buf_init(&forged, value.size);
    buf_put_bytes(&forged, value);
    forged.data[BALANCE_LAST_BYTE] ^= 1;
    kv_batch_put(batch, kv, FAMILY_ACCOUNTS, key, buf_bytes(&forged));
    require(!failed(kv_iter_close(accounts, &why)));
    require(!failed(kv_commit(kv, batch, true, &why)));
    require(!failed(ledger_examine(kv, &facts, &why)));
    hex_encode(bytes_of(facts.state_digest, sizeof facts.state_digest), digest);
    puts(digest);
    buf_done(&forged);
    kv_batch_free(batch);
    kv_close(kv);
    return 0;
}
