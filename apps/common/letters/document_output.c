#include "apps/common/letters/document_output.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "apps/common/letters/stored_letterhead.h"
#include "apps/formats/document/html.h"
#include "apps/formats/document/mail.h"
#include "apps/formats/document/pdf.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/command.h"
#include "crypto/keyfile.h"
#include "input/plain_text.h"

enum { CONTENT_BYTES_MAX = 1 << 30 };

/* Documents with the same problem. */
struct affected {
    size_t count;
    const char *first; /* its recipient's party */
};

struct document_output {
    struct output_paths paths;
    struct errtext *why;
    const struct pdf_writer *writer;
    struct pdf *volume;
    int html_fd;
    size_t count, volume_count;
    struct affected no_font, no_email;
    struct map stems;
    struct buf content, message;
    struct buf only_pdf; /* as issued, while the volume has one document */
    struct arena arena, pdf_arena;
    struct mail_enclosure *enclosures; /* for the next e-mail */
    struct arena enclosure_arena;
    json_t *files;
};

/* ---- files ---- */

const char *output_stem(struct arena *a, const char *name)
{
    struct buf stem;
    buf_init_in(&stem, a, CONTENT_BYTES_MAX);
    for (const char *c = name; *c != '\0'; c++) {
        if (isalnum((uint8_t)*c) || (c > name && strchr("._-", *c) != NULL)) {
            buf_put_u8(&stem, (uint8_t)*c);
        } else {
            buf_printf(&stem, "%%%02X", (unsigned)(uint8_t)*c);
        }
    }
    return arena_text(a, buf_bytes(&stem));
}

static err cannot_write(const char *path, struct errtext *reterr)
{
    return err_fail(reterr, ERR_IO, "cannot write %s: %s", path, strerror(errno));
}

err output_make_folder(const char *path, struct errtext *reterr)
{
    if (path == NULL || mkdir(path, 0700) == 0) {
        return err_ok();
    }
    if (errno != EEXIST) {
        return err_fail(reterr, ERR_IO, "cannot make %s: %s", path, strerror(errno));
    }
    /* Now, since a document is archived before it is written. */
    return access(path, W_OK) == 0 ? err_ok() : cannot_write(path, reterr);
}

static err check_not_input(const char *path, const char *input, struct errtext *reterr)
{
    struct stat a;
    struct stat b;
    if (input != NULL && stat(path, &a) == 0 && stat(input, &b) == 0 && S_ISREG(a.st_mode) &&
        a.st_dev == b.st_dev && a.st_ino == b.st_ino) {
        return err_fail(reterr, ERR_INVALID, "%s is the list of people: name another file", path);
    }
    return err_ok();
}

static int create_file(const char *path)
{
    return open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
}

static err drain(int fd, const char *path, struct buf *content, struct errtext *reterr)
{
    if (content->overflow) {
        return err_fail(reterr, ERR_LIMIT, "%s would be too large: name fewer members", path);
    }
    for (size_t at = 0; at < content->size;) {
        const ssize_t size = write(fd, content->data + at, content->size - at);
        if (size < 0 && errno != EINTR) {
            return cannot_write(path, reterr);
        }
        at += size < 0 ? 0 : (size_t)size;
    }
    buf_clear(content);
    return err_ok();
}

static err drain_and_close(int fd, const char *path, struct buf *content, struct errtext *reterr)
{
    const err e = drain(fd, path, content, reterr);
    return close(fd) == 0 || failed(e) ? e : cannot_write(path, reterr);
}

err output_save(const char *path, struct buf *content, const char *input, struct errtext *reterr)
{
    TRY(check_not_input(path, input, reterr));
    const int fd = create_file(path);
    return fd < 0 ? cannot_write(path, reterr) : drain_and_close(fd, path, content, reterr);
}

static bool has_other_content(const char *path, struct bytes content)
{
    struct stat status;
    struct errtext ignored;
    SCOPED(buf) old = buf_empty(CONTENT_BYTES_MAX);
    if (lstat(path, &status) != 0 || !S_ISREG(status.st_mode) || status.st_size == 0) {
        return false;
    }
    const bool differs =
        failed(keyfile_read_public(path, &old, &ignored)) || !bytes_equal(buf_bytes(&old), content);
    return differs;
}

err output_keep_previous(const char *path, struct bytes content, struct errtext *reterr)
{
    char kept[PATH_MAX + 16];
    unsigned number = 0;
    if (!has_other_content(path, content)) {
        return err_ok();
    }
    do {
        snprintf(kept, sizeof kept, "%s.old%u", path, ++number);
    } while (access(kept, F_OK) == 0);
    if (rename(path, kept) != 0) {
        return cannot_write(kept, reterr);
    }
    report_note("an earlier print differs, and is kept as %s", kept);
    return err_ok();
}

/* ---- documents ---- */

static err check_path(struct document_output *o, const char *path)
{
    struct stat status;
    if (path == NULL) {
        return err_ok();
    }
    for (size_t i = 0; i < OUTPUT_INPUTS_MAX; i++) {
        TRY(check_not_input(path, o->paths.inputs[i], o->why));
    }
    const bool exists = stat(path, &status) == 0;
    if (exists && S_ISDIR(status.st_mode)) {
        errno = EISDIR;
        return cannot_write(path, o->why);
    }
    const char *needed = exists ? path : dirname(arena_text(&o->arena, bytes_text(path)));
    return access(needed, W_OK) == 0 ? err_ok() : cannot_write(path, o->why);
}

err output_open(const struct output_paths *paths, struct document_output **ret, struct errtext *why)
{
    struct document_output *o = mem_new(1, sizeof *o);
    *o =
        (struct document_output){.paths = *paths, .why = why, .html_fd = -1, .files = json_array()};
    *ret = o;
    map_init(&o->stems, 0, 0);
    buf_init(&o->content, CONTENT_BYTES_MAX);
    buf_init(&o->only_pdf, CONTENT_BYTES_MAX);
    buf_init(&o->message, CONTENT_BYTES_MAX);
    arena_init(&o->arena, CONTENT_BYTES_MAX);
    arena_init(&o->pdf_arena, CONTENT_BYTES_MAX);
    arena_init(&o->enclosure_arena, CONTENT_BYTES_MAX);
    if (paths->folder != NULL || paths->pdf != NULL || paths->mail != NULL) {
        TRY(pdf_load(&o->writer, why));
    }
    TRY(output_make_folder(paths->folder, why));
    TRY(output_make_folder(paths->mail, why));
    TRY(check_path(o, paths->pdf));
    return check_path(o, paths->html);
}

const struct letterhead *output_load_letterhead(struct document_output *o, const struct given *g,
                                                const char *people)
{
    const char *dot = people == NULL ? NULL : strrchr(people, '.');
    const char *own =
        dot == NULL || strchr(dot, '/') != NULL
            ? NULL
            : arena_printf(&o->arena, "%.*s" LETTERHEAD_SUFFIX, (int)(dot - people), people);
    return o->writer == NULL && o->paths.html == NULL ? &LETTERHEAD_PLAIN
                                                      : letterhead_load(g, own, false, &o->arena);
}

static void note_file(struct document_output *o, const char *path)
{
    if (path != NULL) {
        json_array_append_new(o->files, json_string(plain_text(&o->arena, path)));
    }
}

static void note_problem(struct document_output *o, struct affected *a, const struct document *d)
{
    if (a->count++ == 0) {
        a->first = arena_text(&o->arena, bytes_text(d->recipient.party));
    }
}

static const char *volume_path(struct document_output *o, size_t number)
{
    const char *path = o->paths.pdf;
    const char *dot = strrchr(path, '.');
    const char *end = dot != NULL && strcasecmp(dot, ".pdf") == 0 ? dot : path + strlen(path);
    return number == 1
               ? path
               : arena_printf(&o->arena, "%.*s-%zu%s", (int)(end - path), path, number, end);
}

/* The PDF is in o->content. */
static err save_volume(struct document_output *o)
{
    const char *path = volume_path(o, ++o->volume_count);
    note_file(o, path);
    return output_save(path, &o->content, NULL, o->why);
}

static err finish_volume(struct document_output *o)
{
    if (o->only_pdf.size > 0) {
        buf_put_bytes(&o->content, buf_bytes(&o->only_pdf));
    } else {
        TRY(o->writer->finish(o->volume, &o->content, o->why));
    }
    o->writer->destroy(o->volume);
    o->volume = NULL;
    return save_volume(o);
}

err output_save_volume(struct document_output *o, struct render_task task,
                       const struct rendered *volume)
{
    require(o->volume == NULL);
    for (size_t i = 0; i < volume->illegible; i++) {
        note_problem(o, &o->no_font, &task.documents[volume->first_illegible]);
    }
    const bool as_issued = task.count == 1 && task.documents->pdf.size > 0;
    buf_put_bytes(&o->content, as_issued ? task.documents->pdf : volume->file);
    return save_volume(o);
}

static err add_to_volume(struct document_output *o, const struct document *d)
{
    buf_clear(&o->only_pdf);
    if (o->volume == NULL) {
        o->volume = o->writer->create();
        buf_put_bytes(&o->only_pdf, d->pdf);
    }
    if (!o->writer->add(o->volume, d)) {
        note_problem(o, &o->no_font, d);
    }
    return o->count % OUTPUT_VOLUME_MAX == 0 ? finish_volume(o) : err_ok();
}

static err add_to_html(struct document_output *o, const struct document *d)
{
    if (o->html_fd < 0) {
        o->html_fd = create_file(o->paths.html);
        if (o->html_fd < 0) {
            return cannot_write(o->paths.html, o->why);
        }
        document_html_begin(d, &o->content);
    }
    document_html_add(d, &o->content);
    return drain(o->html_fd, o->paths.html, &o->content, o->why);
}

static void enclose(struct document_output *o, const struct document *d, const struct mail *m)
{
    struct arena *a = &o->enclosure_arena;
    struct mail_enclosure **end = &o->enclosures;
    while (*end != NULL) {
        end = &(*end)->next;
    }
    *end = arena_new(a, 1, sizeof **end);
    **end = (struct mail_enclosure){arena_text(a, bytes_text(d->title)),
                                    arena_text(a, bytes_text(m->file_name)), arena_copy(a, m->pdf),
                                    NULL};
}

/* The PDF is in o->content. */
static err save_mail(struct document_output *o, const struct document *d, const char *stem)
{
    struct arena *a = d->locale.arena;
    const struct mail m = {arena_printf(a, "%s.pdf", stem), buf_bytes(&o->content), time(NULL),
                           o->enclosures};
    const bool reachable = mail_address_valid(d->recipient.email);
    /* A file of an earlier run would be sent too, perhaps to an address that was removed. */
    (void)unlink(arena_printf(a, "%s/%s.%s", o->paths.mail, stem, reachable ? "pdf" : "eml"));
    if (reachable && d->enclosed) {
        enclose(o, d, &m);
        return err_ok();
    }
    if (reachable) {
        mail_put(d, &m, &o->message);
    } else {
        note_problem(o, &o->no_email, d);
        buf_put_bytes(&o->message, m.pdf);
    }
    o->enclosures = NULL;
    arena_reset(&o->enclosure_arena);
    return output_save(arena_printf(a, "%s/%s.%s", o->paths.mail, stem, reachable ? "eml" : "pdf"),
                       &o->message, NULL, o->why);
}

static err put_pdf(struct document_output *o, const struct document *d, const struct rendered *own)
{
    struct rendered here;
    if (d->pdf.size > 0) {
        buf_put_bytes(&o->content, d->pdf);
        return err_ok();
    }
    if (own == NULL) {
        arena_reset(&o->pdf_arena);
        TRY(render_here((struct render_task){d, 1}, &o->pdf_arena, &here, o->why));
        own = &here;
    }
    if (own->illegible > 0 && o->paths.pdf == NULL) {
        note_problem(o, &o->no_font, d);
    }
    buf_put_bytes(&o->content, own->file);
    return err_ok();
}

static err save_separately(struct document_output *o, const struct document *d, const char *stem,
                           const struct rendered *own)
{
    if (map_put(&o->stems, bytes_text(stem), o) != NULL) {
        return err_fail(o->why, ERR_EXISTS, "two documents have the file name %s; use --pdf", stem);
    }
    TRY(put_pdf(o, d, own));
    if (o->paths.mail != NULL) {
        TRY(save_mail(o, d, stem));
    }
    if (o->paths.folder != NULL) {
        const char *path = arena_printf(d->locale.arena, "%s/%s.pdf", o->paths.folder, stem);
        if (d->numbered) {
            TRY(output_keep_previous(path, buf_bytes(&o->content), o->why));
        }
        TRY(output_save(path, &o->content, NULL, o->why));
    }
    buf_clear(&o->content);
    return err_ok();
}

bool output_has_separate_files(const struct document_output *o)
{
    return o->paths.folder != NULL || o->paths.mail != NULL;
}

bool output_has_volumes(const struct document_output *o)
{
    return o->paths.pdf != NULL;
}

err output_add_rendered(struct document_output *o, const struct document *d, const char *stem,
                        const struct rendered *own)
{
    if (o->paths.mail != NULL && !mail_address_valid(d->sender.email)) {
        return err_fail(o->why, ERR_INVALID,
                        "e-mails need a sender: give %s one address in the column 'email'",
                        d->sender.party);
    }
    o->count++;
    if (output_has_separate_files(o)) {
        TRY(save_separately(o, d, stem, own));
    }
    return o->paths.html == NULL ? err_ok() : add_to_html(o, d);
}

err output_add(struct document_output *o, const struct document *d, const char *stem)
{
    TRY(output_add_rendered(o, d, stem, NULL));
    return output_has_volumes(o) ? add_to_volume(o, d) : err_ok();
}

err output_finish(struct document_output *o)
{
    const int html_fd = o->html_fd;
    if (o->volume != NULL) {
        TRY(finish_volume(o));
    }
    const char *next = o->paths.pdf != NULL ? volume_path(o, o->volume_count + 1) : "";
    if (access(next, F_OK) == 0) {
        report_warning("%s is left from an earlier run; do not print it again", next);
    }
    if (o->count == 0 && o->paths.html != NULL && access(o->paths.html, F_OK) == 0) {
        report_warning("%s is left from an earlier run; do not print it again", o->paths.html);
    }
    if (html_fd >= 0) {
        o->html_fd = -1;
        document_html_end(&o->content);
        TRY(drain_and_close(html_fd, o->paths.html, &o->content, o->why));
    }
    if (o->count > 0) {
        note_file(o, o->paths.html);
        note_file(o, o->paths.folder);
        note_file(o, o->paths.mail);
    }
    if (o->no_font.count > 0) {
        report_warning(
            "documents with characters that no installed font has: %zu, the first for %s; "
            "install fonts-noto",
            o->no_font.count, o->no_font.first);
    }
    if (o->no_email.count > 0) {
        report_note("documents without a valid e-mail address: %zu, the first for %s; "
                    "send their PDF files by post",
                    o->no_email.count, o->no_email.first);
    }
    return err_ok();
}

size_t output_count(const struct document_output *o)
{
    return o->count;
}

json_t *output_files(const struct document_output *o)
{
    return o->files;
}

void output_print(const struct document_output *o)
{
    for (size_t i = 0; i < json_array_size(o->files); i++) {
        printf("written: %s\n", json_string_value(json_array_get(o->files, i)));
    }
}

void output_free(struct document_output *o)
{
    if (o == NULL) {
        return;
    }
    if (o->volume != NULL) {
        o->writer->destroy(o->volume);
    }
    if (o->html_fd >= 0) {
        (void)close(o->html_fd);
    }
    json_decref(o->files);
    map_done(&o->stems);
    buf_done(&o->content);
    buf_done(&o->only_pdf);
    buf_done(&o->message);
    arena_done(&o->arena);
    arena_done(&o->pdf_arena);
    arena_done(&o->enclosure_arena);
    free(o);
}
