#include "server/state_open.h"

#include <stdio.h>

#include "base/log.h"
#include "crypto/random.h"
#include "ledger/state/row_index.h"
#include "server/config/memory_limit.h"
#include "server/monitor/disk_probe.h"
#include "server/parts.h"
#include "storage/dir.h"
#include "storage/spill.h"

enum { CONTRACTS_MEMORY_DIVISOR = 8 };

static err open_row_index(struct node *n, struct errtext *reterr)
{
    if (n->config.index_mib == 0) {
        return row_index_disable(n->ledger, reterr);
    }
    TRY(row_index_enable(n->ledger, reterr));
    if (row_index_is_building(n->ledger)) {
        log_info("this node builds its row index in the background; until then lists %s",
                 row_index_phase(n->ledger) == ROW_INDEX_ADOPTED ? "use that of the snapshot"
                                                                 : "scan their tables");
    }
    return err_ok();
}

err node_open_state(struct node *n, struct errtext *reterr)
{
    char path[4096];
    struct kv_options kv = {.layout = n->layout.founded};
    struct ledger_options options = {0};
    const uint32_t mib = n->config.memory_mib != 0 ? n->config.memory_mib : memory_allowed_mib();
    contract_views_done(&n->contract_views);
    party_index_close(n);
    snprintf(path, sizeof path, "%s/state", n->config.data);
    TRY(dir_make(path, reterr));
    ledger_kv_families(&kv);
    random_bytes(&kv.turn, sizeof kv.turn);
    memory_size_caches(mib, &kv, &options);
    if (n->spill == NULL) {
        n->spill = spill_new(n->config.data, ((size_t)mib << 20) / CONTRACTS_MEMORY_DIVISOR);
    }
    options.spill = n->spill;
    TRY(kv_open(path, &kv, &n->kv, reterr));
    random_bytes(options.map_seed, sizeof options.map_seed);
    err e = ledger_open(n->kv, n->genesis, &options, &n->ledger, reterr);
    if (!failed(e) && failed(e = open_row_index(n, reterr))) {
        ledger_close(n->ledger);
        n->ledger = NULL;
    }
    if (failed(e)) {
        kv_close(n->kv);
        n->kv = NULL;
        return err_wrapf(reterr, e, "%s", path);
    }
    disk_probe_reopened(n);
    return e;
}
