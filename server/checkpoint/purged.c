#include "server/checkpoint/purged.h"

#include <limits.h>
#include <stdio.h>

#include "base/crc32c.h"
#include "base/cursor.h"
#include "base/mem.h"
#include "base/newer.h"
#include "base/require.h"
#include "storage/smallfile.h"

enum {
    VERSION = 1,
    ITEM_BYTES = 16,
    FRAME_BYTES = 1 + 4,
    ITEMS_MAX = 65536, /* older entries are dropped; the next one covers them */
    BYTES_MAX = FRAME_BYTES + ITEMS_MAX * ITEM_BYTES,
};

static err decode(struct bytes wire, struct purged *ret, struct errtext *reterr)
{
    struct cursor c = cursor_of(wire);
    const uint8_t version = cursor_u8(&c);
    const size_t count = wire.size / ITEM_BYTES;
    struct cursor items = cursor_of(cursor_bytes(&c, count * ITEM_BYTES));
    const uint32_t sum = cursor_u32(&c);
    if (version > VERSION) {
        return err_version(reterr, version, VERSION);
    }
    if (!cursor_done(&c) || sum != crc32c(0, wire.data, wire.size - sizeof sum)) {
        return err_fail(reterr, ERR_CORRUPT, "it is damaged");
    }
    *ret = (struct purged){ret->file, mem_new(count, sizeof *ret->list), count};
    for (size_t i = 0; i < count; i++) {
        ret->list[i].height = cursor_u64(&items);
        ret->list[i].time_s = cursor_u64(&items);
    }
    return err_ok();
}

err purged_read(const struct fileops *files, const char *data, const char *file, struct purged *ret,
                struct errtext *reterr)
{
    char path[PATH_MAX];
    struct buf wire;
    *ret = (struct purged){file, NULL, 0};
    snprintf(path, sizeof path, "%s/%s", data, file);
    buf_init(&wire, BYTES_MAX);
    err e = smallfile_read(files, path, &wire, reterr);
    if (!failed(e)) {
        e = decode(buf_bytes(&wire), ret, reterr);
        e = failed(e) ? err_wrapf(reterr, e, "%s", path) : e;
    }
    buf_done(&wire);
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}

err purged_add(const struct fileops *files, const char *data, struct purged *p, struct purged_at at,
               struct errtext *reterr)
{
    const size_t count = p->count + 1;
    struct buf wire;
    require(at.height > purged_height(p));
    p->list = mem_resize(p->list, count, sizeof *p->list);
    p->list[p->count] = at;
    buf_init(&wire, BYTES_MAX);
    buf_put_u8(&wire, VERSION);
    for (size_t i = count > ITEMS_MAX ? count - ITEMS_MAX : 0; i < count; i++) {
        buf_put_u64(&wire, p->list[i].height);
        buf_put_u64(&wire, p->list[i].time_s);
    }
    buf_put_u32(&wire, crc32c(0, wire.data, wire.size));
    err e = smallfile_write(files, data, p->file, buf_bytes(&wire), reterr);
    buf_done(&wire);
    p->count += !failed(e);
    return e;
}

uint64_t purged_height(const struct purged *p)
{
    return p->count == 0 ? 0 : p->list[p->count - 1].height;
}

uint64_t purged_since(const struct purged *p, uint64_t height)
{
    for (size_t i = 0; i < p->count; i++) {
        if (p->list[i].height >= height) {
            return p->list[i].time_s;
        }
    }
    return 0;
}
