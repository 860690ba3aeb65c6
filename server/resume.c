#include "server/resume.h"

#include <string.h>

#include "base/log.h"
#include "consensus/consensus.h"
#include "ledger/state/level.h"
#include "ledger/state/tree.h"
#include "proto/block.h"
#include "server/checkpoint/checkpoint_work.h"
#include "server/heads/heads_store.h"
#include "server/lost_tail.h"
#include "server/parts.h"
#include "server/state_open.h"

/* The last tree head that this node has signed; of size 0: none. */
static err signed_head(const struct node *n, struct heads_head *ret, struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    const struct heads_ledger of = heads_ledger(n);
    struct heads_head head = {0};
    struct note note;
    struct buf wire;
    buf_init(&wire, HEAD_NOTE_BYTES_MAX);
    err e = heads_mark_read(&files, n->config.data, &wire, reterr);
    bool own = !failed(e) && wire.size > 0 && heads_note_read(&of, buf_bytes(&wire), &note, &head);
    *ret = own ? head : (struct heads_head){0}; /* heads_open says what is wrong with another one */
    buf_done(&wire);
    return e;
}

/* Signatures are verified again: a block may hold some that do not. */
static err apply_entry(struct node *n, uint64_t index, struct buf *data, struct errtext *reterr)
{
    struct errtext why;
    TRY(logstore_read(n->log, index, data, reterr));
    const struct ledger_input input = {.raft_index = index, .block = buf_bytes(data)};
    bool written = false;
    if (failed(ledger_apply_begin(n->ledger, &input, &why))) {
        written = ledger_apply_void(n->ledger, index);
    } else {
        while (!ledger_apply_step(n->ledger, EVENTS_MAX)) {
        }
        written = ledger_apply_finish(n->ledger) != NULL;
    }
    return written ? err_ok()
                   : err_fail(reterr, ERR_IO, "the state cannot be written: %s",
                              ledger_failure(n->ledger));
}

static err apply_up_to(struct node *n, uint64_t size, struct errtext *reterr)
{
    const uint64_t from = ledger_head(n->ledger).height;
    struct logstore_info info;
    struct buf data;
    buf_init(&data, PEER_FRAME_BYTES_MAX);
    err e = err_ok();
    uint64_t index = ledger_applied_index(n->ledger) + 1;
    /* A node whose release is too old for its ledger signs nothing, and applies the rest later. */
    for (; !failed(e) && ledger_head(n->ledger).position < size && !ledger_outdated(n->ledger) &&
           !failed(logstore_peek(n->log, index, &info));
         index++) {
        e = info.type == ENTRY_COMMAND ? apply_entry(n, index, &data, reterr) : err_ok();
    }
    buf_done(&data);
    const uint64_t height = ledger_head(n->ledger).height;
    if (!failed(e) && height > from) {
        log_info("applied blocks %llu to %llu of the log: this node had signed them",
                 (unsigned long long)(from + 1), (unsigned long long)height);
    }
    return e;
}

/* A lost write may have replaced uncommitted entries of an earlier leader, which are then back in
 * the log. Entries of the current term were never replaced. */
static bool tail_may_be_superseded(const struct node *n)
{
    struct logstore_info last;
    return !failed(logstore_peek(n->log, n->recovered.last, &last)) &&
           last.term < n->recovered.term;
}

static bool block_has_hash(struct bytes wire, const uint8_t hash[32])
{
    struct arena a;
    struct errtext why;
    struct block *block = NULL;
    bool equal = false;
    arena_init(&a, BLOCK_ARENA_MAX);
    if (!failed(block_decode(wire, &a, &block, &why))) {
        struct ledger_block_facts parent = {.height = block->height - 1};
        struct ledger_block_facts facts;
        memcpy(parent.hash, block->previous, sizeof parent.hash);
        equal = !failed(ledger_block_follows(&parent, wire, &facts, &why)) &&
                memcmp(facts.hash, hash, sizeof facts.hash) == 0;
    }
    arena_done(&a);
    return equal;
}

/* Whether the log, or its snapshot, holds the last block that the state contains. */
static err log_reaches_state(struct node *n, bool *ret, struct errtext *reterr)
{
    const uint64_t applied = ledger_applied_index(n->ledger);
    if (applied > n->recovered.last || applied <= n->recovered.snapshot.index ||
        applied == ledger_void_blocks(n->ledger).last_index || !tail_may_be_superseded(n)) {
        *ret = applied <= n->recovered.last;
        return err_ok();
    }
    const struct ledger_head head = ledger_head(n->ledger);
    struct buf entry;
    buf_init(&entry, PEER_FRAME_BYTES_MAX);
    const err e = logstore_read(n->log, applied, &entry, reterr);
    if (!failed(e)) {
        *ret = block_has_hash(buf_bytes(&entry), head.block_hash);
    }
    buf_done(&entry);
    return e;
}

/* Another root that superseded entries cannot explain is left to heads_open, which refuses it. */
static err state_reaches_head(struct node *n, const struct heads_head *head, bool *ret,
                              struct errtext *reterr)
{
    const uint64_t size = ledger_head(n->ledger).position;
    if (head->size == 0 || size < head->size || !tail_may_be_superseded(n)) {
        *ret = size >= head->size;
        return err_ok();
    }
    struct merkle_hash root;
    TRY(ledger_tree_root(n->ledger, head->size, &root, reterr));
    *ret = memcmp(&root, &head->root, sizeof root) == 0;
    return err_ok();
}

/* Goes back to a state that the log certainly continues: its snapshot, or else the genesis. */
static err roll_back_state(struct node *n, struct errtext *reterr)
{
    const struct logstore_recovered *log = &n->recovered;
    const struct checkpoint_paths paths = checkpoint_paths_of(n);
    uint64_t index = 0;
    ledger_close(n->ledger);
    kv_close(n->kv);
    n->ledger = NULL;
    n->kv = NULL;
    err e = work_restore(&paths, log->first - 1, log->snapshot.index, &index, reterr);
    if (err_is(e, ERR_NOT_FOUND) && log->first == 1) {
        e = work_set_aside(&paths, reterr);
    }
    if (failed(e)) {
        return err_wrapf(reterr, e,
                         "the log has lost its end, and the state cannot be rolled back; replace "
                         "this node (`concordat node replace`)");
    }
    log_warn("rolled the state back to entry %llu; the previous one is in %s/state.damaged",
             (unsigned long long)index, n->config.data);
    return node_open_state(n, reterr);
}

err resume_signed(struct node *n, struct errtext *reterr)
{
    if (n->recovered.term == 0 && ledger_applied_index(n->ledger) > 0) {
        return err_ok(); /* term and vote are lost too: host_open refuses to start */
    }
    bool intact = false;
    TRY(log_reaches_state(n, &intact, reterr));
    if (!intact) {
        log_error("the log has lost its end: it lacks entry %llu, which this node had applied",
                  (unsigned long long)ledger_applied_index(n->ledger));
        TRY(lost_tail_record(n, reterr)); /* first: the state may be the only evidence */
        return roll_back_state(n, reterr);
    }
    if (n->lost_tail) {
        return err_ok(); /* only a leader knows which entries are committed */
    }
    struct heads_head head;
    TRY(signed_head(n, &head, reterr));
    TRY(apply_up_to(n, head.size, reterr));
    TRY(state_reaches_head(n, &head, &intact, reterr));
    if (intact || ledger_outdated(n->ledger)) {
        return err_ok();
    }
    if (n->recovered.term == 0) {
        return err_fail(reterr, ERR_CORRUPT,
                        "%s/log is empty although this node has signed records, so its votes are "
                        "lost too; replace this node (`concordat node replace`)",
                        n->config.data);
    }
    log_error("the log has lost its end: it lacks some of the %llu records that this node signed",
              (unsigned long long)head.size);
    if (tail_may_be_superseded(n)) {
        TRY(roll_back_state(n, reterr)); /* first: with the marker, a restart would keep it */
    }
    return lost_tail_record(n, reterr);
}
