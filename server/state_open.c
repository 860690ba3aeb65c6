#include "server/state_open.h"

#include <stdio.h>

#include "crypto/random.h"
#include "server/config/memory_limit.h"
#include "server/monitor/disk_probe.h"
#include "server/parts.h"
#include "storage/dir.h"

err node_open_state(struct node *n, struct errtext *reterr)
{
    char path[4096];
    struct kv_options kv = {.layout = n->layout.founded};
    struct ledger_options options = {0};
    sights_done(&n->sights);
    party_index_close(n);
    snprintf(path, sizeof path, "%s/state", n->config.data);
    TRY(dir_make(path, reterr));
    ledger_kv_families(&kv);
    random_bytes(&kv.turn, sizeof kv.turn);
    memory_share(n->config.memory_mib != 0 ? n->config.memory_mib : memory_allowed_mib(), &kv,
                 &options);
    TRY(kv_open(path, &kv, &n->kv, reterr));
    random_bytes(options.map_seed, sizeof options.map_seed);
    err e = ledger_open(n->kv, n->genesis, &options, &n->ledger, reterr);
    if (failed(e)) {
        kv_close(n->kv);
        n->kv = NULL;
        return err_wrapf(reterr, e, "%s", path);
    }
    disk_probe_reopened(n);
    return e;
}
