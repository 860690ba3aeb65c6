#include "cli/authoring/normalize.h"

#include <iconv.h>
#include <stdio.h>
#include <string.h>

#include "base/require.h"
#include "base/utf8.h"
#include "input/json_access.h"
#include "rules/syntax/confusables.h"
#include "rules/tools/normalize.h"

enum { LINES_SHOWN = 8 }; /* of changes that leave all words as they are */

static json_t *entry_of(json_t *list, const char *what, const char *in, const char *with)
{
    size_t i;
    json_t *entry;
    json_array_foreach(list, i, entry)
    {
        if (strcmp(json_get_text_or_null(entry, "what"), what) == 0 &&
            strcmp(json_get_text_or_null(entry, "in"), in) == 0 &&
            strcmp(json_get_text_or_null(entry, "with"), with) == 0) {
            return entry;
        }
    }
    entry = json_pack("{s:s,s:s,s:s,s:[]}", "what", what, "in", in, "with", with, "lines");
    json_array_append_new(list, entry);
    return entry;
}

static void note(void *to, const struct rules_normalized *m)
{
    static const char *const PLACES[] = {[RULES_NORMALIZE_CODE] = "code",
                                         [RULES_NORMALIZE_QUOTES] = "quotes",
                                         [RULES_NORMALIZE_NOTE] = "a note"};
    json_t *lines = json_object_get(entry_of(to, m->what, PLACES[m->place], m->with), "lines");
    const json_t *last = json_array_get(lines, json_array_size(lines) - 1);
    if (json_integer_value(last) != m->line) {
        json_array_append_new(lines, json_integer(m->line));
    }
}

/* False: it is not that encoding after all. */
static bool decode(struct bytes file, const char *encoding, struct buf *out)
{
    iconv_t convert = iconv_open("UTF-8", encoding);
    require((intptr_t)convert != -1); /* the C library brings them all */
    size_t left = file.size;
    size_t room = 3 * file.size;
    char *in = (char *)file.data;
    char *to = (char *)buf_room(out, room);
    const bool whole = to != NULL && iconv(convert, &in, &left, &to, &room) != (size_t)-1;
    if (whole) {
        buf_added(out, 3 * file.size - room);
    }
    iconv_close(convert);
    return whole;
}

static bool is_plain_text(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] < 0x20 && memchr("\t\n\r", text.data[i], 3) == NULL) {
            return false;
        }
    }
    return utf8_valid(text);
}

json_t *mending_run(struct bytes file, struct buf *out)
{
    static const char *const ENCODINGS[CONFUSABLE_DOCUMENT + 1] = {
        [CONFUSABLE_UTF16_LE] = "UTF-16LE",
        [CONFUSABLE_UTF16_BE] = "UTF-16BE",
        [CONFUSABLE_WINDOWS_1252] = "Windows-1252"};
    const enum confusable_encoding encoding = confusable_encoding_of(file);
    json_t *changes = json_array();
    struct buf decoded;
    buf_init(&decoded, 3 * file.size + 1);
    const bool converted =
        ENCODINGS[encoding] != NULL && decode(file, ENCODINGS[encoding], &decoded);
    const struct bytes text = converted ? buf_bytes(&decoded) : file;
    if (encoding == CONFUSABLE_DOCUMENT || !is_plain_text(text)) {
        buf_put_bytes(out, file);
    } else {
        if (converted) {
            (void)entry_of(changes, ENCODINGS[encoding], "code", "UTF-8");
        }
        rules_normalize(text, out, changes, note);
    }
    buf_done(&decoded);
    return changes;
}

static const char *named(const char *with)
{
    return with[0] == ' ' ? "a blank" : with[0] == '\n' ? "line feeds" : with;
}

void mending_print(const json_t *changes, const char *path, const char *verb)
{
    size_t i;
    const json_t *entry;
    json_array_foreach(changes, i, entry)
    {
        const char *in = json_get_text_or_null(entry, "in");
        const char *with = json_get_text_or_null(entry, "with");
        const json_t *lines = json_object_get(entry, "lines");
        const size_t count = json_array_size(lines);
        const bool code = strcmp(in, "code") == 0;
        const bool layout = code && (with[0] == ' ' || with[0] == '\n');
        const size_t shown = layout && count > LINES_SHOWN ? LINES_SHOWN : count;
        fprintf(stderr, "%s: %s: %s%s%s, %s%s", path, verb, json_get_text_or_null(entry, "what"),
                code ? "" : " in ", code ? "" : in, with[0] == '\0' ? "taken out" : "to ",
                named(with));
        for (size_t k = 0; k < shown; k++) {
            fprintf(stderr, "%s%lld",
                    k > 0       ? ", "
                    : count > 1 ? " (lines "
                                : " (line ",
                    (long long)json_integer_value(json_array_get(lines, k)));
        }
        if (shown < count) {
            fprintf(stderr, " and %zu more", count - shown);
        }
        fputs(count > 0 ? ")\n" : "\n", stderr);
    }
}
