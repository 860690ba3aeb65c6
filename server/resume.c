#include "server/resume.h"

#include "base/log.h"
#include "consensus/consensus.h"
#include "ledger/state/level.h"
#include "server/heads/heads_store.h"
#include "server/parts.h"

/* How many records this node has signed; 0: none. */
static err signed_size(const struct node *n, uint64_t *ret, struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    const struct heads_ledger of = heads_ledger(n);
    struct heads_head head = {0};
    struct note note;
    struct buf wire;
    buf_init(&wire, HEAD_NOTE_BYTES_MAX);
    err e = heads_mark_read(&files, n->config.data, &wire, reterr);
    bool own = !failed(e) && wire.size > 0 && heads_note_read(&of, buf_bytes(&wire), &note, &head);
    *ret = own ? head.size : 0; /* heads_open says what is wrong with another one */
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

err resume_signed(struct node *n, struct errtext *reterr)
{
    const uint64_t from = ledger_head(n->ledger).height;
    uint64_t size = 0;
    struct logstore_info info;
    struct buf data;
    TRY(signed_size(n, &size, reterr));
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
