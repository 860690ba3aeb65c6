#include "cli/common/source_print.h"

#include <string.h>

#include "base/scoped.h"
#include "base/utf8.h"
#include "cli/common/findings_report.h"

enum { LINE_BYTES_SHOWN = 255, PRINT_ARENA_MAX = 4 << 20 };

static const char *plain(char *text)
{
    size_t size = strlen(text);
    while (!utf8_valid(bytes_of(text, size))) {
        size--;
    }
    text[utf8_make_plain(text, size)] = '\0';
    return text;
}

const char *source_line(struct source_place place, struct arena *a)
{
    const struct bytes text = place.file->text;
    char *line = arena_new(a, LINE_BYTES_SHOWN + 1, 1);
    size_t at = 0;
    for (uint32_t n = 1; n < place.line && at < text.size; at++) {
        n += text.data[at] == '\n';
    }
    for (size_t i = 0; i < LINE_BYTES_SHOWN && at + i < text.size; i++) {
        line[i] = (char)text.data[at + i];
    }
    line[strcspn(line, "\r\n")] = '\0';
    return plain(line);
}

const char *source_via(const struct source_place *via, struct arena *a)
{
    return plain(arena_printf(a, "%s from %s:%u", via->is_call ? "called" : "included",
                              via->file->path, via->line));
}

static void print_line(struct source_place place, bool with_caret, FILE *out)
{
    SCOPED(arena) a = arena_empty(PRINT_ARENA_MAX);
    (void)fflush(stdout);
    fprintf(out, "%5u | %s\n", place.line, source_line(place, &a));
    if (with_caret) {
        const uint32_t column = place.column < LINE_BYTES_SHOWN ? place.column : LINE_BYTES_SHOWN;
        fprintf(out, "      | %*s\n", (int)column, "^");
    }
    for (const struct source_place *via = place.via; via != NULL; via = via->via) {
        fprintf(out, "      = %s\n", source_via(via, &a));
    }
    if (bytes_has_prefix(bytes_text(place.file->path), bytes_text(SOURCE_DELIVERED)) &&
        out == stderr) {
        const char *name = place.file->path + strlen(SOURCE_DELIVERED);
        fprintf(out, "      = to read the module: concordat contract expand --module %.*s\n",
                (int)strcspn(name, "."), name);
    }
}

void source_print_line(struct source_place place, FILE *out)
{
    print_line(place, false, out);
}

static void print_message(struct source_place place, const char *kind, const char *message)
{
    SCOPED(arena) a = arena_empty(PRINT_ARENA_MAX);
    (void)fflush(stdout);
    fprintf(stderr, "%s\n",
            plain(arena_printf(&a, "%s:%u:%u: %s%s", place.file->path, place.line, place.column,
                               kind, message)));
    print_line(place, true, stderr);
}

void source_print_error(struct source_place place, const char *message)
{
    findings_keep_diagnostic(place.file->path, place.line, place.column, message);
    print_message(place, "", message);
}

void source_print_note(struct source_place place, const char *note)
{
    print_message(place, "note: ", note);
}
