#include "ledger/trust/attestations.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/crc32c.h"
#include "base/cursor.h"
#include "base/mem.h"
#include "base/newer.h"
#include "crypto/erasure.h"
#include "crypto/policy.h"
#include "ledger/state/state.h"
#include "ledger/state/stored.h"
#include "ledger/state/tree.h"
#include "ledger/trust/chain.h"
#include "ledger/trust/confirmations.h"
#include "ledger/trust/trust_list.h"
#include "storage/smallfile.h"

enum {
    VERSION = 1,
    ENTRY_BYTES = 1 + 8 + 4 + 4, /* before the note */
    FRAME_BYTES = 1 + 4,
    LIST_STEP = 256,
    POLICY_ARENA = 2 << 20,
    MISSES_MAX = 4,       /* older trust lists share even fewer keys with a tree head */
    HEADS_TRIED_MAX = 16, /* after each change */
};

/* ---- the list ---- */

void attestations_done(struct attestations *a)
{
    for (size_t i = 0; i < a->count; i++) {
        free((void *)(uintptr_t)a->list[i].note.data);
    }
    free(a->list);
    *a = (struct attestations){0};
}

static size_t lower_bound(const struct attestations *a, enum attestation_kind kind, uint64_t key)
{
    size_t low = 0;
    size_t high = a->count;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        const struct attestation *at = &a->list[middle];
        if (at->kind < kind || (at->kind == kind && at->key < key)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

struct attestation *attestations_find(const struct attestations *a, enum attestation_kind kind,
                                      uint64_t key)
{
    const size_t i = lower_bound(a, kind, key);
    return i < a->count && a->list[i].kind == kind && a->list[i].key == key ? &a->list[i] : NULL;
}

static struct attestation *find_or_add(struct attestations *a, enum attestation_kind kind,
                                       uint64_t key)
{
    const size_t i = lower_bound(a, kind, key);
    if (attestations_find(a, kind, key) == NULL) {
        if (a->count % LIST_STEP == 0) {
            a->list = mem_resize(a->list, a->count + LIST_STEP, sizeof *a->list);
        }
        memmove(&a->list[i + 1], &a->list[i], (a->count - i) * sizeof *a->list);
        a->list[i] = (struct attestation){.kind = kind, .key = key, .missing = UINT32_MAX};
        a->count++;
        a->link_count += kind == ATTESTATION_LINK;
    }
    return &a->list[i];
}

static void set_note(struct attestations *a, struct attestation *at, struct bytes note,
                     uint32_t missing)
{
    a->bytes += (at->note.size == 0 ? ENTRY_BYTES : 0) + note.size - at->note.size;
    free((void *)(uintptr_t)at->note.data);
    at->note = bytes_of(mem_copy(note.data, note.size), note.size);
    at->missing = missing;
    at->head_size = at->kind == ATTESTATION_LINK ? attestations_head_size(note) : 0;
}

static void store(struct attestations *a, struct attestation *at, struct bytes note,
                  uint32_t missing)
{
    const size_t limit =
        at->kind == ATTESTATION_LINK ? ATTESTATIONS_BYTES_MAX : ATTESTATIONS_ERASURE_BYTES_MAX;
    if (FRAME_BYTES + a->bytes + ENTRY_BYTES + note.size > limit) {
        a->full = true;
        return;
    }
    set_note(a, at, note, missing);
    a->changed = true;
}

void attestations_follow(struct attestations *a, const struct ledger *l)
{
    struct ledger_erasures erased = {NULL, 0};
    struct errtext why;
    uint64_t size = 0;
    uint64_t height = ledger_trust_list_changes(l, a->trust_list_height, UINT64_MAX).first;
    while (height != 0 && !failed(ledger_size_at(l, height, &size, &why))) {
        find_or_add(a, ATTESTATION_LINK, height)->size = size;
        a->trust_list_height = height;
        height = ledger_trust_list_changes(l, height, UINT64_MAX).first;
    }
    if (ledger_erased_height(l) > a->erased_height &&
        !failed(erasures_since(l->kv, a->erased_height, &erased, &why))) {
        for (size_t i = 0; i < erased.count; i++) {
            const struct ledger_erasure *one = &erased.list[i];
            find_or_add(a, ATTESTATION_ERASURE, one->position)->height = one->decided_height;
        }
        a->erased_height = ledger_erased_height(l);
    }
    free(erased.list);
}

bool attestations_lack_link(const struct attestations *a, size_t count)
{
    for (size_t i = 1; i <= count && i <= a->link_count; i++) {
        if (a->list[a->link_count - i].missing != 0) {
            return true;
        }
    }
    return false;
}

/* ---- verifying ---- */

/* Whether a client that has followed the chain up to this change accepts the tree head. At the
 * start of an epoch, it has the keys from the genesis or the recovery document. */
static bool is_link(const struct ledger *l, uint64_t height, const struct note *note,
                    struct arena *a)
{
    const uint64_t epoch = chain_epoch_at(l, height).height;
    const uint64_t previous = ledger_trust_list_changes(l, epoch, height - 1).last;
    struct policy *policy = NULL;
    struct checkpoint head;
    struct errtext why;
    struct buf text;
    arena_reset(a);
    buf_init_in(&text, a, POLICY_BYTES_MAX);
    return !failed(ledger_trust_list(l, previous != 0 ? previous : epoch, &text, &why)) &&
           !failed(policy_parse(buf_bytes(&text), a, &policy, &why)) &&
           !failed(policy_check(policy, note, &head, &why));
}

/* The checks of an audit: our root, and a quorum of the keys that were valid at that size. */
static bool is_authentic(const struct ledger *l, uint64_t size, const struct note *note,
                         struct arena *a)
{
    struct policy *policy = NULL;
    struct policy_voices voices;
    struct merkle_hash root;
    struct checkpoint head;
    struct errtext why;
    struct buf text;
    arena_reset(a);
    buf_init_in(&text, a, POLICY_BYTES_MAX);
    return !failed(ledger_policy(l, size, &text, &why)) &&
           !failed(policy_parse(buf_bytes(&text), a, &policy, &why)) &&
           !failed(policy_check_every(policy, note, &head, &voices, &why)) &&
           !failed(ledger_tree_root(l, size, &root, &why)) &&
           memcmp(&root, &head.root, sizeof root) == 0;
}

static void offer_head(struct attestations *a, const struct ledger *l, const struct note *note,
                       struct bytes wire)
{
    const uint64_t size = attestations_head_size(wire);
    struct arena arena;
    size_t misses = 0;
    if (size > l->head.position) {
        return;
    }
    arena_init(&arena, POLICY_ARENA);
    for (size_t i = a->link_count; i > 0 && misses < MISSES_MAX; i--) {
        struct attestation *at = &a->list[i - 1];
        if (at->missing == 0 || at->size == 0 || at->size > size) {
            continue;
        }
        if (is_link(l, at->key, note, &arena) && is_authentic(l, size, note, &arena)) {
            store(a, at, wire, 0);
        } else {
            misses++;
        }
    }
    arena_done(&arena);
}

static void offer_erasure(struct attestations *a, const struct ledger *l, const struct note *note,
                          uint64_t position)
{
    struct attestation *at = attestations_find(a, ATTESTATION_ERASURE, position);
    struct ledger_erasure erasure;
    struct errtext why;
    struct buf merged;
    if (at == NULL || at->missing == 0 ||
        failed(ledger_query_erasure(l, position, &erasure, &why))) {
        return;
    }
    buf_init(&merged, NOTE_BYTES_MAX);
    buf_put_bytes(&merged, at->note);
    if (merged.size == 0) {
        confirmations_text(l, &erasure, &merged);
        buf_put_u8(&merged, '\n');
    }
    const size_t before = merged.size;
    const uint32_t missing = confirmations_take(l, &erasure, note, at->missing, &merged);
    if (merged.size > before && !merged.overflow) {
        store(a, at, buf_bytes(&merged), missing);
    }
    buf_done(&merged);
}

void attestations_offer(struct attestations *a, const struct ledger *l, struct bytes wire)
{
    struct erasure_certificate certificate;
    struct note note;
    if (failed(note_parse(wire, &note, NULL))) {
        return;
    }
    attestations_follow(a, l);
    if (failed(erasure_text_parse(note.text, &certificate, NULL))) {
        offer_head(a, l, &note, wire);
    } else {
        offer_erasure(a, l, &note, certificate.position);
    }
}

uint64_t attestations_head_size(struct bytes wire)
{
    struct checkpoint head;
    struct note note;
    if (failed(note_parse(wire, &note, NULL)) || failed(checkpoint_parse(note.text, &head, NULL))) {
        return 0;
    }
    return head.size;
}

void attestations_search(struct attestations *a, const struct ledger *l, struct kv *kv)
{
    struct errtext why;
    struct buf wire;
    uint64_t from = 0;
    attestations_follow(a, l);
    buf_init(&wire, NOTE_BYTES_MAX);
    for (size_t i = 0; i < a->link_count; i++) {
        from = a->list[i].size > from ? a->list[i].size : from;
        for (int tried = 0; tried < HEADS_TRIED_MAX && a->list[i].missing != 0; tried++) {
            buf_clear(&wire);
            if (failed(stored_head(kv, from, &wire, &why))) {
                break;
            }
            attestations_offer(a, l, buf_bytes(&wire));
            from = attestations_head_size(buf_bytes(&wire)) + 1;
        }
    }
    buf_done(&wire);
}

/* ---- the file ---- */

void attestations_encode(const struct attestations *a, struct buf *ret)
{
    const size_t start = ret->size;
    buf_put_u8(ret, VERSION);
    for (size_t i = 0; i < a->count; i++) {
        const struct attestation *at = &a->list[i];
        if (at->note.size > 0) {
            buf_put_u8(ret, (uint8_t)at->kind);
            buf_put_u64(ret, at->key);
            buf_put_u32(ret, at->missing);
            buf_put_sized(ret, at->note);
        }
    }
    buf_put_u32(ret, crc32c(0, ret->data + start, ret->size - start));
}

static bool decode_entry(struct cursor *c, struct attestations *a)
{
    const enum attestation_kind kind = cursor_u8(c);
    const uint64_t key = cursor_u64(c);
    const uint32_t missing = cursor_u32(c);
    const struct bytes note = cursor_sized(c, NOTE_BYTES_MAX);
    if (!cursor_ok(c) || (kind != ATTESTATION_LINK && kind != ATTESTATION_ERASURE) ||
        note.size == 0 || lower_bound(a, kind, key) < a->count) {
        return false;
    }
    set_note(a, find_or_add(a, kind, key), note, missing);
    return true;
}

err attestations_decode(struct bytes wire, struct attestations *ret, struct errtext *reterr)
{
    struct cursor file = cursor_of(wire);
    const struct bytes body = cursor_bytes(&file, wire.size < FRAME_BYTES ? 1 : wire.size - 4);
    struct cursor c = cursor_of(body);
    const uint8_t version = cursor_u8(&c);
    bool good = cursor_u32(&file) == crc32c(0, body.data, body.size) && cursor_done(&file);
    *ret = (struct attestations){0};
    if (good && version != VERSION) {
        return err_version(reterr, version, VERSION);
    }
    while (good && cursor_left(&c) > 0) {
        good = decode_entry(&c, ret);
    }
    if (!good) {
        attestations_done(ret);
        return err_fail(reterr, ERR_CORRUPT, "the file is corrupt");
    }
    return err_ok();
}

err attestations_read(const struct fileops *files, const char *dir, struct attestations *ret,
                      struct errtext *reterr)
{
    char path[PATH_MAX];
    struct buf wire;
    *ret = (struct attestations){0};
    (void)snprintf(path, sizeof path, "%s/" ATTESTATIONS_FILE, dir);
    buf_init(&wire, ATTESTATIONS_BYTES_MAX);
    err e = smallfile_read(files, path, &wire, reterr);
    if (!failed(e)) {
        e = attestations_decode(buf_bytes(&wire), ret, reterr);
        e = failed(e) ? err_wrapf(reterr, e, "%s", path) : e;
    }
    buf_done(&wire);
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}
