/* Recoveries: when a majority of the nodes is lost, the institutions go on from what one disk has,
 * with new nodes alone. Each recovery begins an *epoch* of the ledger; the first one is that of the
 * genesis.
 *
 *   base: the last block that is left --> its control block `recover` --> blocks of the new nodes
 *
 * The document that the institutions sign is the control block's envelope. Block, node ids and effects
 * follow from base and document alone, so each institution computes the same bytes from its own
 * copy of the base. A document belongs to one epoch, and node ids to theirs: a node of a document
 * that a later one replaces has an id that nobody else will ever have.
 *
 * Stored under "epoch" of FAMILY_META once there was a recovery: u8 version, u32 epoch, u64 height
 * of its control block, u64 records before it. */
#ifndef LEDGER_STATE_RECOVERY_H
#define LEDGER_STATE_RECOVERY_H

#include "ledger/ledger.h"

struct body;

enum {
    EPOCH_LIMIT = 10000,    /* none above it is ever asked for by mistake */
    EPOCH_NODE_IDS = 10000, /* ids of epoch e: above e * this, in the order of the document */
    RECOVERY_CAS_MAX = INSTITUTIONS_MAX * CA_CERTS_MAX,
    RECOVERY_NODES_BYTES_MAX = /* the argument `nodes` */
    4 + VOTERS_MAX * (5 * 4 + 2 * NAME_BYTES_MAX + 2 * ADDRESS_BYTES_MAX + SPKI_BYTES_MAX + 32),
};
static_assert((int)NODES_EVER_MAX < (int)EPOCH_NODE_IDS, "epochs share no ids");

/* ---- for everybody ---- */

struct ledger_epoch {
    uint32_t number; /* 1: there was no recovery */
    uint64_t height; /* of its control block; 0 in epoch 1 */
    uint64_t size;   /* records before it */
};
struct ledger_epoch ledger_epoch(const struct ledger *l);

/* The same of a state database, in any thread. CORRUPT, IO. */
err recovery_epoch_read(struct kv *kv, struct ledger_epoch *ret,
                        struct errtext *reterr) ERR_MUST_USE;

/* What a recovery document says. Of a node institution, name, addresses, transport and head key
 * count; all of them will vote. */
struct recovery {
    uint32_t epoch;
    uint64_t height;  /* of the base */
    uint8_t base[32]; /* its block hash */
    struct ledger_node nodes[VOTERS_MAX];
    size_t node_count;
    /* From level 3: these replace all CAs of their institutions. */
    struct recovery_ca {
        struct bytes institution, certificate; /* DER */
    } cas[RECOVERY_CAS_MAX];
    size_t ca_count;
};

/* Appends the arguments of the action `recover`. */
void recovery_args(const struct recovery *r, struct buf *ret);

/* Whether a request is a recovery document. */
bool recovery_asked(const struct body *body);

/* Reads a document; views into the envelope. INVALID: it asks for something else. */
err recovery_read(const struct body *body, struct recovery *ret,
                  struct errtext *reterr) ERR_MUST_USE;

/* Whether the ledger can take the document's CAs. INVALID with the reason. */
err recovery_cas_check(const struct ledger *l, const struct recovery *r,
                       struct errtext *reterr) ERR_MUST_USE;

/* Appends the block that this document is after the ledger's last one. */
void recovery_block(const struct ledger *l, struct bytes document, struct buf *ret);

/* ---- for this folder ---- */

/* Of the argument `nodes`: u8 version, u8 count, count x { sized institution, name, peer address,
 * client address, transport key, 32 head key }. INVALID. */
err recovery_nodes_read(struct bytes wire, struct recovery *ret,
                        struct errtext *reterr) ERR_MUST_USE;

/* Of the argument `authorities`: any number of { sized institution, certificate }. INVALID. */
err recovery_cas_read(struct bytes wire, struct recovery *ret, struct errtext *reterr) ERR_MUST_USE;

/* Reads the stored epoch. CORRUPT, IO. */
err recovery_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* The block being applied, whose only record stands at its position, begins this epoch. */
void recovery_begin_epoch(struct ledger *l, uint32_t epoch);

#endif
