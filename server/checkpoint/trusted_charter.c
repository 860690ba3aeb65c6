#include "server/checkpoint/trusted_charter.h"

#include <stdlib.h>

#include "base/mem.h"
#include "crypto/policy.h"
#include "crypto/snapshot_note.h"
#include "ledger/trust/charter.h"
#include "verify/charter.h"

enum { ARENA_BYTES = (1 << 20) + POLICY_BYTES_MAX }; /* a parsed policy and its text */

struct trusted_charter {
    struct arena arena;
    struct verify_charter charter;
    struct policy *policy;
};

static struct trusted_charter *parse(uint64_t height, struct bytes text)
{
    struct trusted_charter *t = mem_new(1, sizeof *t);
    struct errtext why;
    arena_init(&t->arena, ARENA_BYTES);
    t->charter = (struct verify_charter){height, arena_copy(&t->arena, text)};
    if (failed(policy_parse(t->charter.text, &t->arena, &t->policy, &why))) {
        trusted_charter_free(t);
        return NULL;
    }
    return t;
}

struct trusted_charter *trusted_charter_new(const struct ledger *l)
{
    const uint64_t height = ledger_head(l).height;
    struct trusted_charter *t = NULL;
    struct errtext why;
    struct buf text;
    buf_init(&text, POLICY_BYTES_MAX);
    if (!failed(ledger_charter(l, height, &text, &why))) {
        t = parse(height, buf_bytes(&text));
    }
    buf_done(&text);
    return t;
}

void trusted_charter_free(struct trusted_charter *t)
{
    if (t != NULL) {
        arena_done(&t->arena);
        free(t);
    }
}

struct trusted_charter *trusted_charter_next(const struct trusted_charter *t,
                                             const uint8_t ledger_id[32],
                                             const struct frame_charter *offered)
{
    const struct verify_charter next = {offered->height, offered->charter};
    struct errtext why;
    if (failed(verify_charter(&t->charter, ledger_id, &next, offered->receipt, &why))) {
        return NULL;
    }
    return parse(next.height, next.text);
}

uint64_t trusted_charter_height(const struct trusted_charter *t)
{
    return t->charter.height;
}

const struct note_key *trusted_charter_key(const struct trusted_charter *t,
                                           const struct note_signature *line)
{
    return policy_key(t->policy, line->name, line->id, NULL);
}

bool trusted_charter_accepts(const struct trusted_charter *t, struct bytes note)
{
    struct snapshot_note snapshot;
    struct errtext why;
    return !failed(snapshot_note_verify(t->policy, note, &snapshot, &why));
}
