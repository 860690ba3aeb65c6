/* Compares two texts of a contract clause by clause, for proposal_diff.h. */
#include "cli/governance/proposal_diff.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "input/json_access.h"
#include "rules/modules/notice.h"

enum { PART_LINES_COMPARED_MAX = 1000 }; /* of longer parts all lines are shown: old, then new */
enum { BRACES_FOLLOWED_MAX = 64 };

/* ---- texts in parts ---- */

/* A declaration, or a clause of one, up to the next. */
struct part {
    struct bytes title; /* its first line, without the brace */
    struct bytes key;   /* what it is called whatever it says: "clause 4", "table holder" */
    size_t from, count; /* lines */
    const struct part *declaration; /* the event or function that has this clause; or NULL */
};

struct line {
    struct bytes text;         /* without blanks at the ends; not empty */
    const struct line *inside; /* the line that opens the loop or branch around it, or NULL */
};

struct text {
    struct line *lines; /* owned */
    struct part *parts; /* owned */
    size_t line_count, part_count;
    const struct line *open[BRACES_FOLLOWED_MAX]; /* `inside` at each depth of braces */
    size_t depth;
    const struct line *opening;     /* a loop or branch whose brace is yet to come */
    const struct part *declaration; /* the last one so far */
    bool has_code;                  /* the leading comments are over */
};

static struct bytes trimmed(struct bytes b)
{
    while (b.size > 0 && isspace(b.data[0])) {
        b = bytes_of(b.data + 1, b.size - 1);
    }
    while (b.size > 0 && isspace(b.data[b.size - 1])) {
        b.size--;
    }
    return b;
}

/* Its first two words; an example's whole line. */
static struct bytes key_of(struct bytes line)
{
    size_t at = 0;
    if (bytes_has_prefix(line, bytes_text("test "))) {
        return line;
    }
    for (size_t words = 0; words < 2 && at < line.size; words++) {
        at += at < line.size && line.data[at] == ' ';
        while (at < line.size && strchr(" ([{:", line.data[at]) == NULL) {
            at++;
        }
    }
    return bytes_of(line.data, at);
}

static bool is_clause(struct bytes line)
{
    return bytes_has_prefix(line, bytes_text("clause "));
}

/* Of text outside all braces. Any other word there continues a declaration, as `signed by` does. */
static bool begins_declaration(struct bytes text)
{
    static const char *const WORDS[] = {"rules",     "contract", "measure", "party", "term",
                                        "parameter", "define",   "record",  "table", "uses",
                                        "account",   "on",       "test"};
    for (size_t i = 0; i < sizeof WORDS / sizeof *WORDS; i++) {
        const size_t size = strlen(WORDS[i]);
        if (bytes_has_prefix(text, bytes_text(WORDS[i])) &&
            (text.size == size || strchr(" \t\"", text.data[size]) != NULL)) {
            return true;
        }
    }
    return false;
}

/* "else" of "} else {". */
static struct bytes without_braces(struct bytes line)
{
    const size_t closes = line.data[0] == '}';
    line = bytes_of(line.data + closes, line.size - closes);
    line.size -= line.size > 0 && line.data[line.size - 1] == '{';
    return trimmed(line);
}

static bool opens_block(struct bytes line)
{
    static const char *const WORDS[] = {"for", "if", "else", "apportion", "clear"};
    const struct bytes rest = without_braces(line);
    for (size_t i = 0; i < sizeof WORDS / sizeof *WORDS; i++) {
        const size_t size = strlen(WORDS[i]);
        if (bytes_has_prefix(rest, bytes_text(WORDS[i])) &&
            (rest.size == size || strchr(" (!", rest.data[size]) != NULL)) {
            return true;
        }
    }
    return false;
}

static const struct line *inside_at(const struct text *t, size_t depth)
{
    return t->open[depth < BRACES_FOLLOWED_MAX ? depth : BRACES_FOLLOWED_MAX - 1];
}

/* Braces decide what a statement belongs to, whatever its indentation suggests. If another
 * declaration follows the last brace of one, it is cut from the line and returned. */
static struct bytes follow_braces(struct text *t, struct line *line)
{
    const struct bytes b = line->text;
    struct bytes rest = bytes_text("");
    uint8_t quote = 0;
    bool opened = false;
    line->inside = inside_at(t, t->depth - (b.data[0] == '}' && t->depth > 0));
    if (opens_block(b)) {
        t->opening = line;
    }
    for (size_t i = 0; i < line->text.size; i++) {
        const uint8_t c = b.data[i];
        if (quote != 0) {
            i += c == '\\';
            if (c == quote) {
                quote = 0;
            }
        } else if (c == '"' || c == '\'') {
            quote = c;
        } else if (c == '/' && i + 1 < b.size && b.data[i + 1] == '/') {
            break;
        } else if (c == '{' && ++t->depth < BRACES_FOLLOWED_MAX) {
            t->open[t->depth] = t->opening != NULL ? t->opening : t->open[t->depth - 1];
            opened = true;
        } else if (c == '}' && t->depth > 0) {
            const struct bytes after = trimmed(bytes_of(b.data + i + 1, b.size - i - 1));
            if (--t->depth == 0 && begins_declaration(after)) {
                line->text.size = i + 1;
                rest = after;
            }
        }
    }
    if (opened) {
        t->opening = NULL;
    }
    return rest;
}

/* Returns the rest of the line that is yet to be taken. */
static struct bytes take_line(struct text *t, struct bytes whole)
{
    const struct bytes line = trimmed(whole);
    /* The hashes of a generated text differ in every version, and say nothing to a voter. */
    if (line.size == 0 || (!t->has_code && notice_has_line(line))) {
        return bytes_text("");
    }
    t->has_code = t->has_code || !bytes_has_prefix(line, bytes_text("//"));
    const bool begins_part =
        t->part_count == 0 || is_clause(line) || (t->depth == 0 && begins_declaration(line));
    struct line *taken = &t->lines[t->line_count];
    taken->text = line;
    const struct bytes rest = follow_braces(t, taken);
    if (begins_part) {
        struct bytes title = taken->text;
        title.size -= title.data[title.size - 1] == '{';
        struct part *part = &t->parts[t->part_count++];
        *part = (struct part){
            .title = trimmed(title), .key = key_of(taken->text), .from = t->line_count};
        if (is_clause(line)) {
            part->declaration = t->declaration;
        } else {
            t->declaration = part;
        }
    }
    t->line_count++;
    t->parts[t->part_count - 1].count++;
    return rest;
}

static struct text text_make(struct bytes text)
{
    size_t most = 1;
    for (size_t i = 0; i < text.size; i++) {
        most += text.data[i] == '\n' || text.data[i] == '}';
    }
    struct text t = {.lines = mem_new(most, sizeof *t.lines),
                     .parts = mem_new(most, sizeof *t.parts)};
    for (size_t at = 0; at < text.size;) {
        const uint8_t *end = memchr(text.data + at, '\n', text.size - at);
        const size_t size = end == NULL ? text.size - at : (size_t)(end - text.data) - at;
        for (struct bytes rest = bytes_of(text.data + at, size); rest.size > 0;) {
            rest = take_line(&t, rest);
        }
        at += size + 1;
    }
    return t;
}

static void text_done(struct text *t)
{
    free(t->lines);
    free(t->parts);
}

/* ---- lines of one part ---- */

/* Unchanged lines are not shown, so `nested` adds the loops and branches that the line is in. */
static void say_line(json_t *lines, char sign, struct line line, bool nested)
{
    struct buf text;
    buf_init(&text, SIZE_MAX / 2);
    buf_printf(&text, "%c %.*s", sign, BYTES_ARG(line.text));
    for (const struct line *in = line.inside; nested && in != NULL; in = in->inside) {
        buf_put_text(&text, in == line.inside ? "  // inside: " : ", inside: ");
        buf_put_bytes(&text, without_braces(in->text));
    }
    json_array_append_new(lines, show_text(buf_bytes(&text)));
    buf_done(&text);
}

struct lines {
    const struct line *list;
    size_t count;
};

/* None of a part that is not there. */
static struct lines lines_in(const struct text *t, const struct part *p)
{
    return p == NULL ? (struct lines){NULL, 0} : (struct lines){t->lines + p->from, p->count};
}

/* Columns move when a neighbour grows: runs of blanks before the first quote count as one. */
static bool same_text(struct bytes a, struct bytes b)
{
    size_t i = 0;
    size_t k = 0;
    while (i < a.size && k < b.size && a.data[i] == b.data[k] && strchr("\"'", a.data[i]) == NULL) {
        const bool blank = a.data[i] == ' ';
        for (i++; blank && i < a.size && a.data[i] == ' '; i++) {
        }
        for (k++; blank && k < b.size && b.data[k] == ' '; k++) {
        }
    }
    return bytes_equal(bytes_of(a.data + i, a.size - i), bytes_of(b.data + k, b.size - k));
}

/* A statement that moves into or out of a loop or branch has changed. One whose condition is
 * reworded has not, so only the kinds of the blocks are compared, by their first letter. */
static bool same_line(struct line a, struct line b)
{
    const struct line *x = a.inside;
    const struct line *y = b.inside;
    while (x != NULL && y != NULL && x->text.data[0] == y->text.data[0]) {
        x = x->inside;
        y = y->inside;
    }
    return x == NULL && y == NULL && same_text(a.text, b.text);
}

/* longest[i * (b.count + 1) + k]: lines that the rests from i and k on have in common. */
static void compare_lines(struct lines old, struct lines new, json_t *lines)
{
    const struct line *a = old.list;
    const struct line *b = new.list;
    const size_t a_count = old.count;
    const size_t b_count = new.count;
    const size_t width = b_count + 1;
    SCOPED_FREE uint16_t *longest = mem_new((a_count + 1) * width, sizeof *longest);
    for (size_t i = a_count; i-- > 0;) {
        for (size_t k = b_count; k-- > 0;) {
            const uint16_t without_a = longest[(i + 1) * width + k];
            const uint16_t without_b = longest[i * width + k + 1];
            longest[i * width + k] = same_line(a[i], b[k])
                                         ? (uint16_t)(longest[(i + 1) * width + k + 1] + 1)
                                     : without_a > without_b ? without_a
                                                             : without_b;
        }
    }
    for (size_t i = 0, k = 0; i < a_count || k < b_count;) {
        if (i < a_count && k < b_count && same_line(a[i], b[k])) {
            i++;
            k++;
        } else if (k == b_count ||
                   (i < a_count && longest[(i + 1) * width + k] >= longest[i * width + k + 1])) {
            say_line(lines, '-', a[i++], b_count > 0);
        } else {
            say_line(lines, '+', b[k++], a_count > 0);
        }
    }
}

static json_t *lines_of(struct lines a, struct lines b)
{
    json_t *lines = json_array();
    if (a.count <= PART_LINES_COMPARED_MAX && b.count <= PART_LINES_COMPARED_MAX) {
        compare_lines(a, b, lines);
        return lines;
    }
    for (size_t i = 0; i < a.count; i++) {
        say_line(lines, '-', a.list[i], false);
    }
    for (size_t i = 0; i < b.count; i++) {
        say_line(lines, '+', b.list[i], false);
    }
    return lines;
}

static const struct part *find_part(const struct text *t, struct bytes key)
{
    for (size_t i = 0; i < t->part_count; i++) {
        if (bytes_equal(t->parts[i].key, key)) {
            return &t->parts[i];
        }
    }
    return NULL;
}

/* ---- where a clause stands ---- */

static struct bytes key_or_empty(const struct part *p)
{
    return p == NULL ? bytes_text("") : p->key;
}

static bool same_key(const struct part *a, const struct part *b)
{
    return bytes_equal(key_or_empty(a), key_or_empty(b));
}

/* The nearest clause before this one that the other text has in the same declaration; or NULL.
 * The other clauses are reported themselves, and do not move their neighbours. */
static const struct part *kept_before(const struct part *clause, const struct text *other)
{
    if (clause->declaration == NULL) {
        return NULL;
    }
    for (const struct part *p = clause - 1; p != clause->declaration; p--) {
        const struct part *twin = find_part(other, p->key);
        if (twin != NULL && same_key(twin->declaration, p->declaration)) {
            return p;
        }
    }
    return NULL;
}

static json_t *place_line(char sign, const struct part *clause, const struct part *after)
{
    SCOPED(buf) text = buf_empty(SIZE_MAX / 2);
    buf_printf(&text, "%c // inside: %.*s", sign, BYTES_ARG(key_or_empty(clause->declaration)));
    if (after != NULL) {
        buf_printf(&text, ", after %.*s", BYTES_ARG(after->key));
    }
    return show_text(buf_bytes(&text));
}

/* The same lines do something else in another event, or in another order. */
static void say_move(json_t *lines, const struct text *a, const struct part *old,
                     const struct text *b, const struct part *new)
{
    const struct part *was_after = kept_before(old, b);
    const struct part *is_after = kept_before(new, a);
    if (!same_key(old->declaration, new->declaration) || !same_key(was_after, is_after)) {
        json_array_insert_new(lines, 0, place_line('-', old, was_after));
        json_array_insert_new(lines, 1, place_line('+', new, is_after));
    }
}

/* ---- both texts ---- */

static void say_part(json_t *parts, struct bytes title, const char *change, json_t *lines)
{
    if (json_array_size(lines) == 0) {
        json_decref(lines);
        return;
    }
    json_array_append_new(parts, json_pack("{s:o,s:s,s:o}", "part", show_text(title), "change",
                                           change, "lines", lines));
}

json_t *proposal_diff_of_texts(struct bytes before, struct bytes after)
{
    struct text a = text_make(before);
    struct text b = text_make(after);
    json_t *parts = json_array();
    for (size_t i = 0; i < b.part_count; i++) {
        const struct part *old = find_part(&a, b.parts[i].key);
        json_t *lines = lines_of(lines_in(&a, old), lines_in(&b, &b.parts[i]));
        if (old != NULL) {
            say_move(lines, &a, old, &b, &b.parts[i]);
        }
        say_part(parts, b.parts[i].title, old == NULL ? "new" : "changed", lines);
    }
    for (size_t i = 0; i < a.part_count; i++) {
        if (find_part(&b, a.parts[i].key) == NULL) {
            say_part(parts, a.parts[i].title, "gone",
                     lines_of(lines_in(&a, &a.parts[i]), lines_in(&b, NULL)));
        }
    }
    text_done(&a);
    text_done(&b);
    return parts;
}
