#include "apps/formats/table/source.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "apps/formats/table/scratch.h"
#include "apps/formats/table/stored_text.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "input/text_encoding.h"

enum { RAW_BYTES = 64 << 10, DECLARATION_BYTES = 200 };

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
    if (s->fd >= 0) {
        close(s->fd);
    }
    *s = (struct source){.fd = -1};
}

void source_rewind(struct source *s)
{
    (void)lseek(s->fd, (off_t)s->begin, SEEK_SET);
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

/* What an XML declaration or an EDIFACT header names (ISO 9735, element 0001); or NULL. */
static const char *declared_encoding(struct source *s, char ret[static 32])
{
    char head[DECLARATION_BYTES + 1] = "";
    source_rewind(s);
    (void)source_bytes(s, (uint8_t *)head, DECLARATION_BYTES);
    const char *xml = strstr(head, "<?xml");
    const char *attribute = xml == NULL ? NULL : strstr(xml, "encoding=");
    if (attribute != NULL) {
        return sscanf(attribute, "encoding=%*1[\"']%31[^\"']", ret) == 1 ? ret : NULL;
    }
    if (strstr(head, "UNB+UNOC") != NULL) {
        return "ISO-8859-1";
    }
    return strstr(head, "UNB+UNOD") != NULL ? "ISO-8859-2" : NULL;
}

static FILE *stream_of(int fd, const char *mode)
{
    FILE *stream = fdopen(dup(fd), mode);
    require(stream != NULL);
    return stream;
}

/* Replaces the file by a temporary one with its text. */
static bool convert(struct source *s, FILE *in, struct findings *f)
{
    const int converted = scratch_open();
    FILE *out = converted < 0 ? NULL : stream_of(converted, "w");
    const bool is_written =
        out != NULL && text_convert(in, s->encoding, out, NULL) && fflush(out) == 0 && !ferror(out);
    if (!is_written) {
        find_fault(f, &(struct place){.file = s->name}, bytes_of(NULL, 0),
                   "its text cannot be kept in a temporary file: %s", strerror(errno));
    }
    if (out != NULL) {
        fclose(out);
        close(s->fd);
        s->fd = converted;
    }
    return is_written;
}

/* Closes `in`, which stands at the first character. */
static bool take_text(struct source *s, FILE *in, const char *encoding, struct findings *f)
{
    bool is_text = encoding != NULL;
    snprintf(s->encoding, sizeof s->encoding, "%s", is_text ? encoding : "");
    if (strcmp(s->encoding, "UTF-8") == 0) {
        s->begin = (size_t)ftell(in);
    } else if (is_text) {
        is_text = convert(s, in, f);
    }
    fclose(in);
    source_rewind(s);
    return is_text;
}

bool source_decode(struct source *s, struct findings *f)
{
    char name[sizeof s->encoding];
    const char *declared = declared_encoding(s, name);
    FILE *in = stream_of(s->fd, "r");
    return take_text(s, in, text_encoding_of(in, declared, s->name, f), f);
}

bool source_decode_stored(struct source *s, struct findings *f)
{
    FILE *in = stream_of(s->fd, "r");
    return take_text(s, in, stored_text_encoding(in), f);
}
