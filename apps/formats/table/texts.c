#include "apps/formats/table/texts.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"

/* ---- texts ---- */

/* The size of the blank at the start or end of a text; 0: none. UTF-8: U+00A0, U+2007, U+202F and
 * U+FEFF keep words together. */
static size_t blank_at(struct bytes text, bool end)
{
    static const char *const BLANKS[] = {
        " ", "\t", "\n", "\r", "\xc2\xa0", "\xe2\x80\x87", "\xe2\x80\xaf", "\xef\xbb\xbf"};
    uint8_t c = text.size == 0 ? 'x' : text.data[end ? text.size - 1 : 0];
    if (c > ' ' && c < 0x80) {
        return 0; /* nearly always */
    }
    for (size_t i = 0; i < sizeof BLANKS / sizeof *BLANKS; i++) {
        size_t size = strlen(BLANKS[i]);
        if (size <= text.size &&
            memcmp(text.data + (end ? text.size - size : 0), BLANKS[i], size) == 0) {
            return size;
        }
    }
    return 0;
}

struct bytes texts_trim(struct bytes text)
{
    size_t size;
    while ((size = blank_at(text, false)) > 0) {
        text.data += size;
        text.size -= size;
    }
    while ((size = blank_at(text, true)) > 0) {
        text.size -= size;
    }
    return text;
}

/* "_x000D_": a character that XML cannot write; ECMA-376 part 1, 22.9.2.19. Only control characters
 * are written so, and they are blanks to us. */
static bool is_escape(struct bytes text)
{
    return text.size >= 7 && memcmp(text.data, "_x00", 4) == 0 &&
           (text.data[4] == '0' || text.data[4] == '1') && text.data[6] == '_';
}

void texts_append(struct buf *to, struct bytes text)
{
    size_t done = 0;
    if (text.size == 0) {
        return; /* there may be no data at all */
    }
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] == '_' && is_escape(bytes_of(text.data + i, text.size - i))) {
            buf_put(to, text.data + done, i - done);
            buf_put_u8(to, ' ');
            i += 6;
            done = i + 1;
        }
    }
    buf_put(to, text.data + done, text.size - done);
}

/* ---- the shared ones ---- */

static void on_begin(struct xml *x, const char *name, const char **attributes)
{
    struct texts *s = x->ctx;
    (void)attributes;
    s->phonetic += strcmp(name, "rPh") == 0;
}

static void on_end(struct xml *x, const char *name, struct bytes text)
{
    struct texts *s = x->ctx;
    if (strcmp(name, "t") == 0 && s->phonetic == 0) {
        texts_append(&s->all, text);
    } else if (strcmp(name, "rPh") == 0) {
        s->phonetic--;
    } else if (strcmp(name, "si") == 0) {
        if (s->count == s->capacity) {
            s->capacity = s->capacity == 0 ? 1024 : 2 * s->capacity;
            s->ends = mem_resize(s->ends, s->capacity, sizeof *s->ends);
        }
        s->ends[s->count++] = (uint32_t)s->all.size;
    }
    if (s->all.overflow || s->count == TEXTS_MAX) {
        xml_stop(x);
    }
}

err texts_read(struct texts *s, struct archive *a, const char *part, struct errtext *reterr)
{
    struct xml x = {.on_begin = on_begin, .on_end = on_end, .ctx = s};
    require(s->count == 0);
    buf_init(&s->all, TEXTS_BYTES_MAX);
    TRY(archive_read(a, part, &x, reterr));
    if (x.stopped) {
        return err_fail(reterr, ERR_FULL,
                        "has more than %d MB of different texts, so its numbers "
                        "may be texts; save the sheet with the readings as CSV",
                        TEXTS_BYTES_MAX >> 20);
    }
    return err_ok();
}

void texts_done(struct texts *s)
{
    buf_done(&s->all);
    free(s->ends);
    *s = (struct texts){0};
}

bool texts_at(const struct texts *s, struct bytes index, struct bytes *ret)
{
    size_t at = 0;
    for (size_t i = 0; i < index.size; i++) {
        if (index.data[i] < '0' || index.data[i] > '9' || at > TEXTS_MAX) {
            return false;
        }
        at = at * 10 + (size_t)(index.data[i] - '0');
    }
    if (index.size == 0 || at >= s->count) {
        return false;
    }
    size_t begin = at == 0 ? 0 : s->ends[at - 1];
    *ret = texts_trim(bytes_of(s->all.data + begin, s->ends[at] - begin));
    return true;
}
