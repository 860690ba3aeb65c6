#include "apps/formats/table/source.h"

#include <errno.h>
#include <fcntl.h>
#include <iconv.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "apps/formats/table/scratch.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "base/utf8.h"

enum { RAW_BYTES = 64 << 10, SNIFF_BYTES = 4096 };

static const char *const ENCODINGS[] = {"UTF-8", "UTF-16LE", "UTF-16BE", "WINDOWS-1252"};

/* ---- opening ---- */

static err copy_pipe(int from, int *ret, struct errtext *reterr)
{
    SCOPED_FREE uint8_t *block = mem_new(1, RAW_BYTES);
    int fd = scratch_open();
    bool good = fd >= 0;
    ssize_t got = 1;
    while (good && got > 0) {
        got = read(from, block, RAW_BYTES);
        good = got >= 0 && write(fd, block, (size_t)got) == got;
    }
    int reason = errno;
    if (!good) {
        if (fd >= 0) {
            close(fd);
        }
        return err_fail(reterr, ERR_IO, "to keep what comes in a temporary file: %s",
                        strerror(reason));
    }
    *ret = fd;
    return err_ok();
}

err source_open(const char *path, struct source *ret, struct errtext *reterr)
{
    bool standard = strcmp(path, "-") == 0;
    struct stat facts;
    require(ret != NULL);
    int fd = standard ? dup(STDIN_FILENO) : open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0 || fstat(fd, &facts) != 0) {
        int reason = errno;
        if (fd >= 0) {
            close(fd);
        }
        return err_fail(reterr, ERR_IO, "%s: %s", path, strerror(reason));
    }
    if (S_ISDIR(facts.st_mode)) {
        close(fd);
        return err_fail(reterr, ERR_IO, "%s: is a directory; name its files: %s/*", path, path);
    }
    if (!S_ISREG(facts.st_mode)) {
        int kept = -1;
        err e = copy_pipe(fd, &kept, reterr);
        close(fd);
        if (failed(e)) {
            return err_wrapf(reterr, e, "%s", path);
        }
        fd = kept;
    }
    *ret = (struct source){.name = standard ? "standard input" : path, .fd = fd};
    source_rewind(ret);
    return err_ok();
}

void source_close(struct source *s)
{
    if (s->convert != NULL) {
        iconv_close(s->convert);
    }
    if (s->fd >= 0) {
        close(s->fd);
    }
    free(s->raw);
    *s = (struct source){.fd = -1};
}

void source_rewind(struct source *s)
{
    s->raw_size = 0;
    (void)lseek(s->fd, 0, SEEK_SET);
}

size_t source_bytes(struct source *s, uint8_t *to, size_t size)
{
    ssize_t got;
    do {
        got = read(s->fd, to, size);
    } while (got < 0 && errno == EINTR);
    return got < 0 ? 0 : (size_t)got;
}

/* ---- text ---- */

/* Text of the Latin alphabet in UTF-16 has a zero in every second byte. */
static bool zeros_at(const uint8_t *data, size_t size, size_t first)
{
    size_t zeros = 0;
    for (size_t i = first; i < size; i += 2) {
        zeros += data[i] == 0;
    }
    return size >= 4 && zeros > size / 4;
}

/* Whether all of the file is UTF-8. A character may lie across two blocks. */
static bool all_utf8(struct source *s)
{
    SCOPED_FREE uint8_t *block = mem_new(1, RAW_BYTES);
    size_t kept = 0;
    size_t got;
    bool valid = true;
    source_rewind(s);
    while (valid && (got = source_bytes(s, block + kept, RAW_BYTES - kept)) > 0) {
        size_t size = kept + got;
        size_t whole = size;
        /* At most three bytes of a character that is cut off wait for the rest. */
        for (size_t back = 1; back <= 3 && back <= size; back++) {
            uint8_t c = block[size - back];
            if (c >= 0xc0) {
                size_t length = c >= 0xf0 ? 4 : c >= 0xe0 ? 3 : 2;
                whole = length > back ? size - back : size;
                break;
            }
            if (c < 0x80) {
                break;
            }
        }
        valid = utf8_valid(bytes_of(block, whole));
        kept = size - whole;
        memmove(block, block + whole, kept);
    }
    valid = valid && kept == 0;
    return valid;
}

void source_recognise(struct source *s)
{
    uint8_t head[SNIFF_BYTES];
    source_rewind(s);
    size_t size = source_bytes(s, head, sizeof head);
    s->begin = 0;
    if (bytes_has_prefix(bytes_of(head, size), bytes_of("\xef\xbb\xbf", 3))) {
        s->begin = 3;
        s->encoding = all_utf8(s) ? SOURCE_UTF8 : SOURCE_CP1252;
    } else if (bytes_has_prefix(bytes_of(head, size), bytes_of("\xff\xfe", 2))) {
        s->begin = 2;
        s->encoding = SOURCE_UTF16LE;
    } else if (bytes_has_prefix(bytes_of(head, size), bytes_of("\xfe\xff", 2))) {
        s->begin = 2;
        s->encoding = SOURCE_UTF16BE;
    } else if (zeros_at(head, size, 1)) {
        s->encoding = SOURCE_UTF16LE;
    } else if (zeros_at(head, size, 0)) {
        s->encoding = SOURCE_UTF16BE;
    } else {
        s->encoding = all_utf8(s) ? SOURCE_UTF8 : SOURCE_CP1252;
    }
    if (s->convert != NULL) {
        iconv_close(s->convert);
        s->convert = NULL;
    }
    if (s->encoding != SOURCE_UTF8) {
        s->convert = iconv_open("UTF-8", ENCODINGS[s->encoding]);
        require(s->convert != (iconv_t)-1); /* the C library brings them all */
        if (s->raw == NULL) {
            s->raw = mem_new(1, RAW_BYTES);
        }
    }
    source_rewind(s);
}

/* A byte that the encoding does not have becomes a question mark. */
static size_t convert(struct source *s, uint8_t *to, size_t size)
{
    char *out = (char *)to;
    size_t room = size;
    while (room == size) {
        size_t got = source_bytes(s, s->raw + s->raw_size, RAW_BYTES - s->raw_size);
        s->raw_size += got;
        if (s->raw_size == 0) {
            return 0;
        }
        char *in = (char *)s->raw;
        size_t left = s->raw_size;
        bool stuck = iconv(s->convert, &in, &left, &out, &room) == (size_t)-1 && errno != E2BIG;
        if (stuck && left > 0 && (errno == EILSEQ || got == 0) && room > 0) {
            size_t unit = s->encoding == SOURCE_CP1252 || left == 1 ? 1 : 2;
            *out++ = '?';
            room--;
            in += unit;
            left -= unit;
        }
        memmove(s->raw, in, left);
        s->raw_size = left;
    }
    return size - room;
}

size_t source_text(struct source *s, uint8_t *to, size_t size)
{
    require(size >= 16);
    if (s->raw_size == 0 && lseek(s->fd, 0, SEEK_CUR) == 0) {
        (void)lseek(s->fd, (off_t)s->begin, SEEK_SET);
    }
    return s->convert == NULL ? source_bytes(s, to, size) : convert(s, to, size);
}
