/* What a ledger holds in memory, for the files of this folder alone. */
#ifndef LEDGER_STATE_H
#define LEDGER_STATE_H

#include "crypto/sign.h"
#include "ledger/ledger.h"
#include "ledger/state/brakes.h"
#include "ledger/state/capacity.h"
#include "ledger/state/contracts.h"
#include "ledger/state/days.h"
#include "ledger/state/erasures.h"
#include "ledger/state/grants.h"
#include "ledger/state/history.h"
#include "ledger/state/institutions.h"
#include "ledger/state/level.h"
#include "ledger/state/measures.h"
#include "ledger/state/names.h"
#include "ledger/state/nodes.h"
#include "ledger/state/parties.h"
#include "ledger/state/read_policies.h"
#include "ledger/state/recovery.h"
#include "ledger/state/request.h"
#include "ledger/state/row_index.h"
#include "ledger/state/settings.h"
#include "ledger/state/tiles.h"
#include "ledger/state/timer_backlog.h"
#include "ledger/state/timer_growth.h"
#include "ledger/state/timer_queues.h"
#include "ledger/state/timers_list.h"
#include "ledger/tables/accounts.h"
#include "ledger/tables/families.h"
#include "ledger/tables/inputs.h"
#include "ledger/tables/records_fold.h"
#include "ledger/tables/rows.h"
#include "proto/block.h"
#include "proto/genesis.h"
#include "rules/rules.h"

enum apply_phase {
    APPLY_IDLE,
    APPLY_TIMERS, /* those due before the block's own events */
    APPLY_LOAD,   /* the next envelope */
    APPLY_REQUEST_TIMERS, /* from level 5 on, those that this request has to follow */
    APPLY_TRIAL,  /* an atomic request, evaluated without recording */
    APPLY_EVENTS, /* its events one by one, each recorded */
    APPLY_DONE,   /* waits for finish */
};

/* Of an atomic request whose event `index` did not succeed: what that event's record will say, and
 * why all others are rejected. */
struct apply_failure {
    bool is;
    uint32_t index;
    struct rules_out out; /* copied into the envelope's arena */
    struct bytes noted;   /* what it read; valid, as nothing is evaluated before it is recorded */
};

struct apply {
    enum apply_phase phase;
    struct ledger_input input;
    struct block *block;
    bool is_control;         /* the block is one */
    uint8_t (*hashes)[32];   /* request hash of each envelope */
    struct ledger_head head; /* growing */
    struct ledger_cost cost; /* of the requests so far */
    struct arena arena;      /* of the block: decoded block, results */
    struct arena envelope_arena, event_arena, timer_arena;
    struct tree requests; /* (party, id) answered in this block, to its entry: struct bytes */
    struct arena requests_arena;
    uint32_t envelope, event; /* being worked on */
    struct request request;
    struct apply_failure failure;
    bool timer_queues;            /* the state has them */
    struct timer_backlog backlog; /* with queues, once timers_due is set; level 5: at once */
    uint32_t timers_fired;        /* from level 5 on: before the current request */
    int64_t timers_cost;
    bool timers_due;    /* more than may fire before one entry */
    int32_t day;        /* civil day of the block in the ledger's zone */
    struct bytes noted; /* what the last evaluation read; empty: nothing to keep */
    size_t noted_bytes; /* kept for this block so far */
    uint32_t texts;     /* contracts that proposals of this block have asked for */
    struct ledger_result result;
};

struct ledger {
    struct kv *kv; /* not owned */
    struct kv_batch *batch;
    struct ledger_options options;
    struct arena arena; /* genesis and the tables made of it */
    struct genesis *genesis;
    uint8_t id[32];
    struct measures measures;
    struct days days;
    struct ledger_head head;
    struct levels levels;
    uint64_t revoked; /* certificates, ever */
    uint64_t revoked_most; /* of one institution */
    struct ledger_epoch epoch; /* number 0: the first one */
    uint64_t applied_index;
    struct ledger_void_blocks void_blocks;
    struct errtext failure; /* why the database refused a batch; "" while it has not */
    uint64_t timer_next_ns; /* UINT64_MAX: no timer waits */
    uint64_t governance_timer_ns;
    struct timer_growth timer_growth;
    struct brakes brakes;
    struct ledger_timers_refused timers_refused;
    struct accounts accounts;
    struct record_run records; /* the last ones of the block, where the layout folds them */
    struct rows rows, timers;
    struct rows proposals; /* of FAMILY_META: theirs alone */
    struct rows closed;    /* likewise, of ledger/state/closed.h */
    struct row_index row_index;
    struct parties parties;
    struct contracts contracts;
    struct read_policies read_policies;
    struct nodes nodes;
    struct institutions institutions;
    struct settings settings;
    struct grants grants;
    struct names names;
    struct erasures erasures;
    struct history history;
    struct {
        bool known; /* unless who takes part has changed since */
        uint8_t hash[32];
    } trust_list;
    struct tiles *tiles; /* owned: the tree over the records */
    struct rules_store store;
    struct inputs inputs;
    struct buf key, value, record; /* scratch of whoever writes one entry */
    struct apply apply;
};

/* The block being applied, or the next one for admission. */
static inline uint64_t next_height(const struct ledger *l)
{
    return l->head.height + 1;
}

/* Reads of rules on the state, with the effects of the block so far. */
void store_init(struct ledger *l);

/* Applies the effects of an accepted event or timer. */
struct effects_of {
    struct bytes contract;
    uint64_t position;   /* of its record */
    const uint8_t *salt; /* for the timers it schedules */
    bool timer;          /* it is one itself */
};
void effects_apply(struct ledger *l, const struct effects_of *of, const struct rules_out *out);

/* The salt that a request of that height hands to the timers of its events. From level 2 on it does
 * not give away the request's own, which goes when that is erased. */
void timer_salt_of(const struct ledger *l, uint64_t height, const uint8_t salt[32],
                   uint8_t ret[32]);

#define GENESIS_KEY "genesis"         /* of FAMILY_META */
#define VOID_BLOCKS_KEY "void_blocks" /* of FAMILY_LOCAL */

/* The stored head, and the batch that carries it. */
void head_put(struct ledger *l, const struct ledger_head *head, uint64_t raft_index);
err head_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;
err head_read(struct kv *kv, struct ledger_head *ret, uint64_t *ret_applied,
              struct errtext *reterr) ERR_MUST_USE;

/* The stored count of void blocks. */
err void_blocks_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* Recomputes timer_next_ns, governance_timer_ns and timers_refused. */
void timer_next_update(struct ledger *l);

/* Void requests: stores the entry of the block and, if by_id, that of the request id. */
struct void_entry {
    uint64_t height;
    uint32_t index;
    enum reason reason;
    const uint8_t *request_hash;
    const struct envelope *envelope; /* NULL: undecodable */
    bool by_id;
};
void void_put(struct ledger *l, const struct void_entry *entry);

/* Key of the entry by request id, and the stored form. */
void void_id_key(struct bytes party, const uint8_t id[16], struct buf *key);
struct void_value {
    enum reason reason;
    uint8_t request_hash[32];
    uint64_t height; /* only in the entry by id */
};
err void_decode(struct bytes value, struct void_value *ret) ERR_MUST_USE;

#endif
