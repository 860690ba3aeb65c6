#include "apps/formats/table/archive.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zip.h>

#include "base/mem.h"
#include "base/require.h"

/* A sheet of 50 million cells has 2.5 GB. Real sheets are packed to a tenth, those with nothing but
 * zeros to a hundredth; an archive that claims more is made to keep its reader busy. */
#define UNPACKED_MAX (UINT64_C(8) << 30)
enum { UNPACKED_FREE = 16 << 20, PACKED_TO_MAX = 400 };

struct archive {
    int fd; /* the source's; read at offsets, so its position does not matter */
    uint64_t size, at;
    zip_error_t error;
    zip_t *zip; /* owned */
};

static zip_int64_t read_at(struct archive *a, void *to, uint64_t size)
{
    ssize_t got;
    do {
        got = pread(a->fd, to, size, (off_t)a->at);
    } while (got < 0 && errno == EINTR);
    if (got < 0) {
        zip_error_set(&a->error, ZIP_ER_READ, errno);
        return -1;
    }
    a->at += (uint64_t)got;
    return got;
}

/* What libzip asks of a file: zip_source_function(3). */
static zip_int64_t serve(void *ctx, void *data, zip_uint64_t size, zip_source_cmd_t command)
{
    struct archive *a = ctx;
    switch (command) {
    case ZIP_SOURCE_OPEN:
        a->at = 0;
        return 0;
    case ZIP_SOURCE_READ:
        return read_at(a, data, size);
    case ZIP_SOURCE_SEEK: {
        zip_int64_t at = zip_source_seek_compute_offset(a->at, a->size, data, size, &a->error);
        a->at = at < 0 ? a->at : (uint64_t)at;
        return at < 0 ? -1 : 0;
    }
    case ZIP_SOURCE_TELL:
        return (zip_int64_t)a->at;
    case ZIP_SOURCE_STAT: {
        zip_stat_t *facts = data;
        zip_stat_init(facts);
        facts->size = a->size;
        facts->valid |= ZIP_STAT_SIZE;
        return sizeof *facts;
    }
    case ZIP_SOURCE_ERROR:
        return zip_error_to_data(&a->error, data, size);
    case ZIP_SOURCE_CLOSE:
    case ZIP_SOURCE_FREE:
        return 0;
    case ZIP_SOURCE_SUPPORTS:
        return zip_source_make_command_bitmap(ZIP_SOURCE_OPEN, ZIP_SOURCE_READ, ZIP_SOURCE_SEEK,
                                              ZIP_SOURCE_TELL, ZIP_SOURCE_STAT, ZIP_SOURCE_ERROR,
                                              ZIP_SOURCE_CLOSE, ZIP_SOURCE_FREE, -1);
    default:
        zip_error_set(&a->error, ZIP_ER_OPNOTSUPP, 0);
        return -1;
    }
}

/* Parts may share their packed bytes, so all sizes count together. */
static err check_size(const struct archive *a, struct errtext *reterr)
{
    uint64_t sum = 0;
    zip_int64_t count = zip_get_num_entries(a->zip, 0);
    for (zip_int64_t i = 0; i < count && sum <= UNPACKED_MAX; i++) {
        zip_stat_t facts;
        if (zip_stat_index(a->zip, (zip_uint64_t)i, 0, &facts) == 0) {
            sum += facts.size < UNPACKED_MAX ? facts.size : UNPACKED_MAX + 1;
        }
    }
    if (sum > UNPACKED_MAX || (sum > UNPACKED_FREE && sum / PACKED_TO_MAX > a->size)) {
        return err_fail(reterr, ERR_LIMIT,
                        "has %llu bytes and would unpack to %llu or more, as no workbook of "
                        "readings does",
                        (unsigned long long)a->size, (unsigned long long)sum);
    }
    return err_ok();
}

err archive_open(struct source *s, struct archive **ret, struct errtext *reterr)
{
    struct stat facts;
    zip_error_t error;
    require(s != NULL);
    require(ret != NULL);
    if (fstat(s->fd, &facts) != 0) {
        return err_fail(reterr, ERR_IO, "%s", strerror(errno));
    }
    struct archive *a = mem_new(1, sizeof *a);
    a->fd = s->fd;
    a->size = (uint64_t)facts.st_size;
    zip_error_init(&a->error);
    zip_error_init(&error);
    zip_source_t *from = zip_source_function_create(serve, a, &error);
    require(from != NULL);
    a->zip = zip_open_from_source(from, ZIP_RDONLY, &error);
    if (a->zip == NULL) {
        err e = err_fail(reterr, ERR_INVALID, "%s", zip_error_strerror(&error));
        zip_source_free(from);
        zip_error_fini(&error);
        archive_free(a);
        return e;
    }
    zip_error_fini(&error);
    err e = check_size(a, reterr);
    if (failed(e)) {
        archive_free(a);
        return e;
    }
    *ret = a;
    return err_ok();
}

void archive_free(struct archive *a)
{
    if (a == NULL) {
        return;
    }
    if (a->zip != NULL) {
        zip_discard(a->zip);
    }
    zip_error_fini(&a->error);
    free(a);
}

bool archive_has(const struct archive *a, const char *part)
{
    return zip_name_locate(a->zip, part, ZIP_FL_NOCASE) >= 0;
}

const char *archive_part(const struct archive *a, size_t index)
{
    return zip_get_name(a->zip, index, 0);
}

struct part {
    zip_file_t *file;
    uint64_t left; /* of the size it claims */
    bool damaged;
};

static size_t read_part(void *from, uint8_t *to, size_t size)
{
    struct part *p = from;
    zip_int64_t got = zip_fread(p->file, to, size);
    p->damaged = got < 0 || (uint64_t)got > p->left;
    if (p->damaged) {
        return 0;
    }
    p->left -= (uint64_t)got;
    return (size_t)got;
}

err archive_read(struct archive *a, const char *part, struct xml *x, struct errtext *reterr)
{
    zip_stat_t facts;
    zip_int64_t index = zip_name_locate(a->zip, part, ZIP_FL_NOCASE);
    if (index < 0 || zip_stat_index(a->zip, (zip_uint64_t)index, 0, &facts) != 0) {
        return err_fail(reterr, ERR_INVALID, "%s is missing", part);
    }
    struct part p = {.left = facts.size};
    p.file = zip_fopen_index(a->zip, (zip_uint64_t)index, 0);
    if (p.file == NULL) {
        return err_fail(reterr, ERR_INVALID, "%s: %s", part, zip_strerror(a->zip));
    }
    x->more = read_part;
    x->from = &p;
    x->encoding = NULL;
    struct errtext why;
    err e = xml_read(x, &why);
    if (p.damaged) {
        zip_error_t *error = zip_file_get_error(p.file);
        bool told = zip_error_code_zip(error) != ZIP_ER_OK;
        e = err_fail(reterr, ERR_INVALID, "%s: %s", part,
                     told ? zip_error_strerror(error) : "is longer than the archive says");
    } else if (failed(e)) {
        e = err_fail(reterr, ERR_INVALID, "%s: %s in its line %llu, column %u", part, why.text,
                     (unsigned long long)x->line, x->column);
    }
    zip_fclose(p.file);
    x->from = NULL;
    return e;
}
