#include "ledger/state/institutions.h"

#include <stdlib.h>

#include "base/cursor.h"
#include "base/mem.h"
#include "base/name.h"
#include "base/require.h"
#include "crypto/sha256.h"
#include "ledger/state/state.h"
#include "ledger/tables/range.h"

#define INSTITUTION_PREFIX "institution/" /* of FAMILY_META */

enum {
    INSTITUTION_VERSION = 1,
    INSTITUTION_BYTES_MAX =
        18 + AUTHORITIES_KEPT_MAX * (32 + 8 + 8 + 4) + CA_CERTS_MAX * CERT_BYTES_MAX,
    SHOWN_BYTES_MAX = 1 << 20, /* seven institutions with all that they may have take a half */
};

/* ---- the table ---- */

static struct bytes copy_of(struct bytes der)
{
    return der.size == 0 ? bytes_of(NULL, 0) : bytes_of(mem_copy(der.data, der.size), der.size);
}

static void certificate_free(struct ledger_authority *a)
{
    free((void *)(uintptr_t)a->certificate.data);
    a->certificate = bytes_of(NULL, 0);
}

static void append(struct institution_row *row, struct bytes der, uint64_t height)
{
    require(row->count < AUTHORITIES_KEPT_MAX);
    struct ledger_authority *a = &row->authorities[row->count++];
    *a = (struct ledger_authority){.certificate = copy_of(der), .added_height = height};
    sha256(der.data, der.size, a->hash);
}

static void row_clear(struct institution_row *row)
{
    for (size_t i = 0; i < row->count; i++) {
        certificate_free(&row->authorities[i]);
    }
    row->count = 0;
}

/* A new row in its place. */
static struct institution_row *insert(struct institutions *t, struct bytes name, uint64_t height)
{
    require(t->count < INSTITUTIONS_EVER_MAX);
    require(name.size <= NAME_BYTES_MAX);
    t->rows = mem_resize(t->rows, t->count + 1, sizeof(*t->rows));
    size_t at = t->count++;
    while (at > 0 && bytes_compare(bytes_text(t->rows[at - 1].name), name) > 0) {
        t->rows[at] = t->rows[at - 1];
        at--;
    }
    t->rows[at] = (struct institution_row){
        .joined_height = height, .joined_size = HEAD_KEY_UNKNOWN, .left_size = HEAD_KEY_UNKNOWN};
    memcpy(t->rows[at].name, name.data, name.size);
    return &t->rows[at];
}

void institutions_from_genesis(struct institutions *t, const struct genesis *genesis)
{
    require(t != NULL);
    arena_init(&t->arena, SHOWN_BYTES_MAX);
    for (uint32_t i = 0; i < genesis->institution_count; i++) {
        const struct institution *from = &genesis->institutions[i];
        struct institution_row *row = insert(t, from->name, 0);
        for (uint32_t k = 0; k < from->ca_cert_count; k++) {
            append(row, from->ca_certs[k], 0);
        }
    }
    t->changed = true;
    (void)institutions_publish(t);
}

void institutions_done(struct institutions *t)
{
    require(t != NULL);
    for (size_t i = 0; i < t->count; i++) {
        row_clear(&t->rows[i]);
    }
    free(t->rows);
    arena_done(&t->arena);
    *t = (struct institutions){.count = 0};
}

struct institution_row *institutions_find(const struct institutions *t, struct bytes name)
{
    require(t != NULL);
    for (size_t i = 0; i < t->count; i++) {
        if (bytes_equal(bytes_text(t->rows[i].name), name)) {
            return &t->rows[i];
        }
    }
    return NULL;
}

bool institutions_has(const struct institutions *t, struct bytes name)
{
    const struct institution_row *row = institutions_find(t, name);
    return row != NULL && row->left_height == 0;
}

size_t institutions_count(const struct institutions *t)
{
    size_t count = 0;
    for (size_t i = 0; i < t->count; i++) {
        count += t->rows[i].left_height == 0;
    }
    return count;
}

struct ledger_authority *authority_find(struct institution_row *row, const uint8_t hash[32])
{
    require(row != NULL);
    for (size_t i = 0; i < row->count; i++) {
        if (memcmp(row->authorities[i].hash, hash, 32) == 0) {
            return &row->authorities[i];
        }
    }
    return NULL;
}

size_t authorities_count(const struct institution_row *row)
{
    size_t count = 0;
    for (size_t i = 0; i < row->count; i++) {
        count += row->authorities[i].ended_height == 0;
    }
    return count;
}

/* ---- stored ---- */

static void row_put(struct ledger *l, const struct institution_row *row)
{
    struct buf key;
    struct buf value;
    buf_init(&key, sizeof(INSTITUTION_PREFIX) + NAME_BYTES_MAX);
    buf_init(&value, INSTITUTION_BYTES_MAX);
    buf_put_text(&key, INSTITUTION_PREFIX);
    buf_put_text(&key, row->name);
    buf_put_u8(&value, INSTITUTION_VERSION);
    buf_put_u64(&value, row->joined_height);
    buf_put_u64(&value, row->left_height);
    buf_put_u8(&value, (uint8_t)row->count);
    for (size_t i = 0; i < row->count; i++) {
        const struct ledger_authority *a = &row->authorities[i];
        buf_put(&value, a->hash, sizeof(a->hash));
        buf_put_u64(&value, a->added_height);
        buf_put_u64(&value, a->ended_height);
        buf_put_sized(&value, a->certificate);
    }
    require(!key.overflow);
    require(!value.overflow);
    kv_batch_put(l->batch, l->kv, FAMILY_META, buf_bytes(&key), buf_bytes(&value));
    buf_done(&key);
    buf_done(&value);
}

static void note_height(struct institutions *t, uint64_t height)
{
    t->height = height > t->height ? height : t->height;
    t->changed = true;
}

static bool authority_read(struct cursor *c, struct ledger_authority *ret)
{
    cursor_copy(c, ret->hash, sizeof(ret->hash));
    ret->added_height = cursor_u64(c);
    ret->ended_height = cursor_u64(c);
    struct bytes der = cursor_sized(c, CERT_BYTES_MAX);
    if (!cursor_ok(c) || (der.size == 0) != (ret->ended_height != 0)) {
        return false;
    }
    ret->certificate = copy_of(der);
    return true;
}

static bool row_read(struct institutions *t, struct bytes key, struct bytes value)
{
    const size_t prefix = sizeof(INSTITUTION_PREFIX) - 1;
    struct bytes name = bytes_of(key.data + prefix, key.size - prefix);
    struct cursor c = cursor_of(value);
    uint8_t version = cursor_u8(&c);
    uint64_t joined = cursor_u64(&c);
    uint64_t left = cursor_u64(&c);
    uint8_t count = cursor_u8(&c);
    struct institution_row *row = institutions_find(t, name);
    if (version != INSTITUTION_VERSION || count > AUTHORITIES_KEPT_MAX ||
        !name_institution_valid(name) || (row == NULL) != (joined != 0) ||
        (row == NULL && t->count == INSTITUTIONS_EVER_MAX)) {
        return false;
    }
    row = row == NULL ? insert(t, name, joined) : row;
    row->left_height = left;
    row_clear(row);
    note_height(t, joined);
    note_height(t, left);
    for (uint8_t i = 0; i < count; i++) {
        struct ledger_authority *a = &row->authorities[i];
        *a = (struct ledger_authority){.added_height = 0};
        if (!authority_read(&c, a)) {
            return false;
        }
        row->count++;
        note_height(t, a->added_height);
        note_height(t, a->ended_height);
    }
    return cursor_done(&c);
}

err institutions_load(struct ledger *l, struct errtext *reterr)
{
    require(l != NULL);
    struct kv_iter *it =
        range_open(l->kv, FAMILY_META, bytes_text(INSTITUTION_PREFIX), bytes_of(NULL, 0));
    struct bytes key;
    struct bytes value;
    bool sound = true;
    while (sound && kv_iter_next(it, &key, &value)) {
        sound = row_read(&l->institutions, key, value);
    }
    struct errtext why;
    err e = kv_iter_close(it, &why);
    if (failed(e)) {
        return err_fail(reterr, e.code, "read the institutions: %s", why.text);
    }
    (void)institutions_publish(&l->institutions);
    return sound ? err_ok() : err_fail(reterr, ERR_CORRUPT, "a stored institution does not decode");
}

/* ---- changes ---- */

/* Makes room: the one that ended first is forgotten. */
static void forget_one(struct institution_row *row)
{
    size_t first = row->count;
    for (size_t i = 0; i < row->count; i++) {
        uint64_t ended = row->authorities[i].ended_height;
        if (ended != 0 && (first == row->count || ended < row->authorities[first].ended_height)) {
            first = i;
        }
    }
    require(first < row->count);
    row->count--;
    for (size_t i = first; i < row->count; i++) {
        row->authorities[i] = row->authorities[i + 1];
    }
}

void authority_add(struct ledger *l, struct institution_row *row, struct bytes der)
{
    require(authorities_count(row) < CA_CERTS_MAX);
    if (row->count == AUTHORITIES_KEPT_MAX) {
        forget_one(row);
    }
    append(row, der, l->apply.head.height);
    row_put(l, row);
    note_height(&l->institutions, l->apply.head.height);
}

static void end(struct ledger *l, struct ledger_authority *authority)
{
    certificate_free(authority);
    authority->ended_height = l->apply.head.height;
}

void authority_end(struct ledger *l, struct institution_row *row,
                   struct ledger_authority *authority)
{
    require(authority->ended_height == 0);
    end(l, authority);
    row_put(l, row);
    note_height(&l->institutions, l->apply.head.height);
}

void institution_join(struct ledger *l, struct bytes name, struct bytes der)
{
    require(institutions_find(&l->institutions, name) == NULL);
    authority_add(l, insert(&l->institutions, name, l->apply.head.height), der);
}

void institution_leave(struct ledger *l, struct institution_row *row)
{
    require(row->left_height == 0);
    row->left_height = l->apply.head.height;
    for (size_t i = 0; i < row->count; i++) {
        if (row->authorities[i].ended_height == 0) {
            end(l, &row->authorities[i]);
        }
    }
    row_put(l, row);
    note_height(&l->institutions, l->apply.head.height);
}

/* ---- what readers see ---- */

static void show(const struct institution_row *row, struct arena *a, struct ledger_institution *ret)
{
    struct bytes *certificates = arena_new(a, CA_CERTS_MAX, sizeof(*certificates));
    struct ledger_authority *authorities = arena_new(a, row->count + 1, sizeof(*authorities));
    *ret = (struct ledger_institution){.name = arena_copy(a, bytes_text(row->name)),
                                       .certificates = certificates,
                                       .authorities = authorities,
                                       .authority_count = row->count,
                                       .joined_height = row->joined_height,
                                       .left_height = row->left_height};
    for (size_t i = 0; i < row->count; i++) {
        authorities[i] = row->authorities[i];
        authorities[i].certificate = arena_copy(a, row->authorities[i].certificate);
        if (row->authorities[i].ended_height == 0) {
            require(ret->certificate_count < CA_CERTS_MAX);
            certificates[ret->certificate_count++] = authorities[i].certificate;
        }
    }
}

bool institutions_publish(struct institutions *t)
{
    require(t != NULL);
    if (!t->changed) {
        return false;
    }
    t->changed = false;
    arena_reset(&t->arena);
    t->shown = arena_new(&t->arena, t->count, sizeof(*t->shown));
    t->shown_count = institutions_count(t);
    t->shown_ever = 0;
    for (int left = 0; left < 2; left++) {
        for (size_t i = 0; i < t->count; i++) {
            if ((t->rows[i].left_height != 0) == (left == 1)) {
                show(&t->rows[i], &t->arena, &t->shown[t->shown_ever++]);
            }
        }
    }
    t->shown_height = t->height;
    return true;
}

const struct ledger_institution *ledger_institutions(const struct ledger *l, size_t *ret_count)
{
    require(l != NULL);
    *ret_count = l->institutions.shown_count;
    return l->institutions.shown;
}

const struct ledger_institution *ledger_institutions_ever(const struct ledger *l, size_t *ret_count)
{
    require(l != NULL);
    *ret_count = l->institutions.shown_ever;
    return l->institutions.shown;
}

uint64_t ledger_institutions_height(const struct ledger *l)
{
    require(l != NULL);
    return l->institutions.shown_height;
}
