#include "server/request/void_proposer.h"

#include "base/require.h"
#include "proto/block.h"
#include "server/parts.h"

enum form { FORM_MALFORMED, FORM_ORDINARY, FORM_CONTROL_BLOCK };

static enum form form_of(struct bytes wire)
{
    struct arena a;
    struct block *block = NULL;
    struct errtext why;
    arena_init(&a, BLOCK_ARENA_MAX + ARENA_SLACK);
    enum form form = FORM_MALFORMED;
    if (!failed(block_decode(wire, &a, &block, &why))) {
        form = block->is_control ? FORM_CONTROL_BLOCK : FORM_ORDINARY;
    }
    arena_done(&a);
    return form;
}

/* Whether a control block may have been unapplied when the entry at this index was proposed. A
 * leader proposes only while fewer than BLOCKS_PROPOSED_MAX commands are. */
static bool may_follow_control_block(struct node *n, uint64_t index)
{
    bool may = false;
    struct buf wire;
    buf_init(&wire, PEER_FRAME_BYTES_MAX);
    for (size_t commands = 0; !may && commands < BLOCKS_PROPOSED_MAX && --index > 0;) {
        struct logstore_info info;
        struct errtext why;
        buf_clear(&wire);
        may = failed(logstore_peek(n->log, index, &info));
        if (!may && info.type == ENTRY_COMMAND) {
            commands++;
            may = failed(logstore_read(n->log, index, &wire, &why)) ||
                  form_of(buf_bytes(&wire)) == FORM_CONTROL_BLOCK;
        }
    }
    buf_done(&wire);
    return may;
}

void void_proposer_check(struct node *n)
{
    const struct chained *b = chain_find(&n->chain, n->applying.index);
    require(b != NULL);
    if (b->proposer == 0) {
        return;
    }
    const enum form form = form_of(entry_bytes(n->applying.entry));
    if (form == FORM_MALFORMED ||
        (form == FORM_ORDINARY && !may_follow_control_block(n, b->index))) {
        peer_refuse_for_a_while(n, b->proposer, "proposed a void block");
    }
}
