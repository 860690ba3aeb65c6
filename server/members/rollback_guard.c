#include "server/members/rollback_guard.h"

#include <stdio.h>
#include <string.h>

#include "base/crc32c.h"
#include "base/cursor.h"
#include "base/newer.h"
#include "base/require.h"
#include "storage/smallfile.h"

enum { STARTS_VERSION = 1, PATH_BYTES_MAX = 4096 };
static const char FILE_NAME[] = "starts";

void starts_encode(const struct starts *s, struct buf *ret)
{
    size_t start = ret->size;
    buf_put_u8(ret, STARTS_VERSION);
    buf_put_u64(ret, s->own.number);
    buf_put_u32(ret, (uint32_t)s->own.run_count);
    buf_put(ret, s->own.runs, s->own.run_count * RUN_SIZE);
    buf_put_u32(ret, (uint32_t)s->seen_count);
    for (size_t i = 0; i < s->seen_count; i++) {
        buf_put_u64(ret, s->seen[i].node);
        buf_put_u64(ret, s->seen[i].number);
        buf_put(ret, s->seen[i].run.bytes, RUN_SIZE);
        buf_put(ret, s->seen[i].copy.bytes, RUN_SIZE);
    }
    if (!ret->overflow) {
        buf_put_u32(ret, crc32c(0, ret->data + start, ret->size - start));
    }
}

static bool read_own(struct cursor *c, struct start *ret)
{
    *ret = (struct start){.number = cursor_u64(c)};
    uint32_t count = cursor_u32(c);
    if (count > RUNS_KEPT) {
        return false;
    }
    ret->run_count = count;
    cursor_copy(c, ret->runs, (size_t)count * RUN_SIZE);
    return cursor_ok(c);
}

static bool read_seen(struct cursor *c, struct starts *ret)
{
    uint32_t count = cursor_u32(c);
    bool sound = cursor_ok(c) && count <= NODES_EVER_MAX;
    for (uint32_t i = 0; sound && i < count; i++) {
        struct start_seen *s = &ret->seen[i];
        s->node = cursor_u64(c);
        s->number = cursor_u64(c);
        cursor_copy(c, s->run.bytes, RUN_SIZE);
        cursor_copy(c, s->copy.bytes, RUN_SIZE);
        sound = s->node > (i == 0 ? 0 : s[-1].node);
    }
    ret->seen_count = sound ? count : 0;
    return sound;
}

err starts_decode(struct bytes wire, struct starts *ret, struct errtext *reterr)
{
    struct cursor c = cursor_of(wire);
    uint8_t version = cursor_u8(&c);
    bool sound = read_own(&c, &ret->own) && read_seen(&c, ret);
    uint32_t crc = cursor_u32(&c);
    if (wire.size > 0 && version != STARTS_VERSION) {
        return err_version(reterr, version, STARTS_VERSION);
    }
    if (!sound || !cursor_done(&c) || crc != crc32c(0, wire.data, wire.size - 4)) {
        return err_fail(
            reterr, ERR_CORRUPT,
            "the file is damaged; this node can no longer prove that its disk is not an "
            "old copy: replace it (`concordat node replace`)");
    }
    return err_ok();
}

static size_t place_of(const struct starts *s, uint64_t node)
{
    size_t at = 0;
    while (at < s->seen_count && s->seen[at].node < node) {
        at++;
    }
    return at;
}

static bool is_same(const struct run *a, const struct run *b)
{
    return memcmp(a->bytes, b->bytes, RUN_SIZE) == 0;
}

static bool has_run(const struct start *s, const struct run *run)
{
    static const struct run none;
    size_t at = 0;
    while (at < s->run_count && !is_same(&s->runs[at], run)) {
        at++;
    }
    return at < s->run_count && !is_same(run, &none);
}

enum start_judgement starts_classify(const struct starts *s, uint64_t node,
                                     const struct start *heard)
{
    const struct start_seen *known = &s->seen[place_of(s, node)];
    if (known == &s->seen[s->seen_count] || known->node != node) {
        return START_NEW;
    }
    if (heard->number < known->number) {
        return START_OF_COPY;
    }
    uint64_t since = heard->number - known->number;
    bool descends = since < heard->run_count ? is_same(&heard->runs[since], &known->run)
                                             : !has_run(heard, &known->copy);
    if (!descends) {
        return START_OF_COPY;
    }
    return since == 0 ? START_KNOWN : START_NEW;
}

err starts_note(struct starts *s, uint64_t node, const struct start *heard,
                enum start_judgement judgement, bool *ret_changed)
{
    size_t at = place_of(s, node);
    struct start_seen *seen = &s->seen[at];
    require(node != 0);
    require(heard->run_count > 0);
    *ret_changed = judgement == START_NEW ||
                   (judgement == START_OF_COPY && !is_same(&seen->copy, &heard->runs[0]));
    if (judgement == START_OF_COPY) {
        seen->copy = heard->runs[0];
        return err_ok();
    }
    if (at == s->seen_count || seen->node != node) {
        if (s->seen_count == NODES_EVER_MAX) {
            return (err){ERR_FULL};
        }
        memmove(seen + 1, seen, (s->seen_count - at) * sizeof *seen);
        s->seen_count++;
        *seen = (struct start_seen){.node = node};
    }
    seen->number = heard->number;
    seen->run = heard->runs[0];
    return err_ok();
}

err starts_save(const char *data, const struct starts *s, struct errtext *reterr)
{
    struct fileops files = fileops_system();
    struct buf wire;
    buf_init(&wire, STARTS_BYTES_MAX);
    starts_encode(s, &wire);
    require(!wire.overflow);
    err e = smallfile_write(&files, data, FILE_NAME, buf_bytes(&wire), reterr);
    buf_done(&wire);
    return e;
}

static void count_start(struct start *own, const struct run *run)
{
    size_t keep = own->run_count < RUNS_KEPT ? own->run_count : RUNS_KEPT - 1;
    memmove(own->runs + 1, own->runs, keep * sizeof own->runs[0]);
    own->runs[0] = *run;
    own->run_count = keep + 1;
    own->number++;
}

err starts_open(const char *data, const struct run *run, struct starts *ret, struct errtext *reterr)
{
    struct fileops files = fileops_system();
    char path[PATH_BYTES_MAX];
    struct buf wire;
    ret->own = (struct start){0};
    ret->seen_count = 0;
    snprintf(path, sizeof path, "%s/%s", data, FILE_NAME);
    buf_init(&wire, STARTS_BYTES_MAX);
    err e = smallfile_read(&files, path, &wire, reterr);
    if (err_is(e, ERR_NOT_FOUND)) {
        e = err_ok(); /* the first start, or the first that is counted */
    } else if (!failed(e)) {
        e = starts_decode(buf_bytes(&wire), ret, reterr);
        e = failed(e) ? err_wrapf(reterr, e, "%s", path) : e;
    }
    buf_done(&wire);
    count_start(&ret->own, run);
    return failed(e) ? e : starts_save(data, ret, reterr);
}
