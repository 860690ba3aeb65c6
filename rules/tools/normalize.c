#include "rules/tools/normalize.h"

#include <string.h>

#include "base/require.h"
#include "base/utf8.h"
#include "rules/syntax/confusables.h"

struct normalizer {
    struct bytes text;
    size_t at;
    uint32_t line;
    size_t brackets; /* ( and [ that are open */
    struct buf *out;
    void *to;
    void (*on_change)(void *to, const struct rules_normalized *change);
};

static struct bytes from(const struct normalizer *m, size_t at)
{
    return bytes_of(m->text.data + at, m->text.size - at);
}

static bool stands(const struct normalizer *m, size_t at, const char *text)
{
    return bytes_has_prefix(from(m, at), bytes_text(text));
}

static bool is_digit(uint8_t c)
{
    return c >= '0' && c <= '9';
}

static bool ends_line(const struct normalizer *m, size_t at)
{
    return at >= m->text.size || m->text.data[at] == '\n' || m->text.data[at] == '\r';
}

/* The octets of the blank of any kind at that place, or 0. */
static size_t blank_size(const struct normalizer *m, size_t at)
{
    const struct stray *s = confusable_at(from(m, at));
    if (s != NULL && s->write != NULL && strcmp(s->write, " ") == 0) {
        return strlen(s->text);
    }
    return stands(m, at, " ") ? 1 : 0;
}

static size_t behind_blanks(const struct normalizer *m, size_t at)
{
    while (blank_size(m, at) > 0) {
        at += blank_size(m, at);
    }
    return at;
}

static void copy(struct normalizer *m, size_t size)
{
    for (; size > 0; size--, m->at++) {
        m->line += m->text.data[m->at] == '\n';
        buf_put_u8(m->out, m->text.data[m->at]);
    }
}

static void tell(struct normalizer *m, enum rules_normalize_place place, const char *what,
                 const char *with)
{
    const struct rules_normalized change = {m->line, place, what, with};
    m->on_change(m->to, &change);
}

static void replace(struct normalizer *m, enum rules_normalize_place place, const struct stray *s,
                    const char *with)
{
    tell(m, place, s->name, with);
    buf_put_text(m->out, with);
    m->at += strlen(s->text);
    m->line += with[0] == '\n';
}

/* One character in quotes or in a note. A tab keeps its value where there are escapes. */
static void take_inside(struct normalizer *m, enum rules_normalize_place place, bool escapes)
{
    const struct stray *s = confusable_at(from(m, m->at));
    if (s != NULL && s->kind == CONFUSABLE_HIDDEN) {
        replace(m, place, s, escapes && s->text[0] == '\t' ? "\\t" : s->write);
    } else {
        copy(m, escapes && stands(m, m->at, "\\") && !ends_line(m, m->at + 1) ? 2 : 1);
    }
}

static void take_note(struct normalizer *m)
{
    while (!ends_line(m, m->at)) {
        take_inside(m, RULES_NORMALIZE_NOTE, false);
    }
}

/* A text in straight quotes, as the lexer reads it. */
static void take_text(struct normalizer *m)
{
    const char quote = (char)m->text.data[m->at];
    const char triple[] = {quote, quote, quote, '\0'};
    const char *end = stands(m, m->at, triple) ? triple : triple + 2;
    const bool raw = m->at > 0 && (m->text.data[m->at - 1] | 0x20) == 'r' &&
                     (m->at < 2 || strchr(" ([,:=bB", m->text.data[m->at - 2]) != NULL);
    copy(m, strlen(end));
    while (m->at < m->text.size && (end == triple || !ends_line(m, m->at))) {
        if (stands(m, m->at, end)) {
            copy(m, strlen(end));
            return;
        }
        take_inside(m, RULES_NORMALIZE_QUOTES, !raw);
    }
}

/* The octets of the quote at that place if it closes what s has opened, or 0. */
static size_t closer_size(const struct normalizer *m, size_t at, const struct stray *s)
{
    for (const char *c = s->write; *c != '\0';) {
        size_t size = 1;
        while ((c[size] & 0xC0) == 0x80) {
            size++;
        }
        if (bytes_has_prefix(from(m, at), bytes_of(c, size))) {
            return size;
        }
        c += size;
    }
    return 0;
}

/* False: it is not closed on its line, or has a straight quote inside. The blanks inside « » belong
 * to the quotes. */
static bool take_quoted(struct normalizer *m, const struct stray *s)
{
    const bool padded = strcmp(s->text, "«") == 0 || strcmp(s->text, "‹") == 0;
    const size_t open = m->at + strlen(s->text);
    const size_t first = padded ? behind_blanks(m, open) : open;
    size_t last = first;
    size_t close = first;
    while (!ends_line(m, close) && closer_size(m, close, s) == 0 && !stands(m, close, "\"")) {
        const size_t blank = padded ? blank_size(m, close) : 0;
        close += blank > 0 ? blank : 1;
        last = blank > 0 ? last : close;
    }
    if (ends_line(m, close) || closer_size(m, close, s) == 0 || m->text.data[last - 1] == '\\') {
        return false;
    }
    tell(m, RULES_NORMALIZE_CODE, s->name, "\"…\"");
    buf_put_u8(m->out, '"');
    for (m->at = first; m->at < last;) {
        take_inside(m, RULES_NORMALIZE_QUOTES, true);
    }
    buf_put_u8(m->out, '"');
    m->at = close + closer_size(m, close, s);
    return true;
}

/* 10 €, 10€, €/kWh; and € 10, whose number comes first. */
static void take_euro(struct normalizer *m, const struct stray *s)
{
    const size_t number = behind_blanks(m, m->at + strlen(s->text));
    size_t end = number;
    size_t before = m->out->size;
    while (before > 0 && m->out->data[before - 1] == ' ') {
        before--;
    }
    const bool follows = before > 0 && is_digit(m->out->data[before - 1]);
    while (!follows && end < m->text.size &&
           (is_digit(m->text.data[end]) || (end > number && stands(m, end, ".")))) {
        end++;
    }
    buf_put(m->out, m->text.data + number, end - number);
    buf_put_text(m->out, end > number || (follows && before == m->out->size) ? " " : "");
    replace(m, RULES_NORMALIZE_CODE, s, s->write);
    m->at = end > number ? end : m->at;
}

/* Between two values a semicolon may be meant as a comma; # in a word is not a note. */
static bool is_plain(const struct normalizer *m, const struct stray *s)
{
    if (s->text[0] == ';') {
        const size_t next = behind_blanks(m, m->at + 1);
        return m->brackets == 0 && (ends_line(m, next) || stands(m, next, "}") ||
                                    stands(m, next, "//") || stands(m, next, "#"));
    }
    if (s->text[0] == '#') {
        return m->out->size == 0 || strchr(" \n", m->out->data[m->out->size - 1]) != NULL;
    }
    return s->kind == CONFUSABLE_SIGN || s->kind == CONFUSABLE_HIDDEN;
}

static void take_code(struct normalizer *m)
{
    const uint8_t c = m->text.data[m->at];
    const struct stray *s = confusable_at(from(m, m->at));
    if (stands(m, m->at, "//")) {
        take_note(m);
    } else if (c == '"' || c == '\'') {
        take_text(m);
    } else if (s != NULL && strcmp(s->text, "€") == 0) {
        take_euro(m, s);
    } else if (s != NULL && is_plain(m, s)) {
        replace(m, RULES_NORMALIZE_CODE, s, s->write);
        if (c == '#') {
            take_note(m);
        }
    } else if (s == NULL || s->kind != CONFUSABLE_QUOTE || !take_quoted(m, s)) {
        m->brackets += c == '(' || c == '[';
        m->brackets -= m->brackets > 0 && (c == ')' || c == ']');
        copy(m, 1);
    }
}

void rules_normalize(struct bytes text, struct buf *out, void *to,
                     void (*on_change)(void *to, const struct rules_normalized *change))
{
    require(utf8_valid(text));
    require(out->size == 0);
    struct normalizer m = {.text = text, .line = 1, .out = out, .to = to, .on_change = on_change};
    while (m.at < text.size) {
        take_code(&m);
    }
}
