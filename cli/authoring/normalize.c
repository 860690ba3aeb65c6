#include "cli/authoring/normalize.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/require.h"
#include "base/utf8.h"
#include "input/json_access.h"
#include "input/text_encoding.h"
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

static bool is_plain_text(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] < 0x20 && memchr("\t\n\r", text.data[i], 3) == NULL) {
            return false;
        }
    }
    return utf8_valid(text);
}

/* Returns the file's encoding, or NULL after a fault. The caller frees *ret. */
static const char *decode(struct bytes file, const char *path, struct findings *f, char **ret,
                          size_t *ret_size)
{
    FILE *in = fmemopen((void *)(uintptr_t)file.data, file.size, "r");
    FILE *out = open_memstream(ret, ret_size);
    require(in != NULL && out != NULL);
    const char *encoding = text_encoding_of(in, NULL, path, f);
    if (encoding != NULL) {
        (void)text_convert(in, encoding, out, NULL);
    }
    fclose(out);
    fclose(in);
    return encoding;
}

json_t *mending_run(struct bytes file, const char *path, struct findings *f, struct buf *out)
{
    json_t *changes = json_array();
    char *decoded = NULL;
    size_t size = 0;
    const bool is_text = file.size > 0 && confusable_encoding_of(file) != CONFUSABLE_DOCUMENT;
    const char *encoding = is_text ? decode(file, path, f, &decoded, &size) : NULL;
    const bool is_converted = encoding != NULL && strcmp(encoding, "UTF-8") != 0;
    const struct bytes text = is_converted ? bytes_of(decoded, size) : file;
    if (encoding == NULL || !is_plain_text(text)) {
        buf_put_bytes(out, file);
    } else {
        if (is_converted) {
            (void)entry_of(changes, encoding, "code", "UTF-8");
        }
        rules_normalize(text, out, changes, note);
    }
    free(decoded);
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
