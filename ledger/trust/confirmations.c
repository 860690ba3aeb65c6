#include "ledger/trust/confirmations.h"

#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "crypto/erasure.h"
#include "ledger/state/state.h"

/* A node that had the content when it was erased. */
struct holder {
    uint64_t id;
    char name[NOTE_NAME_BYTES_MAX + 1]; /* as a witness */
};

static size_t find_holders(const struct ledger *l, uint64_t height, struct holder ret[NODES_MAX])
{
    const struct bytes origin = ledger_origin(l);
    size_t found = 0;
    for (size_t i = 0; i < l->nodes.ever_count && found < NODES_MAX; i++) {
        const struct ledger_node *row = &l->nodes.ever[i];
        const bool left = row->wish == LEDGER_WISH_REMOVED && row->changed_height < height;
        if (row->added_height < height && !left) {
            struct holder *h = &ret[found++];
            h->id = row->id;
            (void)snprintf(h->name, sizeof h->name, "%.*s/%.*s/%llu", (int)origin.size,
                           (const char *)origin.data, (int)row->institution.size,
                           (const char *)row->institution.data, (unsigned long long)row->id);
        }
    }
    return found;
}

void confirmations_text(const struct ledger *l, const struct ledger_erasure *erasure,
                        struct buf *ret)
{
    struct holder holders[NODES_MAX];
    struct erasure_certificate c = {.position = erasure->position,
                                    .events = erasure->events,
                                    .decided_position = erasure->decided_position,
                                    .decided_s = erasure->decided_ns / NS_PER_S};
    memcpy(c.ledger_id, ledger_id(l), sizeof c.ledger_id);
    memcpy(c.request_hash, erasure->request_hash, sizeof c.request_hash);
    c.node_count = find_holders(l, erasure->decided_height, holders);
    for (size_t i = 0; i < c.node_count; i++) {
        c.nodes[i].name = bytes_text(holders[i].name);
    }
    erasure_text_put(&c, ret);
}

static const struct note_signature *line_of(const struct note *note, const struct note_key *key)
{
    for (size_t i = 0; i < note->signature_count; i++) {
        const struct note_signature *s = &note->signatures[i];
        if (bytes_equal(s->name, bytes_text(key->name)) &&
            memcmp(s->id, key->id, sizeof s->id) == 0) {
            return s;
        }
    }
    return NULL;
}

/* As in erasure_check, the key must have been valid at the decision or later. */
static const struct note_signature *signature_of(const struct ledger *l, const struct holder *h,
                                                 uint64_t height, const struct note *note)
{
    const struct head_keys *keys = l->nodes.head_keys;
    for (size_t i = 0; i < keys->count; i++) {
        const struct head_key *k = &keys->list[i];
        struct note_key key;
        if (k->node == h->id && (k->until == 0 || k->until >= height) &&
            !failed(note_key_make(NOTE_COSIGNATURE, h->name, k->key, &key, NULL)) &&
            note_signed_by(note, &key, NULL) == NOTE_SIGNED) {
            return line_of(note, &key);
        }
    }
    return NULL;
}

uint32_t confirmations_take(const struct ledger *l, const struct ledger_erasure *erasure,
                            const struct note *note, uint32_t missing, struct buf *ret)
{
    struct holder holders[NODES_MAX];
    const size_t count = find_holders(l, erasure->decided_height, holders);
    struct buf text;
    buf_init(&text, NOTE_BYTES_MAX);
    confirmations_text(l, erasure, &text);
    const bool same = bytes_equal(buf_bytes(&text), note->text);
    buf_done(&text);
    for (size_t i = 0; i < count && same; i++) {
        const struct note_signature *s =
            (missing >> i & 1) == 0 ? NULL
                                    : signature_of(l, &holders[i], erasure->decided_height, note);
        if (s != NULL) {
            note_signature_print(s, ret);
            missing &= ~(1U << i);
        }
    }
    return missing & ((1U << count) - 1);
}
