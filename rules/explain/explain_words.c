/* The words of explanations in four languages, and how values are said. */
#include "rules/explain/explain_words.h"

#include <string.h>

#include "base/require.h"
#include "base/utf8.h"
#include "rules/explain_catalog.h"
#include "rules/model/civil.h"
#include "rules/model/compile.h"

enum { ITEMS_MAX = 10, LANGUAGES = RULES_LANGUAGES, VALUE_DEPTH_MAX = 4 };

static const char *const phrases[PHRASE_COUNT][LANGUAGES] = {PHRASE_ROWS(CATALOG_INDEXED)};
_Static_assert(PHRASE_ROW_COUNT == PHRASE_COUNT, "words.tsv lacks a phrase");

const char *explain_phrase(enum rules_language l, enum phrase phrase)
{
    require(phrase < PHRASE_COUNT);
    require(phrases[phrase][l] != NULL);
    return phrases[phrase][l];
}

bool rules_language_parse(struct bytes text, enum rules_language *ret)
{
    static const char *const names[LANGUAGES] = {
        [RULES_ENGLISH] = "en", [RULES_FRENCH] = "fr", [RULES_DUTCH] = "nl", [RULES_GERMAN] = "de"};
    for (size_t i = 0; i < LANGUAGES; i++) {
        if (bytes_equal(text, bytes_text(names[i]))) {
            *ret = (enum rules_language)i;
            return true;
        }
    }
    return false;
}

/* ---- texts that somebody sent ---- */

void explain_put_plain(struct bytes text, struct buf *out)
{
    for (size_t i = 0; i < text.size;) {
        const uint8_t *t = text.data + i;
        size_t size = t[0] < 0x20 || t[0] == 0x7F ? 1 : utf8_misleading(bytes_of(t, text.size - i));
        if (size == 0) {
            buf_put_u8(out, t[0]);
            i++;
            continue;
        }
        unsigned code = size == 1   ? t[0]
                        : size == 2 ? (t[0] & 0x1FU) << 6 | (t[1] & 0x3FU)
                                    : (t[0] & 0x0FU) << 12 | (t[1] & 0x3FU) << 6 | (t[2] & 0x3FU);
        buf_printf(out, "\\u%04x", code);
        i += size;
    }
}

const char *const *explain_quotes(enum rules_language l)
{
    static const char *const quotes[LANGUAGES][2] = {[RULES_ENGLISH] = {"“", "”"},
                                                     [RULES_FRENCH] = {"« ", " »"},
                                                     [RULES_DUTCH] = {"“", "”"},
                                                     [RULES_GERMAN] = {"„", "“"}};
    return quotes[l];
}

/* In quotes if it could be taken for words of the explanation. */
static void put_quoted(enum rules_language l, struct bytes text, struct buf *out)
{
    bool quoted = false;
    for (size_t i = 0; i < text.size; i++) {
        quoted = quoted || strchr("\n,:;()[]\"", text.data[i]) != NULL;
    }
    buf_put_text(out, quoted ? explain_quotes(l)[0] : "");
    explain_put_plain(text, out);
    buf_put_text(out, quoted ? explain_quotes(l)[1] : "");
}

/* ---- days and instants ---- */

static void put_day(enum rules_language l, int32_t day, struct buf *out)
{
    static const char *const months[12][LANGUAGES] = {MONTH_ROWS(CATALOG_TEXTS)};
    _Static_assert(MONTH_ROW_COUNT == 12, "words.tsv lacks a month");
    struct civil_date date = civil_day_split(day);
    const char *ordinal = l == RULES_GERMAN ? "." : l == RULES_FRENCH && date.day == 1 ? "er" : "";
    buf_printf(out, "%d%s %s %d", (int)date.day, ordinal, months[date.month - 1][l],
               (int)date.year);
}

void explain_put_text(const struct wording *w, struct bytes text, struct buf *out)
{
    enum rules_language l = w->language;
    int32_t day = 0;
    struct civil_time time;
    if (text.size == 10 && civil_day_parse(text, &day) == NUM_OK) {
        put_day(l, day, out);
    } else if (text.size >= 20 && civil_time_parse(text, &time) == NUM_OK &&
               civil_day_parse(bytes_of(text.data, 10), &day) == NUM_OK) {
        put_day(l, day, out);
        buf_put_u8(out, ' ');
        buf_put(out, text.data + 11, text.size - 12); /* the time; then Z */
        buf_put_text(out, " UTC");
    } else if (!explain_put_amount(w, text, out)) {
        put_quoted(l, text, out);
    }
}

/* ---- values ---- */

static void put_digits(int128 v, struct buf *out)
{
    char text[NUM_TEXT_MAX];
    buf_put(out, text, num_print(v, text));
}

static void put_scalar(const struct wording *w, const struct raw *v, struct buf *out)
{
    if (v->kind == RAW_TEXT) {
        explain_put_text(w, v->as.text, out);
    } else if (v->kind == RAW_INT) {
        put_digits(v->as.number, out);
    } else if (v->kind == RAW_BOOL) {
        buf_put_text(out, explain_phrase(w->language, v->as.truth ? PHRASE_YES : PHRASE_NO));
    } else {
        buf_put_text(out, "…"); /* deeper than people read */
    }
}

/* A list or record inside an explicit stack; deeper ones are "…". */
struct open_value {
    const struct raw *v;
    size_t at, count;
};

static void open_put(const struct raw *v, struct open_value *ret, struct buf *out)
{
    bool list = v->kind == RAW_LIST;
    *ret = (struct open_value){v, 0, list ? v->as.list.count : v->as.record.count};
    buf_put_text(out, list ? "[" : "(");
}

void explain_put_value(const struct wording *w, const struct raw *v, struct buf *out)
{
    struct open_value open[VALUE_DEPTH_MAX];
    size_t depth = 0;
    if (v->kind != RAW_LIST && v->kind != RAW_RECORD) {
        put_scalar(w, v, out);
        return;
    }
    open_put(v, &open[depth++], out);
    while (depth > 0) {
        struct open_value *o = &open[depth - 1];
        bool list = o->v->kind == RAW_LIST;
        if (o->at == o->count || o->at == ITEMS_MAX) {
            if (o->at < o->count) {
                buf_printf(out, ", … %zu %s", o->count - o->at,
                           explain_phrase(w->language, PHRASE_MORE));
            }
            buf_put_text(out, list ? "]" : ")");
            depth--;
            continue;
        }
        size_t i = o->at++;
        buf_put_text(out, i > 0 ? ", " : "");
        const struct raw *item = list ? &o->v->as.list.items[i] : &o->v->as.record.fields[i].value;
        if (!list) {
            explain_put_plain(o->v->as.record.fields[i].name, out);
            buf_put_text(out, ": ");
        }
        if ((item->kind == RAW_LIST || item->kind == RAW_RECORD) && depth < VALUE_DEPTH_MAX) {
            open_put(item, &open[depth++], out);
        } else {
            put_scalar(w, item, out);
        }
    }
}

void explain_put_sides(const struct wording *w, const struct raw *a, const struct raw *b,
                       struct buf *out)
{
    if (a->kind == RAW_TEXT && b->kind == RAW_TEXT &&
        explain_put_amount_sides(w, a->as.text, b->as.text, out)) {
        return;
    }
    explain_put_value(w, a, out);
    buf_printf(out, " %s ", explain_phrase(w->language, PHRASE_AGAINST));
    explain_put_value(w, b, out);
}

bool explain_put_difference(const struct wording *w, const struct raw *a, const struct raw *b,
                            struct buf *out)
{
    int32_t day_a = 0;
    int32_t day_b = 0;
    if (a->kind == RAW_INT && b->kind == RAW_INT) {
        int128 p = a->as.number;
        int128 q = b->as.number;
        put_digits(p > q ? p - q : q - p, out);
        return true;
    }
    if (a->kind != RAW_TEXT || b->kind != RAW_TEXT) {
        return false;
    }
    if (a->as.text.size == 10 && civil_day_parse(a->as.text, &day_a) == NUM_OK &&
        civil_day_parse(b->as.text, &day_b) == NUM_OK) {
        buf_printf(out, "%d %s", day_a > day_b ? day_a - day_b : day_b - day_a,
                   explain_phrase(w->language, PHRASE_DAYS));
        return true;
    }
    return explain_put_amount_between(w, a->as.text, b->as.text, out);
}

/* ---- the ledger's own reasons ---- */

/* Paths, names, days and amounts, without quotes. */
static void put_part(const struct wording *w, struct bytes text, struct buf *out)
{
    int32_t day = 0;
    if (text.size == 10 && civil_day_parse(text, &day) == NUM_OK) {
        put_day(w->language, day, out);
    } else if (!explain_put_amount(w, text, out)) {
        explain_put_plain(text, out);
    }
}

/* A reason in four languages; '*' stands for what differs, in the same order in all. */
static const char *const reasons[][LANGUAGES] = {REASON_ROWS(CATALOG_TEXTS)};

enum { PARTS_MAX = 2 };

/* What stands for the pattern's '*' in the text, each as short as can be; false: it does not
 * fit. */
static bool match(const char *pattern, struct bytes text, struct bytes ret[PARTS_MAX])
{
    size_t count = 0;
    size_t at = 0;
    for (;;) {
        size_t size = strcspn(pattern, "*");
        struct bytes word = bytes_of(pattern, size);
        size_t from = at;
        bool last = pattern[size] == '\0';
        if (last && count > 0 && text.size - at >= size) {
            at = text.size - size; /* the end of the text */
        }
        while (count > 0 && !last && at + size < text.size &&
               memcmp(text.data + at, word.data, size) != 0) {
            at++;
        }
        if (text.size - at < size || memcmp(text.data + at, word.data, size) != 0) {
            return false;
        }
        if (count > 0) {
            ret[count - 1] = bytes_of(text.data + from, at - from);
        }
        at += size;
        if (last) {
            return at == text.size;
        }
        require(count < PARTS_MAX);
        count++;
        pattern += size + 1;
    }
}

void explain_put_ledger_reason(const struct wording *w, struct bytes why, struct buf *out)
{
    struct bytes parts[PARTS_MAX];
    for (size_t i = 0; i < sizeof reasons / sizeof reasons[0]; i++) {
        if (!match(reasons[i][RULES_ENGLISH], why, parts)) {
            continue;
        }
        size_t part = 0;
        for (const char *c = reasons[i][w->language]; *c != '\0'; c++) {
            if (*c != '*') {
                buf_put_u8(out, (uint8_t)*c);
            } else if (bytes_has_prefix(why, bytes_text("the legal date cannot"))) {
                explain_put_fault(w->language, parts[part++], out);
            } else {
                put_part(w, parts[part++], out);
            }
        }
        return;
    }
    explain_put_plain(why, out);
}

struct named_words {
    const char *name;
    const char *words[LANGUAGES];
};

static void put_named(enum rules_language l, struct bytes name, const struct named_words *list,
                      size_t count, struct buf *out)
{
    for (size_t i = 0; i < count; i++) {
        if (bytes_equal(name, bytes_text(list[i].name))) {
            buf_put_text(out, list[i].words[l]);
            return;
        }
    }
    explain_put_plain(name, out);
}

void explain_put_fault(enum rules_language l, struct bytes kind, struct buf *out)
{
    static const struct named_words words[] = {FAULT_ROWS(CATALOG_NAMED)};
    put_named(l, kind, words, sizeof words / sizeof words[0], out);
}

void explain_put_mode(enum rules_language l, struct bytes mode, struct buf *out)
{
    static const struct named_words words[] = {ROUNDING_ROWS(CATALOG_NAMED)};
    put_named(l, mode, words, sizeof words / sizeof words[0], out);
}
