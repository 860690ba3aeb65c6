/* Disaster recovery. If a majority of the nodes is lost, the institutions continue from one
 * surviving data directory, with new nodes only. Each recovery begins an *epoch* of the ledger; the
 * genesis begins the first.
 *
 *   base: the last block that is left --> its control block `recover` --> blocks of the new nodes
 *
 * The document that the institutions sign is the control block's envelope. Block, node ids and
 * effects follow from base and document alone, so each institution computes the same bytes from its
 * own copy of the base. A document belongs to one epoch, and each epoch has its own node ids, so
 * the ids in a superseded document are never used for other nodes.
 *
 * Stored under "epoch" of FAMILY_META once there was a recovery: u8 version, u32 epoch, u64 height
 * of its control block, u64 records before it. */
#ifndef LEDGER_STATE_RECOVERY_H
#define LEDGER_STATE_RECOVERY_H

#include "ledger/ledger.h"

struct body;

enum {
    EPOCH_LIMIT = 10000,    /* guards against a mistyped epoch */
    EPOCH_NODE_IDS = 10000, /* ids of epoch e: above e * this, in the order of the document */
    RECOVERY_CAS_MAX = INSTITUTIONS_MAX * CA_CERTS_MAX,
    RECOVERY_NODES_BYTES_MAX = /* the argument `nodes` */
    4 + VOTERS_MAX * (5 * 4 + 2 * NAME_BYTES_MAX + 2 * ADDRESS_BYTES_MAX + SPKI_BYTES_MAX + 32),
};
static_assert((int)NODES_EVER_MAX < (int)EPOCH_NODE_IDS, "epochs share no ids");

/* ---- public interface ---- */

struct ledger_epoch {
    uint32_t number; /* 1 if there was no recovery */
    uint64_t height; /* of its control block; 0 in epoch 1 */
    uint64_t size;   /* records before it */
};
struct ledger_epoch ledger_epoch(const struct ledger *l);

/* Reads the epoch from a state database, in any thread. Fails with CORRUPT or IO. */
err recovery_epoch_read(struct kv *kv, struct ledger_epoch *ret,
                        struct errtext *reterr) ERR_MUST_USE;

/* The content of a recovery document. For each node it gives only the institution, name, addresses,
 * transport key and head key. All nodes become voters. */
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

/* Parses a recovery document into views of the envelope. Fails with INVALID if the request is
 * malformed or asks for something else. */
err recovery_read(const struct body *body, struct recovery *ret,
                  struct errtext *reterr) ERR_MUST_USE;

/* Checks that the ledger can accept the document's CAs. Fails with INVALID and the reason. */
err recovery_cas_check(const struct ledger *l, const struct recovery *r,
                       struct errtext *reterr) ERR_MUST_USE;

/* Appends the control block for this document, as the successor of the ledger's last block. */
void recovery_block(const struct ledger *l, struct bytes document, struct buf *ret);

/* ---- internal to ledger/ ---- */

/* Parses the argument `nodes`: u8 version, u8 count, count x { sized institution, name, peer
 * address, client address, transport key, 32 head key }. Fails with INVALID. */
err recovery_nodes_read(struct bytes wire, struct recovery *ret,
                        struct errtext *reterr) ERR_MUST_USE;

/* Parses the argument `authorities`: any number of { sized institution, certificate }. Fails with
 * INVALID. */
err recovery_cas_read(struct bytes wire, struct recovery *ret, struct errtext *reterr) ERR_MUST_USE;

/* Reads the stored epoch. Fails with CORRUPT or IO. */
err recovery_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* Begins an epoch with the block being applied, which must be a control block whose only record is
 * not written yet. */
void recovery_begin_epoch(struct ledger *l, uint32_t epoch);

#endif
