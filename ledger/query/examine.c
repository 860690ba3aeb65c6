/* A state database as a whole: its digest, and what it says of itself. */
#include <stdlib.h>

#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/sha256.h"
#include "ledger/state/state.h"
#include "ledger/tables/read.h"
#include "storage/kv.h"

/* Families whose keys only grow, and whose entries never change: they are hashed in sections, and a
 * section that is complete need not be read again. So a checkpoint costs what the other families
 * hold and what came since the last one, not all that was ever recorded. */
static const struct {
    size_t family;
    const char *name;
    uint64_t keys;     /* of a section */
    struct bytes part; /* that is sectioned: keys that begin so and go on with the number */
} SECTIONED[] = {
    {FAMILY_BLOCKS, "blocks", 256, {NULL, 0}},
    {FAMILY_RECORDS, "records", 4096, {NULL, 0}},
    {FAMILY_POSTINGS, "postings", 4096, {NULL, 0}},
    {FAMILY_TREE, "tiles", 16, {(const uint8_t *)"\0", 1}}, /* the lowest: of 4096 records */
};

enum { SECTIONED_COUNT = sizeof(SECTIONED) / sizeof(SECTIONED[0]) };

struct ledger_sections {
    struct buf digests[SECTIONED_COUNT]; /* 32 bytes each, of the complete ones from the first on */
    uint64_t swept_height;  /* of the last sweep that they know of: the next one moves the first */
    uint64_t erased_height; /* the last erasure that they know of: the next one changes a block */
};

struct ledger_sections *ledger_sections_new(void)
{
    struct ledger_sections *s = mem_new(1, sizeof(*s));
    for (size_t i = 0; i < SECTIONED_COUNT; i++) {
        buf_init(&s->digests[i], LEDGER_SECTIONS_BYTES_MAX);
    }
    return s;
}

void ledger_sections_free(struct ledger_sections *s)
{
    for (size_t i = 0; s != NULL && i < SECTIONED_COUNT; i++) {
        buf_done(&s->digests[i]);
    }
    free(s);
}

/* One reading of a database. */
struct reading {
    struct kv *kv;
    const struct ledger_leave *leave; /* NULL: it need not be asked for */
    size_t bytes;                     /* read since it was asked for */
    bool ended;
    struct history_cut deleted;
    struct errtext *reterr;
};

enum { ASK_BYTES = 1 << 20 };

static bool goes_on(struct reading *r, size_t bytes)
{
    r->bytes += bytes;
    if (r->leave != NULL && !r->ended && r->bytes >= ASK_BYTES) {
        r->bytes = 0;
        r->ended = !r->leave->go_on(r->leave->ctx);
    }
    return !r->ended;
}

/* Closes an iterator after the last error, if there was one. */
static err reading_end(struct reading *r, struct kv_iter *it, err e)
{
    TRY(iter_end(it, e, r->reterr));
    return r->ended ? err_fail(r->reterr, ERR_AGAIN, "this node stops") : err_ok();
}

static void entry_add(struct sha256 *s, struct bytes key, struct bytes value)
{
    sha256_add_u32(s, (uint32_t)key.size);
    sha256_add_bytes(s, key);
    sha256_add_u32(s, (uint32_t)value.size);
    sha256_add_bytes(s, value);
}

static err entries_add(struct reading *r, const struct kv_range *range, struct sha256 *s)
{
    struct kv_iter *it = kv_iter_open(r->kv, range);
    struct bytes key;
    struct bytes value;
    while (kv_iter_next(it, &key, &value) && goes_on(r, key.size + value.size)) {
        entry_add(s, key, value);
    }
    return reading_end(r, it, err_ok());
}

/* The section being read. */
struct section {
    uint64_t first, number; /* of the first one that is not pruned, and of this one */
    bool any; /* entry of it was read */
    struct sha256 entries;
};

static void section_end(struct section *at, struct sha256 *s, struct buf *known)
{
    uint8_t digest[SHA256_SIZE];
    sha256_end(&at->entries, digest);
    sha256_add(s, digest, sizeof(digest));
    if (known != NULL && known->size / sizeof(digest) == at->number - at->first &&
        known->size + sizeof(digest) <= LEDGER_SECTIONS_BYTES_MAX) {
        buf_put(known, digest, sizeof(digest));
    }
    at->number++;
    at->any = false;
}

static bool section_of(size_t which, struct bytes key, uint64_t *ret)
{
    struct cursor c = cursor_of(key);
    (void)cursor_bytes(&c, SECTIONED[which].part.size);
    *ret = cursor_u64(&c) / SECTIONED[which].keys;
    return cursor_done(&c);
}

static err section_entry(struct section *at, size_t which, struct bytes key, struct bytes value,
                         struct errtext *reterr)
{
    uint64_t section = 0;
    if (!section_of(which, key, &section) || section != at->number) {
        return err_fail(reterr, ERR_CORRUPT, "%s are missing", SECTIONED[which].name);
    }
    if (!at->any) {
        sha256_init(&at->entries);
        at->any = true;
    }
    entry_add(&at->entries, key, value);
    return err_ok();
}

static uint64_t first_section(size_t which, const struct history_cut *deleted)
{
    const uint64_t first_key[FAMILIES_REPLICATED] = {[FAMILY_BLOCKS] = deleted->height + 1,
                                                     [FAMILY_RECORDS] = deleted->position,
                                                     [FAMILY_POSTINGS] = deleted->posting};
    return first_key[SECTIONED[which].family] / SECTIONED[which].keys;
}

/* known: digests of the first sections, to which those that turn out to be complete are added;
 * NULL: none. */
static err sections_add(struct reading *r, size_t which, struct kv_range range, struct buf *known,
                        struct sha256 *s)
{
    const uint64_t first = first_section(which, &r->deleted);
    struct section at = {.first = first,
                         .number = first + (known == NULL ? 0 : known->size / SHA256_SIZE)};
    struct bytes key;
    struct bytes value;
    struct buf from;
    err e = err_ok();
    if (known != NULL) {
        sha256_add_bytes(s, buf_bytes(known));
    }
    buf_init(&from, KV_PREFIX_BYTES_MAX);
    if (at.number > first) { /* else from the very first key, whatever it is */
        buf_put_bytes(&from, SECTIONED[which].part);
        buf_put_u64(&from, at.number * SECTIONED[which].keys);
        range.lower = buf_bytes(&from);
    }
    struct kv_iter *it = kv_iter_open(r->kv, &range);
    buf_done(&from);
    while (!failed(e) && kv_iter_next(it, &key, &value) && goes_on(r, key.size + value.size)) {
        uint64_t number = 0;
        if (at.any && section_of(which, key, &number) && number != at.number) {
            section_end(&at, s, known);
        }
        e = section_entry(&at, which, key, value, r->reterr);
    }
    TRY(reading_end(r, it, e));
    if (at.any) {
        section_end(&at, s, NULL); /* it may still grow */
    }
    return err_ok();
}

/* What is not in sections is the last one of them. */
static err sectioned_digest(struct reading *r, size_t which, struct ledger_sections *known,
                            struct sha256 *s)
{
    struct kv_prefix_room room;
    struct kv_range part = kv_range_prefix(SECTIONED[which].family, SECTIONED[which].part, &room);
    part.fill_cache = false;
    TRY(sections_add(r, which, part, known == NULL ? NULL : &known->digests[which], s));
    if (part.upper.size == 0) {
        return err_ok();
    }
    const struct kv_range rest = {.family = part.family, .lower = part.upper};
    struct sha256 last;
    uint8_t digest[SHA256_SIZE];
    sha256_init(&last);
    TRY(entries_add(r, &rest, &last));
    sha256_end(&last, digest);
    sha256_add(s, digest, sizeof(digest));
    return err_ok();
}

static err family_digest(struct reading *r, size_t family, struct ledger_sections *known,
                         uint8_t ret[32])
{
    struct sha256 s;
    size_t which = 0;
    sha256_init(&s);
    while (which < SECTIONED_COUNT && SECTIONED[which].family != family) {
        which++;
    }
    const struct kv_range all = {.family = family};
    TRY(which < SECTIONED_COUNT ? sectioned_digest(r, which, known, &s) : entries_add(r, &all, &s));
    sha256_end(&s, ret);
    return err_ok();
}

/* Each family has its own digest, so that no entry can pass for one of the next family. */
static err digest_of(struct reading *r, struct ledger_sections *known, uint8_t ret[32])
{
    uint8_t families[FAMILIES_REPLICATED][SHA256_SIZE];
    uint64_t erased = 0;
    struct ledger_history history;
    TRY(history_read(r->kv, &history, r->reterr));
    r->deleted = history.deleted;
    if (known != NULL && known->swept_height != history.swept_height) {
        for (size_t i = 0; i < SECTIONED_COUNT; i++) {
            buf_clear(&known->digests[i]);
        }
        known->swept_height = history.swept_height;
    }
    TRY(known == NULL ? err_ok() : erasures_height(r->kv, &erased, r->reterr));
    if (known != NULL && known->erased_height != erased) {
        require(SECTIONED[0].family == FAMILY_BLOCKS);
        buf_clear(&known->digests[0]);
        known->erased_height = erased;
    }
    for (size_t family = 0; family < FAMILIES_REPLICATED; family++) {
        TRY(family_digest(r, family, known, families[family]));
    }
    sha256(families, sizeof(families), ret);
    return err_ok();
}

err ledger_state_digest(const struct ledger *l, uint8_t ret[32], struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    struct reading r = {.kv = l->kv, .reterr = reterr};
    return digest_of(&r, NULL, ret);
}

err ledger_examine(struct kv *kv, struct ledger_facts *ret, struct errtext *reterr)
{
    return ledger_examine_with(kv, NULL, NULL, ret, reterr);
}

err ledger_examine_with(struct kv *kv, const struct ledger_leave *leave,
                        struct ledger_sections *known, struct ledger_facts *ret,
                        struct errtext *reterr)
{
    require(kv != NULL);
    require(ret != NULL);
    struct ledger_facts facts;
    struct buf genesis;
    TRY(head_read(kv, &facts.head, &facts.applied_index, reterr));
    buf_init(&genesis, GENESIS_BYTES_MAX);
    err e = kv_get(kv, FAMILY_META, bytes_text(GENESIS_KEY), &genesis, reterr);
    if (!failed(e)) {
        genesis_ledger_id(buf_bytes(&genesis), facts.ledger_id);
    }
    buf_done(&genesis);
    if (failed(e)) {
        return err_is(e, ERR_NOT_FOUND) ? err_fail(reterr, ERR_CORRUPT, "the state has no genesis")
                                        : e;
    }
    struct reading r = {.kv = kv, .leave = leave, .bytes = ASK_BYTES, .reterr = reterr};
    TRY(digest_of(&r, known, facts.state_digest));
    *ret = facts;
    return err_ok();
}

err ledger_examine_explanations(struct kv *kv, const struct ledger_leave *leave, uint64_t size,
                                struct errtext *reterr)
{
    struct reading r = {.kv = kv, .leave = leave, .reterr = reterr};
    for (size_t family = FAMILY_TRACES; family <= FAMILY_INPUTS; family++) {
        struct kv_iter *it = kv_iter_open(kv, &(struct kv_range){.family = family});
        struct bytes key;
        struct bytes value;
        uint64_t next = 0;
        err e = err_ok();
        while (!failed(e) && kv_iter_next(it, &key, &value) && goes_on(&r, key.size + value.size)) {
            struct cursor c = cursor_of(key);
            const uint64_t position = cursor_u64(&c);
            if (!cursor_done(&c) || position < next || position >= size) {
                e = err_fail(reterr, ERR_CORRUPT, "a stored explanation belongs to no record");
            }
            next = position + 1;
        }
        TRY(reading_end(&r, it, e));
    }
    return err_ok();
}

err ledger_adopt(struct kv *kv, struct errtext *reterr)
{
    static const uint8_t LAST[9] = {0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff};
    TRY(erasures_forget_explanations(kv, reterr));
    struct kv_batch *b = kv_batch_new();
    kv_batch_delete_range(b, kv, FAMILY_HEADS, bytes_of(LAST, 0), bytes_of(LAST, sizeof(LAST)));
    kv_batch_delete(b, kv, FAMILY_LOCAL, bytes_text(VOID_BLOCKS_KEY));
    err e = row_index_adopt(kv, b, reterr);
    e = failed(e) ? e : kv_commit(kv, b, true, reterr);
    kv_batch_free(b);
    return e;
}
