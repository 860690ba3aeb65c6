/* The desk is the machine on which the institutions prepare a recovery (recover.h). It runs the
 * code of the commands, and no node. */
#ifndef TESTS_SIM_PRODUCT_DESK_H
#define TESTS_SIM_PRODUCT_DESK_H

#include "cli/recovery/recovery_begin.h"
#include "tests/sim/product/machine.h"
#include "tests/sim/product/signing.h"

struct plan {
    struct world *world;
    struct machine *desk;
    struct machine *owners[SIM_NODES_MAX]; /* of the sources */
    char *names[SIM_NODES_MAX];            /* owned */
    struct recovery_source *sources;
    size_t count, best;
    char *late;      /* owned: a disk that is given up, and turns up too late; NULL: none */
    uint64_t copies; /* folders that were made on the desk */
    struct ledger_head head;
    uint8_t ledger_id[32];
    struct key_name keys[SIM_INSTITUTIONS_MAX]; /* of the institutions that decide there */
    uint32_t key_count;
    struct arena arena;    /* of documents */
    struct recovery forms; /* the right document */
    json_t *annex;
    struct recovery_file document;
    struct checkpoint_id begun; /* what the first new node begins with */
};

/* A new folder on the desk. */
const char *desk_folder(struct plan *p);

/* The document, with the plan's annex, as a file that so many of the plan's keys have signed. */
struct recovery_file desk_sign(struct plan *p, const struct recovery *r, uint32_t signers);

#endif
