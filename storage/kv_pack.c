#include "storage/kv_pack.h"

#include <assert.h>
#include <endian.h>
#include <string.h>

#include <lz4.h>
#include <zstd.h>

#include "base/cursor.h"
#include "base/require.h"

enum {
    FORM_PLAIN = 1,
    FORM_LZ4 = 2,
    FORM_ZSTD = 3,
    FORM_FOLDED = 0x80, /* added to one of them */
    SIZE_SIZE = 4,
    PRESSED_BYTES_MIN = 256,     /* of values: fewer gain nothing */
    PRESSED_BYTES_MAX = 1 << 20, /* a millisecond; longer values stay as they are */
    BATCH_BYTES_MAX = 48 << 10,
    LZ4_HASTE = 8,  /* most octets are hashes: half the time of 1, for packs a tenth longer */
    ZSTD_LEVEL = 1, /* of a community's year 3 saves 0.4 % more and takes a third longer */
};

static_assert(KV_PACK_VALUES <= UINT16_MAX && KV_FOLDED_VALUES <= UINT16_MAX,
              "the count has two octets");
static_assert(ZSTD_COMPRESSBOUND(PRESSED_BYTES_MAX) <= LZ4_COMPRESSBOUND(PRESSED_BYTES_MAX),
              "both have room");

void pack_init(struct pack *p)
{
    require(p != NULL);
    *p = (struct pack){0};
    buf_init(&p->head, KV_PACK_HEAD_SIZE + (size_t)KV_PACK_VALUES * SIZE_SIZE);
    buf_init(&p->values, (size_t)UINT32_MAX);
    buf_init(&p->packed, LZ4_COMPRESSBOUND(PRESSED_BYTES_MAX));
}

void pack_done(struct pack *p)
{
    require(p != NULL);
    buf_done(&p->head);
    buf_done(&p->values);
    buf_done(&p->packed);
    ZSTD_freeCCtx(p->zstd); /* accepts NULL */
    p->zstd = NULL;
    p->count = 0;
}

bool pack_takes(const struct pack *p, uint64_t number, size_t size)
{
    require(p != NULL);
    require(p->count <= KV_PACK_VALUES && !p->folded);
    return p->count == 0 || (number == p->first + p->count && p->count < KV_PACK_VALUES &&
                             p->values.size + size <= KV_PACK_BYTES);
}

void pack_add(struct pack *p, uint64_t number, struct bytes value)
{
    require(pack_takes(p, number, value.size));
    require(value.size < UINT32_MAX);
    if (p->count == 0) {
        p->first = number;
        buf_clear(&p->values);
        buf_clear(&p->head);
        buf_put_u8(&p->head, FORM_PLAIN);
        buf_put_u16(&p->head, 0); /* the count; both by pack_seal */
    }
    buf_put_u32(&p->head, (uint32_t)value.size);
    buf_put_bytes(&p->values, value);
    p->count++;
    require(!p->head.overflow);
    require(!p->values.overflow);
}

void pack_add_folded(struct pack *p, const struct kv_folded *folded)
{
    require(p->count == 0);
    require(folded->count > 0 && folded->count <= KV_FOLDED_VALUES);
    pack_add(p, folded->first, folded->bytes);
    p->count = folded->count;
    p->folded = true;
}

/* The size of what it made in p->packed; 0: it could not. */
static size_t press(struct pack *p, uint8_t form)
{
    const struct buf *v = &p->values;
    buf_clear(&p->packed);
    if (form == FORM_LZ4) {
        int room = LZ4_compressBound((int)v->size);
        int size =
            LZ4_compress_fast((const char *)v->data, (char *)buf_room(&p->packed, (size_t)room),
                              (int)v->size, room, LZ4_HASTE);
        return size > 0 ? (size_t)size : 0;
    }
    if (p->zstd == NULL) {
        p->zstd = ZSTD_createCCtx();
        require(p->zstd != NULL);
        (void)ZSTD_CCtx_setParameter(p->zstd, ZSTD_c_compressionLevel, ZSTD_LEVEL);
        (void)ZSTD_CCtx_setParameter(p->zstd, ZSTD_c_contentSizeFlag, 0); /* it is in the head */
    }
    size_t room = ZSTD_compressBound(v->size);
    size_t size = ZSTD_compress2(p->zstd, buf_room(&p->packed, room), room, v->data, v->size);
    return ZSTD_isError(size) ? 0 : size;
}

/* A full pack of short records is mostly hashes. Zstandard would save less than a tenth over LZ4,
 * and take a fifth of the time of applying them. */
static bool is_batch(const struct pack *p)
{
    return p->folded && p->count == KV_PACK_VALUES && p->values.size <= BATCH_BYTES_MAX;
}

struct bytes pack_seal(struct pack *p, uint32_t layout)
{
    require(p != NULL);
    require(p->count > 0);
    const struct buf *v = &p->values;
    const uint8_t form = layout == KV_LAYOUT_FIRST || is_batch(p) ? FORM_LZ4 : FORM_ZSTD;
    size_t size = 0;
    if (v->size >= PRESSED_BYTES_MIN && v->size <= PRESSED_BYTES_MAX) {
        size = press(p, form);
        buf_added(&p->packed, size);
    }
    bool shorter = size > 0 && size < v->size;
    p->head.data[0] = (uint8_t)((shorter ? form : FORM_PLAIN) + (p->folded ? FORM_FOLDED : 0));
    p->head.data[1] = (uint8_t)(p->count >> 8);
    p->head.data[2] = (uint8_t)p->count;
    return buf_bytes(shorter ? &p->packed : v);
}

void pack_clear(struct pack *p)
{
    require(p != NULL);
    p->count = 0;
    p->folded = false;
}

void pack_room_init(struct pack_room *room)
{
    require(room != NULL);
    *room = (struct pack_room){.zstd = NULL};
    buf_init(&room->values, PRESSED_BYTES_MAX);
}

static void close_folded(struct pack_room *room)
{
    if (room->opened != NULL) {
        room->folding->close(room->opened);
        room->opened = NULL;
    }
}

void pack_room_done(struct pack_room *room)
{
    require(room != NULL);
    close_folded(room);
    buf_done(&room->values);
    ZSTD_freeDCtx(room->zstd); /* accepts NULL */
    room->zstd = NULL;
}

/* Lays a block or frame out in room; false: it is none of that size. */
static bool unpack(uint8_t form, struct bytes block, uint64_t size, struct pack_room *room)
{
    buf_clear(&room->values);
    if (size < PRESSED_BYTES_MIN || size > PRESSED_BYTES_MAX || block.size > size) {
        return false;
    }
    uint8_t *to = buf_room(&room->values, size);
    if (form == FORM_LZ4) {
        int made =
            LZ4_decompress_safe((const char *)block.data, (char *)to, (int)block.size, (int)size);
        if (made < 0 || (uint64_t)made != size) {
            return false;
        }
    } else {
        room->zstd = room->zstd == NULL ? ZSTD_createDCtx() : room->zstd;
        require(room->zstd != NULL);
        if (ZSTD_decompressDCtx(room->zstd, to, size, block.data, block.size) != size) {
            return false; /* an error is a number beyond any size */
        }
    }
    buf_added(&room->values, size);
    return true;
}

err pack_open(struct bytes key, struct bytes value, struct pack_room *room, struct pack_view *ret)
{
    require(ret != NULL);
    require(room != NULL);
    struct pack_view view = {0};
    struct cursor c = cursor_of(value);
    close_folded(room);
    uint8_t form = cursor_u8(&c);
    const bool folded = form >= FORM_FOLDED && room->folding != NULL;
    form = folded ? (uint8_t)(form - FORM_FOLDED) : form;
    view.count = cursor_u16(&c);
    view.sizes = cursor_bytes(&c, (size_t)(folded ? 1 : view.count) * SIZE_SIZE);
    if (!pack_key_read(key, &view.first) || !cursor_ok(&c) || form < FORM_PLAIN ||
        form > FORM_ZSTD || view.count == 0 ||
        view.count > (folded ? KV_FOLDED_VALUES : KV_PACK_VALUES) ||
        view.first > UINT64_MAX - view.count) {
        return (err){ERR_CORRUPT};
    }
    uint64_t sum = 0;
    for (struct cursor sizes = cursor_of(view.sizes); cursor_left(&sizes) > 0;) {
        sum += cursor_u32(&sizes);
    }
    view.values = cursor_bytes(&c, cursor_left(&c));
    if (form != FORM_PLAIN) {
        if (!unpack(form, view.values, sum, room)) {
            return (err){ERR_CORRUPT};
        }
        view.values = buf_bytes(&room->values);
    }
    if (sum != view.values.size) {
        return (err){ERR_CORRUPT};
    }
    if (folded) {
        room->opened =
            room->folding->open(&(struct kv_folded){view.first, view.count, view.values});
        if (room->opened == NULL) {
            return (err){ERR_CORRUPT};
        }
        view.folded = room;
    }
    *ret = view;
    return err_ok();
}

struct bytes pack_value(struct pack_view *view, uint32_t index)
{
    require(view != NULL);
    require(index < view->count);
    if (view->folded != NULL) {
        return view->folded->folding->value(view->folded->opened, index);
    }
    if (index < view->index) {
        view->index = 0;
        view->at = 0;
    }
    struct cursor sizes = cursor_of(view->sizes);
    (void)cursor_bytes(&sizes, (size_t)view->index * SIZE_SIZE);
    for (; view->index < index; view->index++) {
        view->at += cursor_u32(&sizes);
    }
    size_t size = cursor_u32(&sizes);
    require(size <= view->values.size - view->at);
    return bytes_of(view->values.data + view->at, size);
}

void pack_key_put(uint64_t number, uint8_t ret_key[KV_PACK_KEY_SIZE])
{
    uint64_t big = htobe64(number);
    memcpy(ret_key, &big, sizeof big);
}

bool pack_key_read(struct bytes key, uint64_t *ret_number)
{
    struct cursor c = cursor_of(key);
    uint64_t number = cursor_u64(&c);
    if (!cursor_done(&c)) {
        return false;
    }
    *ret_number = number;
    return true;
}
