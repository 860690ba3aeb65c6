/* These messages are frozen at feature level 2: the ledger records them for rejected contracts. */
#include "rules/syntax/confusables.h"

#include <assert.h>
#include <string.h>

#include "base/require.h"
#include "base/utf8.h"

#define QUOTES "a text stands in straight quotes: \"…\"" FMT_HINT
#define BLANK(text, name) {text, CONFUSABLE_SIGN, " ", name, "this blank is " name FMT_HINT}
#define DASH(text) {text, CONFUSABLE_SIGN, "-", "a dash", "this is a dash; a minus is -" FMT_HINT}
#define SIGN(text, write, what)                                                                    \
    {text, CONFUSABLE_SIGN, write, text, what " is written " write FMT_HINT}
#define QUOTE(text, closers) {text, CONFUSABLE_QUOTE, closers, "typographic quotes", QUOTES}
#define HIDDEN(text, name)                                                                         \
    {text, CONFUSABLE_HIDDEN, "", name,                                                            \
     "a contract has no invisible characters; this is " name FMT_HINT}
#define TOLD(text, told) {text, CONFUSABLE_AMBIGUOUS, NULL, text, told}

/* clang-format off */
static const struct stray STRAYS[] = {
    {"\t", CONFUSABLE_HIDDEN, " ", "a tab", "this is a tab, where a contract has blanks" FMT_HINT},
    {"\r\n", CONFUSABLE_HIDDEN, "\n", "line ends of Windows",
     "the file has line ends of Windows (CR LF)" FMT_HINT},
    {"\r", CONFUSABLE_HIDDEN, "\n", "line ends of old Macs",
     "this is a carriage return, where a line ends with a line feed" FMT_HINT},
    {"\xEF\xBB\xBF", CONFUSABLE_HIDDEN, "", "a byte order mark",
     "a contract has no byte order mark" FMT_HINT},
    HIDDEN("\u00AD", "a soft hyphen"),
    HIDDEN("\u200B", "a zero-width space"),
    HIDDEN("\u2060", "a word joiner"),
    BLANK("\u00A0", "a non-breaking space"),
    {"\u202F", CONFUSABLE_SIGN, " ", "a narrow non-breaking space",
     "this blank is a non-breaking space, the narrow one" FMT_HINT},
    BLANK("\u2007", "a non-breaking space"),
    BLANK("\u2002", "an en space"),
    BLANK("\u2003", "an em space"),
    BLANK("\u2009", "a thin space"),
    BLANK("\u200A", "a hair space"),
    BLANK("\u3000", "an ideographic space"),
    DASH("\u2010"), DASH("\u2011"), DASH("\u2012"), DASH("\u2013"), DASH("\u2014"), DASH("\u2212"),
    SIGN("×", "*", "times"),
    SIGN("÷", "/", "divided by"),
    SIGN("≤", "<=", "at most"),
    SIGN("≥", ">=", "at least"),
    SIGN("≠", "!=", "unequal"),
    {"€", CONFUSABLE_SIGN, "EUR", "€", "euros are written EUR, behind the number" FMT_HINT},
    {";", CONFUSABLE_SIGN, "", "a semicolon",
     "no semicolon is needed at the end of a line; between values stands a comma"},
    {"#", CONFUSABLE_SIGN, "//", "# before a note", "a note begins with //"},
    QUOTE("“", "”“\""), QUOTE("„", "“”\""), QUOTE("”", "”\""),
    QUOTE("«", "»"), QUOTE("»", "«"), QUOTE("‹", "›"),
    QUOTE("‘", "’"), QUOTE("‚", "‘’"), QUOTE("’", "’"),
    TOLD("`", "a text stands in straight quotes: \"…\""),
    TOLD("´", "a text stands in straight quotes: \"…\""),
    TOLD("/*", "a note begins with // and ends with its line"),
    TOLD("&", "both of two conditions: &&"),
    TOLD("§", "a clause begins with the word: clause 1 \"…\""),
    TOLD("$", "a currency is written by its code, behind the number: 10 EUR"),
    TOLD("£", "a currency is written by its code, behind the number: 10 EUR"),
    TOLD("‰", "a share is written in pct: 0.5 pct"),
    TOLD("…", "'…' marks a gap in an example; write what belongs here"),
};
/* clang-format on */

const struct stray *confusable_at(struct bytes text)
{
    for (size_t i = 0; text.size > 0 && i < sizeof STRAYS / sizeof *STRAYS; i++) {
        if (text.data[0] == (uint8_t)STRAYS[i].text[0] &&
            bytes_has_prefix(text, bytes_text(STRAYS[i].text))) {
            return &STRAYS[i];
        }
    }
    return NULL;
}

static struct bytes rest_of(struct bytes text, size_t at)
{
    return bytes_of(text.data + at, text.size - at);
}

/* The octets of the character at the start of a text; 0 if they are not UTF-8. */
static size_t character_size(struct bytes text)
{
    for (size_t size = 1; size <= 4 && size <= text.size; size++) {
        if (utf8_valid(bytes_of(text.data, size))) {
            return size;
        }
    }
    return 0;
}

static uint32_t code_point(struct bytes text)
{
    const size_t size = character_size(text);
    require(size > 0);
    uint32_t point = size == 1 ? text.data[0] : text.data[0] & (0x7FU >> size);
    for (size_t i = 1; i < size; i++) {
        point = point << 6 | (text.data[i] & 0x3FU);
    }
    return point;
}

/* ---- the file ---- */

enum confusable_encoding confusable_encoding_of(struct bytes file)
{
    static const char *const DOCUMENTS[] = {"PK\x03\x04", "\xD0\xCF\x11\xE0", "{\\rtf", "%PDF"};
    const uint8_t *t = file.data;
    for (size_t i = 0; i < sizeof DOCUMENTS / sizeof *DOCUMENTS; i++) {
        if (bytes_has_prefix(file, bytes_text(DOCUMENTS[i]))) {
            return CONFUSABLE_DOCUMENT;
        }
    }
    if (file.size >= 4 && ((t[0] == 0xFF && t[1] == 0xFE) || (t[0] != 0 && t[1] + t[3] == 0))) {
        return CONFUSABLE_UTF16_LE;
    }
    if (file.size >= 4 && ((t[0] == 0xFE && t[1] == 0xFF) || (t[1] != 0 && t[0] + t[2] == 0))) {
        return CONFUSABLE_UTF16_BE;
    }
    if (utf8_valid(file)) {
        return CONFUSABLE_UTF8;
    }
    /* In Windows-1252 these would be Â, Ã, Å, â or ï before a sign, as in no language. */
    for (size_t i = 0; i < file.size; i++) {
        if (memchr("\xC2\xC3\xC5\xE2\xEF", t[i], 5) != NULL &&
            character_size(rest_of(file, i)) > 1) {
            return CONFUSABLE_MIXED;
        }
    }
    return CONFUSABLE_WINDOWS_1252;
}

static void refuse_character(struct compile *c, size_t at, enum confusable_encoding encoding)
{
    const struct bytes rest = rest_of(c->text, at);
    const struct stray *s = confusable_at(rest);
    if (s != NULL && s->kind == CONFUSABLE_HIDDEN) {
        compile_fail_at(c, at, "%s", s->told);
    }
    if (character_size(rest) == 0) {
        compile_fail_at(c, at, "%s",
                        encoding == CONFUSABLE_MIXED
                            ? "the text is not UTF-8 here, though it is elsewhere; type this "
                              "character again"
                            : "the file is Windows-1252, a contract is UTF-8" FMT_HINT);
    }
    if (utf8_misleading(rest) > 0) {
        compile_fail_at(c, at,
                        "a contract has no invisible characters, nor such as change the order in "
                        "which it is read; delete this one, U+%04X",
                        code_point(rest));
    }
    if ((rest.data[0] < 0x20 && rest.data[0] != '\n') || rest.data[0] == 0x7F) {
        compile_fail_at(c, at, "a contract has no control characters; delete this one, U+%04X",
                        rest.data[0]);
    }
}

static bool is_unusual(uint8_t byte)
{
    return ((uint8_t)(byte - ' ') > '~' - ' ') & (byte != '\n');
}

size_t confusable_skip_plain(struct bytes text, size_t at)
{
    enum { STEP = 32 }; /* bytes that the compiler tests at once */
    for (; at + STEP <= text.size; at += STEP) {
        uint8_t unusual = 0;
        for (size_t i = 0; i < STEP; i++) {
            unusual |= is_unusual(text.data[at + i]);
        }
        if (unusual != 0) {
            break;
        }
    }
    while (at < text.size && !is_unusual(text.data[at])) {
        at++;
    }
    return at;
}

void confusable_refuse_text(struct compile *c)
{
    const enum confusable_encoding encoding = confusable_encoding_of(c->text);
    if (encoding == CONFUSABLE_DOCUMENT) {
        compile_fail_at(c, 0, "this is the file of a word processor; save it as plain text");
    }
    if (encoding == CONFUSABLE_UTF16_LE || encoding == CONFUSABLE_UTF16_BE) {
        compile_fail_at(c, 0, "%s", "the file is UTF-16, a contract is UTF-8" FMT_HINT);
    }
    for (size_t at = 0; (at = confusable_skip_plain(c->text, at)) < c->text.size;) {
        refuse_character(c, at, encoding);
        at += character_size(rest_of(c->text, at));
    }
}

/* ---- signs ---- */

/* A Latin letter without its accent, "" for an accent by itself; NULL: it is neither. */
static const char *unaccented(uint32_t point, char one[2])
{
    /* U+00C0 to U+017F; a blank: no letter, or one of those below. */
    static const char LETTERS[] =
        "AAAA A CEEEEIIIIDNOOOO  OUUU Y  aaaa a ceeeeiiiidnoooo  ouuu y y"
        "AaAaAaCcCcCcCcDdDdEeEeEeEeEeGgGgGgGgHhHhIiIiIiIiIi  JjKkkLlLlLlL"
        "lLlNnNnNnnNnOoOoOo  RrRrRrSsSsSsSsTtTtTtUuUuUuUuUuUuWwYyYZzZzZzs";
    static const struct {
        uint32_t point;
        const char *letters;
    } PAIRS[] = {{0xC4, "Ae"},  {0xC6, "Ae"},  {0xD6, "Oe"},  {0xDC, "Ue"}, {0xDF, "ss"},
                 {0xE4, "ae"},  {0xE6, "ae"},  {0xF6, "oe"},  {0xFC, "ue"}, {0x132, "IJ"},
                 {0x133, "ij"}, {0x152, "Oe"}, {0x153, "oe"}, {0x308, ""}};
    static_assert(sizeof LETTERS - 1 == 0x180 - 0xC0, "one for each");
    for (size_t i = 0; i < sizeof PAIRS / sizeof *PAIRS; i++) {
        if (PAIRS[i].point == point) {
            return PAIRS[i].letters;
        }
    }
    if (point >= 0x300 && point <= 0x36F) {
        return "";
    }
    one[0] = point >= 0xC0 && point < 0x180 ? LETTERS[point - 0xC0] : ' ';
    one[1] = '\0';
    return one[0] == ' ' ? NULL : one;
}

static bool in_name(uint8_t c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}

[[noreturn]] static void refuse_accent(struct compile *c, size_t offset)
{
    enum { SHOWN_MAX = 60 };
    char name[SHOWN_MAX + 3] = "";
    size_t size = 0;
    size_t at = offset;
    while (at > 0 && in_name(c->text.data[at - 1])) {
        at--;
    }
    for (; at < c->text.size && size < SHOWN_MAX; at += character_size(rest_of(c->text, at))) {
        char one[2] = {(char)c->text.data[at], '\0'};
        const char *letters =
            in_name(c->text.data[at]) ? one : unaccented(code_point(rest_of(c->text, at)), one);
        if (letters == NULL) {
            break;
        }
        for (; *letters != '\0'; letters++) {
            name[size++] = *letters;
        }
    }
    compile_fail_at(c, offset, "names are written without accents: %s", name);
}

void confusable_refuse_sign(struct compile *c, size_t offset)
{
    const struct bytes rest = rest_of(c->text, offset);
    const struct stray *s = confusable_at(rest);
    char one[2];
    if (s != NULL) {
        compile_fail_at(c, offset, "%s", s->told);
    }
    if (unaccented(code_point(rest), one) != NULL) {
        refuse_accent(c, offset);
    }
    compile_fail_at(c, offset, "the character %.*s (U+%04X) has no meaning outside quotes",
                    (int)character_size(rest), (const char *)rest.data, code_point(rest));
}

void confusable_refuse_unclosed(struct compile *c, size_t offset, size_t end)
{
    for (size_t at = end; at > offset; at--) {
        const struct bytes rest = rest_of(c->text, at - 1);
        if (bytes_has_prefix(rest, bytes_text("”")) || bytes_has_prefix(rest, bytes_text("“"))) {
            compile_fail_at(c, at - 1, "%s", "a text ends with a straight quote: \"");
        }
    }
}
