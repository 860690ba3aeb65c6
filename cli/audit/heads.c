#include "cli/audit/heads.h"

#include <stdlib.h>

#include "base/cursor.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/checkpoint.h"
#include "crypto/note.h"

bool head_size(struct bytes wire, uint64_t *ret)
{
    struct note note;
    struct checkpoint checkpoint;
    require(ret != NULL);
    if (failed(note_parse(wire, &note, NULL)) ||
        failed(checkpoint_parse(note.text, &checkpoint, NULL))) {
        return false;
    }
    *ret = checkpoint.size;
    return true;
}

/* Heads ascend, and so do mostly the sizes asked for: the search goes on where the last one
 * ended. */
err heads_file_find(struct heads_file *f, uint64_t size, struct buf *note, struct errtext *reterr)
{
    require(f != NULL);
    if (size <= f->size) {
        f->at = f->size = 0;
    }
    struct cursor c = cursor_of(bytes_of(f->wire.data + f->at, f->wire.size - f->at));
    while (cursor_left(&c) > 0) {
        uint64_t told = 0;
        struct bytes wire = cursor_sized(&c, NOTE_BYTES_MAX);
        if (!cursor_ok(&c) || !head_size(wire, &told) || told <= f->size) {
            return err_fail(reterr, ERR_CORRUPT,
                            "holds something that is no signed head, or one twice");
        }
        if (told >= size) {
            buf_put_bytes(note, wire);
            return err_ok();
        }
        f->at = f->wire.size - cursor_left(&c);
        f->size = told;
    }
    return err_fail(reterr, ERR_NOT_FOUND, "no head of size %llu or more",
                    (unsigned long long)size);
}

static err head_keep(struct heads *h, struct bytes note, struct errtext *reterr)
{
    uint64_t size = 0;
    if (!head_size(note, &size) || size <= h->newest) {
        return err_fail(reterr, ERR_CORRUPT, "the head after size %llu is none, or is not larger",
                        (unsigned long long)h->newest);
    }
    if (h->count == h->capacity) {
        h->capacity = h->capacity == 0 ? 64 : 2 * h->capacity;
        h->notes = mem_resize(h->notes, h->capacity, sizeof(*h->notes));
    }
    h->notes[h->count++] = bytes_of(mem_copy(note.data, note.size), note.size);
    h->newest = size;
    return err_ok();
}

err heads_read(struct source *s, struct heads *ret, struct errtext *reterr)
{
    struct buf note;
    err e = err_ok();
    require(s != NULL);
    buf_init(&note, NOTE_BYTES_MAX);
    while (!failed(e)) {
        buf_clear(&note);
        e = s->head(s, ret->newest + 1, &note, reterr);
        if (!failed(e)) {
            e = head_keep(ret, buf_bytes(&note), reterr);
        }
    }
    buf_done(&note);
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}

void heads_cut(struct heads *h, uint64_t most)
{
    require(h != NULL);
    while (h->newest > most) {
        free((void *)(uintptr_t)h->notes[--h->count].data);
        h->newest = 0;
        require(h->count == 0 || head_size(h->notes[h->count - 1], &h->newest));
    }
}

void heads_done(struct heads *h)
{
    for (size_t i = 0; i < h->count; i++) {
        free((void *)(uintptr_t)h->notes[i].data);
    }
    free(h->notes);
    *h = (struct heads){0};
}
