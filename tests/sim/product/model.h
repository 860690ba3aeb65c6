/* What the ledger must hold: built from the first node that reaches each height, and compared with
 * every other node and with everything that clients are told. */
#ifndef TESTS_SIM_PRODUCT_MODEL_H
#define TESTS_SIM_PRODUCT_MODEL_H

#include "crypto/merkle.h"
#include "ledger/ledger.h"
#include "ledger/state/history.h"
#include "proto/service.h"
#include "tests/sim/product/fixture.h"
#include "tests/sim/product/machine.h"

struct council_book;

/* What is known of a request. */
struct fate {
    uint64_t height, position; /* height 0: it is not recorded */
    enum ledger_end end;
    uint32_t open;  /* attempts whose end the client does not know yet */
    bool maybe;     /* an attempt ended with UNKNOWN, or without an answer: it may come any time */
    bool forbidden; /* a client was told that it never will be recorded */
    bool answered;  /* a client was told COMMITTED */
    bool paused;    /* it was refused or void because its contract was paused */
    bool lost;      /* it was recorded, and a recovery went on without it */
};

struct model *model_new(struct world *w);
void model_free(struct model *model);

/* The number of the next request that nobody has sent, or one that was lost. */
uint64_t model_next_request(struct model *model);
struct fate *model_fate(struct model *model, uint64_t number);

/* ---- a recovery (recover.c): the ledger goes on from what one disk has ----
 *
 *   begin --> blocks are computed again from the genesis on, some of them new --> the document's
 *         --> held: whoever computes them from now on finds the same --> end */

/* What nodes of the epoch that ends are compared with from now on. */
struct model *model_of_past(const struct model *model);

/* Of what was committed the disk has all up to this entry: that stays as it is. */
void model_recovery_begin(struct model *model, uint64_t raft_index);
void model_recovery_held(struct model *model);
void model_recovery_end(struct model *model);

/* An operator's command has computed a block; outside of a recovery that says nothing. */
void model_recomputed(struct machine *m, const struct ledger_result *r);

/* A block was applied; raft_index: where it stood. */
void model_applied(struct machine *m, const struct ledger_result *r, uint64_t raft_index);

/* The root of the tree of so many records, if a block ends there; and how many there are. */
bool model_root(const struct model *model, uint64_t size, struct merkle_hash *ret);
uint64_t model_records(const struct model *model);

/* The level that judges the next block; whether a head of so many records must name its ledger. */
uint32_t model_ledger_level(const struct model *model);
bool model_names_ledger(const struct model *model, uint64_t size);

/* How many institutions take part when there are so many records. */
uint32_t model_institutions(const struct model *model, uint64_t size);

/* What institutions have decided together. */
const struct council_book *model_book(const struct model *model);

/* The node has opened its state, or all is over: it says what was decided. */
void model_check_book(struct machine *m);

/* Blocks applied somewhere. */
uint64_t model_height(const struct model *model);

/* What is pruned somewhere. */
struct history_cut model_cut(const struct model *model);

/* The greatest height of which a client was told. Reads that begin now must see it. */
uint64_t model_floor(const struct model *model);

/* A client was told COMMITTED. */
void model_check_answer(struct model *model, uint64_t number, const struct submit_reply *reply);

/* A client was told REFUSED: `never` if that is for ever. */
void model_check_refusal(struct model *model, uint64_t number, bool never);

/* A client was told a balance; floor: model_floor when it asked, 0 for a local read. */
void model_check_balance(struct model *model, uint32_t wallet, const struct balance_reply *reply,
                         uint64_t floor);

/* The number of the request that this record answers; false: it is another kind of record. */
bool model_request_at(const struct model *model, uint64_t position, uint64_t *ret);

/* The block that has this record; false: there is no such record any more. */
bool model_block_of(const struct model *model, uint64_t position, uint8_t ret_hash[32]);

/* The Raft index of the block that has this record. */
uint64_t model_index_of(const struct model *model, uint64_t position);

/* A client was told of a record. */
void model_check_record(struct model *model, const struct watch_entry *entry);

#endif
