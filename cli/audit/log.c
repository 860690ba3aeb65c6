/* The log of a stopped node as a source, for what its state has not got. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/crc32c.h"
#include "base/cursor.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/newer.h"
#include "base/scoped.h"
#include "cli/audit/source.h"
#include "crypto/checkpoint.h"
#include "crypto/note.h"
#include "storage/logstore.h"
#include "storage/smallfile.h"

enum { SIGNED_VERSION = 1, PATH_BYTES_MAX = 4096 }; /* server/heads/heads_store.h */

struct logged {
    struct source source;
    struct source *state;
    struct logstore *log;
    struct ledger_block_facts last; /* block that was given out, or the head of the state */
    uint64_t next, end;             /* entries to look at */
    struct buf block;
    struct buf cosigned; /* a head that may be newer than those of the state */
    uint64_t cosigned_size;
};

static struct logged *logged_of(struct source *s)
{
    return (struct logged *)s;
}

static err logged_genesis(struct source *s, struct buf *genesis, struct buf *signatures,
                          struct errtext *reterr)
{
    struct source *state = logged_of(s)->state;
    return state->genesis(state, genesis, signatures, reterr);
}

static err logged_begin(struct source *s, uint64_t position)
{
    struct source *state = logged_of(s)->state;
    return state->begin(state, position);
}

static err logged_head(struct source *s, uint64_t size, struct buf *note, struct errtext *reterr)
{
    struct logged *l = logged_of(s);
    err e = l->state->head(l->state, size, note, reterr);
    if (err_is(e, ERR_NOT_FOUND) && l->cosigned_size >= size && l->cosigned_size > 0) {
        buf_put_bytes(note, buf_bytes(&l->cosigned));
        return err_ok();
    }
    return e;
}

/* Entries that do not follow are older blocks, void ones and the log's own. */
static err logged_block(struct source *s, uint64_t height, struct archived *ret,
                        struct errtext *reterr)
{
    struct logged *l = logged_of(s);
    struct errtext why;
    if (height <= l->last.height) {
        return l->state->block(l->state, height, ret, reterr);
    }
    while (height == l->last.height + 1 && l->next < l->end) {
        TRY(logstore_read(l->log, l->next++, &l->block, reterr));
        if (!failed(ledger_block_follows(&l->last, buf_bytes(&l->block), &l->last, &why))) {
            *ret = (struct archived){.block = buf_bytes(&l->block)};
            return err_ok();
        }
    }
    return err_fail(reterr, ERR_NOT_FOUND, "the log ends before block %llu",
                    (unsigned long long)height);
}

static void logged_close(struct source *s)
{
    SCOPED_FREE struct logged *l = logged_of(s);
    l->state->close(l->state);
    logstore_close(l->log);
    buf_done(&l->block);
    buf_done(&l->cosigned);
}

err source_log(const char *data, struct source *state, const struct ledger_head *from,
               struct source **ret, struct errtext *reterr)
{
    char path[PATH_BYTES_MAX];
    const struct logstore_options options = {.files = fileops_reading(), .no_thread = true};
    struct logstore_recovered found;
    struct logged *l = mem_new(1, sizeof(*l));
    l->source =
        (struct source){logged_genesis, logged_begin, logged_block, logged_head, logged_close};
    l->state = state;
    l->last = (struct ledger_block_facts){.height = from->height, .time_ns = from->time_ns};
    memcpy(l->last.hash, from->block_hash, sizeof(l->last.hash));
    buf_init(&l->block, PEER_FRAME_BYTES_MAX);
    buf_init(&l->cosigned, NOTE_BYTES_MAX);
    snprintf(path, sizeof(path), "%s/log", data);
    *ret = &l->source;
    TRY(source_cosigned_read(data, &l->cosigned, &l->cosigned_size, reterr));
    TRY(logstore_open(path, &options, &l->log, &found, reterr));
    l->next = found.first;
    l->end = found.last + 1;
    return err_ok();
}

/* A small file of one note: u8 version | sized note | u32 CRC-32C. The note stays empty if there is
 * none. */
static err note_file_read(const char *data, const char *name, size_t most, struct buf *note,
                          struct errtext *reterr)
{
    char path[PATH_BYTES_MAX];
    const struct fileops files = fileops_reading();
    struct buf wire;
    snprintf(path, sizeof(path), "%s/%s", data, name);
    buf_init(&wire, 1 + 4 + most + 4);
    err e = smallfile_read(&files, path, &wire, reterr);
    if (failed(e)) {
        buf_done(&wire);
        return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
    }
    struct cursor c = cursor_of(buf_bytes(&wire));
    uint8_t version = cursor_u8(&c);
    struct bytes text = cursor_sized(&c, most);
    uint32_t crc = cursor_u32(&c);
    if (wire.size > 0 && version > SIGNED_VERSION) {
        e = err_wrapf(reterr, err_version(reterr, version, SIGNED_VERSION), "%s", path);
    } else if (!cursor_done(&c) || version != SIGNED_VERSION || text.size == 0 ||
               crc != crc32c(0, wire.data, wire.size - 4)) {
        e = err_fail(reterr, ERR_CORRUPT, "%s is damaged", path);
    } else {
        buf_put_bytes(note, text);
    }
    buf_done(&wire);
    return e;
}

static err head_parse(const char *data, const char *name, struct bytes text, struct checkpoint *ret,
                      struct errtext *reterr)
{
    struct note note;
    bool sound =
        !failed(note_parse(text, &note, NULL)) && !failed(checkpoint_parse(note.text, ret, NULL));
    return sound ? err_ok() : err_fail(reterr, ERR_CORRUPT, "%s/%s is damaged", data, name);
}

err source_signed_read(const char *data, struct source_signed *ret, struct errtext *reterr)
{
    struct checkpoint head = {0};
    SCOPED(buf) note = buf_empty(HEAD_NOTE_BYTES_MAX);
    *ret = (struct source_signed){0};
    err e = note_file_read(data, "signed", HEAD_NOTE_BYTES_MAX, &note, reterr);
    if (!failed(e) && note.size > 0) {
        e = head_parse(data, "signed", buf_bytes(&note), &head, reterr);
        ret->size = failed(e) ? 0 : head.size;
        memcpy(ret->root, head.root.bytes, sizeof(ret->root));
    }
    return e;
}

err source_cosigned_read(const char *data, struct buf *note, uint64_t *ret_size,
                         struct errtext *reterr)
{
    struct checkpoint head = {0};
    *ret_size = 0;
    TRY(note_file_read(data, "cosigned", NOTE_BYTES_MAX, note, reterr));
    if (note->size > 0) {
        TRY(head_parse(data, "cosigned", buf_bytes(note), &head, reterr));
        *ret_size = head.size;
    }
    return err_ok();
}
