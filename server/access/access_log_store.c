#include "server/access/access_log_store.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/crc32c.h"
#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "storage/smallfile.h"

static const char MARK[] = "concordat/looks/v1\n";
enum {
    MARK_SIZE = sizeof MARK - 1,
    NOTE_HEAD = 6,
    NAME_DIGITS = 20,
    PATH_SIZE = 4096,
    TOKEN_SIZE = 16
};

/* ---- entries ---- */

static inline uint8_t *text_put(uint8_t *at, struct bytes text)
{
    require(text.size <= UINT8_MAX);
    *at = (uint8_t)text.size;
    if (text.size > 0) {
        memcpy(at + 1, text.data, text.size);
    }
    return at + 1 + text.size;
}

void access_log_store_form(const struct look *look, struct access_log_form *ret)
{
    require(look->reader.size + look->kind.size + look->contract.size + 3 <= sizeof ret->texts);
    uint8_t *end = text_put(ret->texts, look->reader);
    end = text_put(end, look->kind);
    end = text_put(end, look->contract);
    ret->size = (size_t)(end - ret->texts);
    ret->time_ns = look->time_ns;
}

void access_log_store_note(struct bytes party, const struct access_log_form *look, struct buf *ret)
{
    uint8_t *head = buf_room(ret, ACCESS_ENTRY_BYTES_MAX);
    require(head != NULL);
    uint8_t *note = head + NOTE_HEAD;
    const uint64_t time = htobe64(look->time_ns);
    memcpy(note, &time, sizeof time);
    uint8_t *end = text_put(note + sizeof time, party);
    memcpy(end, look->texts, look->size);
    end += look->size;
    const uint16_t size = htobe16((uint16_t)(end - note));
    const uint32_t crc = htobe32(crc32c(0, note, (size_t)(end - note)));
    memcpy(head, &size, sizeof size);
    memcpy(head + sizeof size, &crc, sizeof crc);
    buf_added(ret, (size_t)(end - head));
}

static bool note_read(struct cursor *file, struct bytes *ret_party, struct look *ret)
{
    const uint16_t size = cursor_u16(file);
    const uint32_t crc = cursor_u32(file);
    const struct bytes note = cursor_bytes(file, size);
    struct cursor c = cursor_of(note);
    ret->time_ns = cursor_u64(&c);
    *ret_party = cursor_bytes(&c, cursor_u8(&c));
    ret->reader = cursor_bytes(&c, cursor_u8(&c));
    ret->kind = cursor_bytes(&c, cursor_u8(&c));
    ret->contract = cursor_bytes(&c, cursor_u8(&c));
    ret->everybody = ret_party->size == 0;
    return cursor_done(&c) && crc32c(0, note.data, note.size) == crc;
}

/* ---- files ---- */

static err outcome(int64_t result, const char *path, struct errtext *reterr)
{
    return result >= 0 ? err_ok()
                       : err_fail(reterr, ERR_IO, "%.300s: %s", path, strerror((int)-result));
}

static void dir_of(const struct access_log_store *s, char ret[PATH_SIZE])
{
    snprintf(ret, PATH_SIZE, "%s/looks", s->data);
}

static void path_of(const struct access_log_store *s, uint64_t file, char ret[PATH_SIZE])
{
    snprintf(ret, PATH_SIZE, "%s/looks/%020llu", s->data, (unsigned long long)file);
}

struct listing {
    uint64_t *files; /* owned; oldest first */
    size_t count;
};

static void take_name(void *ctx, const char *name)
{
    struct listing *l = ctx;
    if (strlen(name) == NAME_DIGITS && strspn(name, "0123456789") == NAME_DIGITS) {
        l->files = mem_resize(l->files, l->count + 1, sizeof *l->files);
        l->files[l->count++] = strtoull(name, NULL, 10);
    }
}

static int by_age(const void *a, const void *b)
{
    const uint64_t x = *(const uint64_t *)a;
    const uint64_t y = *(const uint64_t *)b;
    return (x > y) - (x < y);
}

/* The caller frees the files, also after a failure. */
static err list(const struct access_log_store *s, struct listing *l, struct errtext *reterr)
{
    char dir[PATH_SIZE];
    dir_of(s, dir);
    const int result = s->files.list(s->files.ctx, dir, l, take_name);
    if (l->count > 0) {
        qsort(l->files, l->count, sizeof *l->files, by_age);
    }
    return outcome(result == -ENOENT ? 0 : result, dir, reterr);
}

static err write_at_end(struct access_log_store *s, struct bytes content, struct errtext *reterr)
{
    const struct fileops *f = &s->files;
    char path[PATH_SIZE];
    path_of(s, s->file, path);
    const int fd = f->open(f->ctx, path, s->size == 0 ? O_WRONLY | O_CREAT | O_EXCL : O_WRONLY);
    int result = fd;
    if (fd >= 0) {
        result = f->pwrite(f->ctx, fd, content.data, content.size, s->size);
        result = result < 0 ? result : f->fdatasync(f->ctx, fd);
        f->close(f->ctx, fd);
    }
    if (fd >= 0 && result < 0 && s->size == 0) {
        (void)f->unlink(f->ctx, path); /* or a full disk would get an empty file each second */
    }
    s->size += content.size;
    return outcome(result, path, reterr);
}

static err begin_file(struct access_log_store *s, uint64_t time_ns, struct errtext *reterr)
{
    const struct fileops *f = &s->files;
    char dir[PATH_SIZE];
    dir_of(s, dir);
    s->file = time_ns;
    s->size = 0;
    const int made = f->mkdir(f->ctx, dir);
    TRY(outcome(made == -EEXIST ? 0 : made, dir, reterr));
    TRY(outcome(f->dirsync(f->ctx, s->data), s->data, reterr));
    TRY(write_at_end(s, bytes_text(MARK), reterr));
    return outcome(f->dirsync(f->ctx, dir), dir, reterr);
}

err access_log_store_append(struct access_log_store *s, struct bytes notes, struct errtext *reterr)
{
    struct cursor c = cursor_of(notes);
    struct bytes party;
    struct look first;
    const bool sound = note_read(&c, &party, &first);
    require(sound);
    require(notes.size <= ACCESS_LOG_WAITING_BYTES_MAX);
    const bool goes_on = s->size > 0 && s->size + notes.size <= ACCESS_LOG_FILE_BYTES &&
                         first.time_ns >= s->file && first.time_ns - s->file < ACCESS_LOG_DAY_NS;
    err e = goes_on ? err_ok() : begin_file(s, first.time_ns, reterr);
    e = failed(e) ? e : write_at_end(s, notes, reterr);
    if (failed(e)) {
        s->size = 0;
    }
    return e;
}

/* *total: the size of the newer files, and then of this one too. */
static err trim_file(struct access_log_store *s, uint64_t file, uint64_t now_ns, uint64_t *total,
                     struct errtext *reterr)
{
    const struct fileops *f = &s->files;
    char path[PATH_SIZE];
    path_of(s, file, path);
    const int fd = f->open(f->ctx, path, O_RDONLY);
    TRY(outcome(fd, path, reterr));
    const int64_t size = f->size(f->ctx, fd);
    f->close(f->ctx, fd);
    TRY(outcome(size, path, reterr));
    *total += (uint64_t)size;
    if (*total <= s->bytes_max &&
        (now_ns < file || now_ns - file < s->kept_ns + ACCESS_LOG_DAY_NS)) {
        return err_ok();
    }
    s->size = file == s->file ? 0 : s->size;
    return outcome(f->unlink(f->ctx, path), path, reterr);
}

err access_log_store_trim(struct access_log_store *s, uint64_t now_ns, struct errtext *reterr)
{
    struct listing l = {NULL, 0};
    uint64_t total = 0;
    err e = list(s, &l, reterr);
    for (size_t i = l.count; i > 0 && !failed(e); i--) {
        e = trim_file(s, l.files[i - 1], now_ns, &total, reterr);
    }
    free(l.files);
    return e;
}

/* ---- reading ---- */

/* A page token counts the party's own entries, not bytes, so it reveals nothing about others. */
struct reading {
    struct bytes party;
    struct arena *arena;
    uint64_t from_ns;
    uint64_t file, told; /* the current file, and how many of its entries were returned */
    struct looks_reply page;
};

static void keep(struct reading *r, struct look look)
{
    if (look.time_ns >= r->from_ns) {
        look.reader = arena_copy(r->arena, look.reader);
        look.kind = arena_copy(r->arena, look.kind);
        look.contract = arena_copy(r->arena, look.contract);
        r->page.looks[r->page.look_count++] = look;
    }
    r->told++;
}

/* Returns false if the page fills before the end of the file. */
static bool scan(struct reading *r, struct bytes content)
{
    struct cursor c = cursor_of(content);
    struct look lost = {r->file, bytes_text(""), bytes_text(ACCESS_LOST), bytes_text(""), true};
    bool sound = bytes_equal(cursor_bytes(&c, MARK_SIZE), bytes_text(MARK));
    for (uint64_t found = 0; !sound || cursor_left(&c) > 0;) {
        struct bytes party;
        struct look look;
        if (r->page.look_count == PAGE_SIZE_MAX) {
            return false;
        }
        if (!sound || !note_read(&c, &party, &look)) {
            keep(r, lost);
            break;
        }
        lost.time_ns = look.time_ns;
        if ((look.everybody || bytes_equal(party, r->party)) && found++ >= r->told) {
            keep(r, look);
        }
    }
    return true;
}

static err read_files(const struct access_log_store *s, const struct listing *l, struct reading *r,
                      struct errtext *reterr)
{
    char path[PATH_SIZE];
    struct buf content;
    size_t scanned = 0;
    bool full = false;
    err e = err_ok();
    buf_init(&content, ACCESS_LOG_FILE_BYTES);
    for (size_t i = 0; i < l->count && !failed(e) && !full; i++) {
        if (l->files[i] < r->file) {
            continue;
        }
        r->told = l->files[i] == r->file ? r->told : 0;
        r->file = l->files[i];
        path_of(s, r->file, path);
        buf_clear(&content);
        e = smallfile_read(&s->files, path, &content, reterr);
        scanned += content.size;
        full = !failed(e) && (scanned > ACCESS_LOG_SCAN_BYTES || !scan(r, buf_bytes(&content)));
    }
    buf_done(&content);
    if (full) {
        struct buf token;
        buf_init_in(&token, r->arena, TOKEN_SIZE);
        buf_put_u64(&token, r->file);
        buf_put_u64(&token, r->told);
        r->page.next_page_token = buf_bytes(&token);
    }
    if (failed(e)) {
        e.code = ERR_IO; /* also a file that is gone, or too large */
    }
    return e;
}

err access_log_store_read(const struct access_log_store *s, const struct access_log_query *q,
                          struct arena *a, struct looks_reply *ret, struct errtext *reterr)
{
    struct reading r = {.party = q->party, .arena = a};
    struct listing l = {NULL, 0};
    struct cursor token = cursor_of(q->token);
    r.file = cursor_u64(&token);
    r.told = cursor_u64(&token);
    if (q->token.size > 0 && !cursor_done(&token)) {
        return err_fail(reterr, ERR_INVALID, "page_token: not one of this list; begin without one");
    }
    r.from_ns = q->now_ns > s->kept_ns ? q->now_ns - s->kept_ns : 0;
    r.page.looks = arena_new(a, PAGE_SIZE_MAX, sizeof *r.page.looks);
    err e = list(s, &l, reterr);
    e = failed(e) ? e : read_files(s, &l, &r, reterr);
    if (!failed(e)) {
        r.page.since_ns = l.count == 0 ? 0 : l.files[0] > r.from_ns ? l.files[0] : r.from_ns;
        *ret = r.page;
    }
    free(l.files);
    return e;
}
