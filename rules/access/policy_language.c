/* Reads a policy's language version and secret tables without the lexer, which refuses a source as
 * a whole: a node must know that a policy removes readers even if a later line is broken, and apply
 * must not depend on the policy compiler, which changes without a feature level. */
#include <string.h>

#include "rules/access/policy.h"
#include "rules/access/policy_renumber.h"

enum { LANGUAGE_MAX = 1000000 }; /* larger numbers are read as this one */

/* The offset after white space and comments. Bytes outside ASCII count as white space, so that a
 * byte order mark does not hide the header. */
static size_t skip_blank(struct bytes text, size_t at)
{
    bool in_comment = false;
    for (; at < text.size; at++) {
        const uint8_t c = text.data[at];
        const bool begins_comment = c == '/' && at + 1 < text.size && text.data[at + 1] == '/';
        in_comment = (in_comment || begins_comment) && c != '\n';
        if (!in_comment && c > ' ' && c < 0x7F) {
            break;
        }
    }
    return at;
}

uint32_t rules_policy_language(struct bytes text)
{
    const struct bytes keyword = bytes_text("access");
    size_t at = skip_blank(text, 0);
    uint32_t language = 0;
    if (text.size - at < keyword.size || memcmp(text.data + at, keyword.data, keyword.size) != 0) {
        return 0;
    }
    at = skip_blank(text, at + keyword.size);
    for (; at < text.size && text.data[at] >= '0' && text.data[at] <= '9'; at++) {
        language = 10 * language + (uint32_t)(text.data[at] - '0');
        language = language < LANGUAGE_MAX ? language : LANGUAGE_MAX;
    }
    return language;
}

/* ---- secret tables ---- */

/* `word` is a name, a number, a string with its quotes, or another character; empty at the end. */
struct words {
    struct bytes rest, word;
    bool is_string;
};

static bool is_name_byte(uint8_t c)
{
    return c == '_' || (c >= '0' && c <= '9') || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z');
}

/* The size of a prefix such as `br` if a string begins here; -1 if none does. */
static int string_prefix(struct bytes text, bool *ret_raw)
{
    size_t at = text.size > 0 && (text.data[0] | 0x20) == 'b';
    *ret_raw = at < text.size && (text.data[at] | 0x20) == 'r';
    at += *ret_raw;
    return at < text.size && (text.data[at] == '"' || text.data[at] == '\'') ? (int)at : -1;
}

/* The offset after the string whose quote is at `at`. */
static size_t skip_string(struct bytes text, size_t at, bool raw)
{
    const uint8_t *quote = text.data + at;
    const size_t width = text.size - at >= 3 && quote[1] == *quote && quote[2] == *quote ? 3 : 1;
    for (at += width; at + width <= text.size; at += text.data[at] == '\\' && !raw ? 2 : 1) {
        if (memcmp(text.data + at, quote, width) == 0) {
            return at + width;
        }
    }
    return text.size;
}

static void next_word(struct words *w)
{
    const size_t blank = skip_blank(w->rest, 0);
    const struct bytes text = bytes_of(w->rest.data + blank, w->rest.size - blank);
    bool raw = false;
    const int prefix = string_prefix(text, &raw);
    size_t size = prefix >= 0 ? skip_string(text, (size_t)prefix, raw) : 0;
    while (prefix < 0 && size < text.size && is_name_byte(text.data[size])) {
        size++;
    }
    size += size == 0 && text.size > 0;
    *w = (struct words){bytes_of(text.data + size, text.size - size), bytes_of(text.data, size),
                        prefix >= 0};
}

static bool take_word(struct words *w, struct bytes word)
{
    const bool found = bytes_equal(w->word, word);
    if (found) {
        next_word(w);
    }
    return found;
}

/* After `secret`: "description" on table a, b, table c */
static bool statement_names(struct words *w, struct bytes table)
{
    if (!w->is_string) {
        return false;
    }
    next_word(w);
    for (bool more = take_word(w, bytes_text("on")); more; more = take_word(w, bytes_text(","))) {
        (void)take_word(w, bytes_text("table"));
        if (bytes_equal(w->word, table)) {
            return true;
        }
        next_word(w);
    }
    return false;
}

bool rules_policy_source_hides(struct bytes text, struct bytes table)
{
    struct words w = {.rest = text};
    if (rules_policy_language(text) < RULES_POLICY_HIDING) {
        return false;
    }
    for (next_word(&w); w.word.size > 0;) {
        if (!take_word(&w, bytes_text("secret"))) {
            next_word(&w);
        } else if (statement_names(&w, table)) {
            return true;
        }
    }
    return false;
}

/* ---- the contract's version ---- */

void rules_policy_renumber(struct bytes text, int64_t version, struct buf *out)
{
    struct words w = {.rest = text};
    next_word(&w);
    const bool begins = take_word(&w, bytes_text("access"));
    next_word(&w);
    if (!begins || !take_word(&w, bytes_text("for")) || !take_word(&w, bytes_text("version"))) {
        buf_put_bytes(out, text);
        return;
    }
    buf_put(out, text.data, (size_t)(w.word.data - text.data));
    buf_printf(out, "%lld", (long long)version);
    buf_put_bytes(out, w.rest);
}
