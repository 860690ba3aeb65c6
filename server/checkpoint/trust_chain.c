#include "server/checkpoint/trust_chain.h"

#include <stdlib.h>

#include "base/mem.h"
#include "crypto/policy.h"
#include "crypto/snapshot_note.h"
#include "ledger/trust/trust_list.h"
#include "verify/trust_list.h"

enum { ARENA_BYTES = (1 << 20) + POLICY_BYTES_MAX }; /* a parsed policy and its text */

struct trust_chain {
    struct arena arena;
    struct verify_trust_list trust_list;
    struct policy *policy;
};

static struct trust_chain *parse(uint64_t height, struct bytes text)
{
    struct trust_chain *t = mem_new(1, sizeof *t);
    struct errtext why;
    arena_init(&t->arena, ARENA_BYTES);
    t->trust_list = (struct verify_trust_list){height, arena_copy(&t->arena, text)};
    if (failed(policy_parse(t->trust_list.text, &t->arena, &t->policy, &why))) {
        trust_chain_free(t);
        return NULL;
    }
    return t;
}

struct trust_chain *trust_chain_new(const struct ledger *l)
{
    const uint64_t height = ledger_head(l).height;
    struct trust_chain *t = NULL;
    struct errtext why;
    struct buf text;
    buf_init(&text, POLICY_BYTES_MAX);
    if (!failed(ledger_trust_list(l, height, &text, &why))) {
        t = parse(height, buf_bytes(&text));
    }
    buf_done(&text);
    return t;
}

void trust_chain_free(struct trust_chain *t)
{
    if (t != NULL) {
        arena_done(&t->arena);
        free(t);
    }
}

struct trust_chain *trust_chain_next(const struct trust_chain *t, const uint8_t ledger_id[32],
                                     const struct frame_trust_list *offered)
{
    const struct verify_trust_list next = {offered->height, offered->trust_list};
    struct errtext why;
    if (failed(verify_trust_list(&t->trust_list, ledger_id, &next, offered->receipt, &why))) {
        return NULL;
    }
    return parse(next.height, next.text);
}

uint64_t trust_chain_height(const struct trust_chain *t)
{
    return t->trust_list.height;
}

const struct note_key *trust_chain_key(const struct trust_chain *t,
                                       const struct note_signature *line)
{
    return policy_key(t->policy, line->name, line->id, NULL);
}

bool trust_chain_accepts(const struct trust_chain *t, struct bytes note)
{
    struct snapshot_note snapshot;
    struct errtext why;
    return !failed(snapshot_note_verify(t->policy, note, &snapshot, &why));
}
