#include "cli/common/i18n.h"

#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/require.h"
#include "cli/common/show.h"
#include "rules/explain/explain_words.h"

enum { TOLD_MAX = 1 << 20 };

static const char *const TEXTS[WORD_COUNT][RULES_LANGUAGES] = {WORD_ROWS(CATALOG_TEXTS)};

const char *words_text(enum rules_language l, enum word w)
{
    require(w < WORD_COUNT);
    return TEXTS[w][l];
}

bool reader_language(const char *lang, enum rules_language *ret)
{
    static const char *const NAMES[] = {"LC_ALL", "LC_MESSAGES", "LANG"};
    const char *locale = NULL;
    *ret = RULES_ENGLISH;
    if (lang != NULL) {
        return rules_language_parse(bytes_text(lang), ret);
    }
    for (size_t i = 0; i < sizeof NAMES / sizeof *NAMES && (locale == NULL || *locale == '\0');
         i++) {
        locale = getenv(NAMES[i]);
    }
    if (locale != NULL) { /* "fr_BE.UTF-8"; of another language *ret stays */
        (void)rules_language_parse(bytes_of(locale, strcspn(locale, "_.@")), ret);
    }
    return true;
}

static const char *keep(const struct reader *r, struct buf *text)
{
    require(!text->overflow);
    const char *kept = arena_text(r->arena, buf_bytes(text));
    buf_done(text);
    return kept;
}

const char *reader_words(const struct reader *r, enum word w, const char *const *with)
{
    struct buf text;
    buf_init(&text, TOLD_MAX);
    for (const char *c = words_text(r->language, w); *c != '\0'; c++) {
        if (*c == '{') {
            buf_put_text(&text, with[c[1] - '1']);
            c += 2;
        } else {
            buf_put_u8(&text, (uint8_t)*c);
        }
    }
    return keep(r, &text);
}

/* ---- numbers ---- */

const char *reader_amount(const struct reader *r, struct bytes amount)
{
    static const char *const GROUPS[RULES_LANGUAGES] = {[RULES_ENGLISH] = ",",
                                                        [RULES_FRENCH] =
                                                            "\u202f", /* a narrow blank */
                                                        [RULES_DUTCH] = ".",
                                                        [RULES_GERMAN] = "."};
    const size_t from = amount.size > 0 && amount.data[0] == '-';
    size_t to = from;
    struct buf text;
    buf_init(&text, TOLD_MAX);
    while (to < amount.size && amount.data[to] >= '0' && amount.data[to] <= '9') {
        to++;
    }
    buf_put(&text, amount.data, from);
    for (size_t i = from; i < to; i++) {
        buf_put_text(&text, i > from && (to - i) % 3 == 0 ? GROUPS[r->language] : "");
        buf_put_u8(&text, amount.data[i]);
    }
    if (to > from && to < amount.size && amount.data[to] == '.') {
        buf_put_text(&text, r->language == RULES_ENGLISH ? "." : ",");
        to++;
    }
    buf_put(&text, amount.data + to, amount.size - to);
    return keep(r, &text);
}

const char *reader_number(const struct reader *r, uint64_t number)
{
    return reader_amount(r, bytes_text(arena_printf(r->arena, "%llu", (unsigned long long)number)));
}

/* ---- days ---- */

const char *reader_day(const struct reader *r, struct bytes day)
{
    const struct wording w = {.language = r->language};
    struct buf text;
    buf_init(&text, TOLD_MAX);
    explain_put_text(&w, day, &text);
    return keep(r, &text);
}

const char *reader_time(const struct reader *r, uint64_t unix_ns)
{
    char time[SHOW_TIME_SIZE]; /* "2026-08-01T17:30:..." */
    show_time(unix_ns, time);
    if (strlen(time) < 16) {
        return arena_printf(r->arena, "%s", time);
    }
    return TOLD(r, WORD_TIME, reader_day(r, bytes_of(time, 10)),
                arena_printf(r->arena, "%.2s", time + 11),
                arena_printf(r->arena, "%.2s", time + 14));
}

/* Of its first day what follows the number: "1. August 2026". */
const char *reader_month(const struct reader *r, struct bytes month)
{
    const char *whole = arena_text(r->arena, month);
    const char *day = reader_day(r, bytes_text(arena_printf(r->arena, "%s-01", whole)));
    const char *blank = strchr(day, ' ');
    return month.size == 7 && blank != NULL ? blank + 1 : whole;
}

const char *reader_reason(const struct reader *r, struct bytes why)
{
    const struct wording w = {.language = r->language};
    struct buf text;
    buf_init(&text, TOLD_MAX);
    explain_put_ledger_reason(&w, why, &text);
    return keep(r, &text);
}
