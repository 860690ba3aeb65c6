#include "apps/formats/table/moment.h"

#include <strings.h>

#include "apps/formats/table/words.h"
#include "base/require.h"
#include "rules/model/civil.h"

enum {
    DAY_S = 86400,
    MINUTES_A_DAY = 1440,
    SHEET_DAY_FIRST = 36526, /* 2000-01-01 */
    SHEET_DAY_LAST = 73050,  /* 2099-12-31 */
    SHEET_EPOCH = 25569,     /* 1970-01-01 */
    DAYS_1904 = 1462,
};

/* ---- a position in a text ---- */

struct scan {
    struct bytes text;
    size_t at;
};

static uint8_t peek(const struct scan *s)
{
    return s->at < s->text.size ? s->text.data[s->at] : 0;
}

static bool take(struct scan *s, char c)
{
    bool there = peek(s) == (uint8_t)c;
    s->at += there;
    return there;
}

/* Digits; their number, 0 if there is none or more than most. */
static size_t digits(struct scan *s, size_t most, int64_t *value)
{
    size_t begin = s->at;
    *value = 0;
    while (peek(s) >= '0' && peek(s) <= '9' && s->at - begin <= most) {
        *value = *value * 10 + (peek(s) - '0');
        s->at++;
    }
    return s->at - begin > most ? 0 : s->at - begin;
}

static bool letter(uint8_t c)
{
    return (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
}

/* A no-break space counts as a blank. */
static void blanks(struct scan *s)
{
    for (;;) {
        bool wide = s->text.size - s->at >= 2 && peek(s) == 0xc2 && s->text.data[s->at + 1] == 0xa0;
        if (!wide && peek(s) != ' ' && peek(s) != '\t') {
            return;
        }
        s->at += wide ? 2 : 1;
    }
}

/* ---- dates ---- */

/* January to December by the first letters of their names in the languages of headings. */
static int64_t month_of(const char *folded)
{
    static const char *const NAMES[] = {
        "jan ene gen",     "feb fev fevr",    "mar maa mrt",  "apr avr abr",
        "mai may mei mag", "jun juin giu",    "jul juil lug", "aug aou ago",
        "sep set",         "oct okt out ott", "nov",          "dec dez dic",
    };
    char start[4] = "";
    memcpy(start, folded, strlen(folded) < 3 ? strlen(folded) : 3);
    if (strncmp(folded, "juil", 4) == 0) {
        return 7;
    }
    for (int64_t i = 0; i < 12 && start[0] != '\0'; i++) {
        if (words_have(NAMES[i], start) || (i == 5 && strcmp(start, "jui") == 0)) {
            return i + 1;
        }
    }
    return 0;
}

/* A month's name, with a point or without; 0: none. */
static int64_t take_month(struct scan *s)
{
    char folded[HEADING_MAX];
    size_t begin = s->at;
    while (letter(peek(s)) || peek(s) >= 0x80) {
        s->at++;
    }
    int64_t month = month_of(words_fold(bytes_of(s->text.data + begin, s->at - begin), folded));
    take(s, '.');
    return month;
}

static bool make_day(int64_t year, int64_t month, int64_t day, int64_t *ret_s)
{
    int32_t number;
    struct civil_date date = {(int32_t)year, (int32_t)month, (int32_t)day};
    if (civil_day_make(date, &number) != NUM_OK) {
        return false;
    }
    *ret_s = (int64_t)number * DAY_S;
    return true;
}

/* The numbers of a date and the sign between them. */
struct parts {
    int64_t number[3];
    size_t size[3];
    char sign;
    bool named; /* the month was a word */
};

static bool take_parts(struct scan *s, struct parts *p)
{
    *p = (struct parts){0};
    for (size_t i = 0; i < 3; i++) {
        size_t begin = s->at;
        p->size[i] = digits(s, 4, &p->number[i]);
        if (p->size[i] == 0 && i == 1) {
            s->at = begin;
            p->number[1] = take_month(s);
            p->size[1] = 2;
            p->named = p->number[1] != 0;
        }
        if (p->size[i] == 0 || (i == 1 && p->number[1] == 0)) {
            return false;
        }
        char sign = (char)peek(s);
        if (i < 2) {
            bool known = strchr("-/. ", sign) != NULL && sign != '\0';
            if (!known || (i == 1 && !p->named && sign != p->sign)) {
                return false;
            }
            p->sign = sign;
            s->at++;
            blanks(s);
        }
    }
    return true;
}

static bool take_date(struct scan *s, enum meter_dates dates, int64_t *ret_s)
{
    struct parts p;
    if (!take_parts(s, &p)) {
        return false;
    }
    if (p.size[0] == 4) {
        return p.size[2] <= 2 && make_day(p.number[0], p.number[1], p.number[2], ret_s);
    }
    if (p.size[0] > 2 || p.size[1] > 2 || (p.size[2] != 4 && p.size[2] != 2)) {
        return false;
    }
    int64_t year = p.number[2] + (p.size[2] == 2 ? 2000 : 0);
    bool month_first = dates == METER_DATES_MDY && !p.named;
    return make_day(year, p.number[month_first ? 0 : 1], p.number[month_first ? 1 : 0], ret_s);
}

/* ---- times ---- */

/* "10:15", "10:15:00.000", "10h15", "9:15 PM", "10:15 Uhr"; behind a date also "10.15". */
static bool take_clock(struct scan *s, struct moment *m, int64_t *ret_s)
{
    int64_t h, min;
    int64_t sec = 0;
    if (digits(s, 2, &h) == 0 ||
        (!take(s, ':') && !take(s, 'h') && !take(s, 'H') && !(m->date && take(s, '.'))) ||
        digits(s, 2, &min) != 2) {
        return false;
    }
    if (take(s, ':') && digits(s, 2, &sec) != 2) {
        return false;
    }
    int64_t fraction = 0;
    if (sec >= 0 && (peek(s) == '.' || peek(s) == ',') && (s->at++, digits(s, 9, &fraction) == 0)) {
        return false;
    }
    size_t before = s->at;
    blanks(s);
    bool noon = (peek(s) | 0x20) == 'p';
    if ((noon || (peek(s) | 0x20) == 'a') && s->text.size - s->at >= 2 &&
        (s->text.data[s->at + 1] | 0x20) == 'm' && h >= 1 && h <= 12) {
        h = h % 12 + (noon ? 12 : 0);
        s->at += 2;
    } else {
        s->at = before;
    }
    before = s->at;
    blanks(s);
    if (s->text.size - s->at != 3 ||
        strncasecmp((const char *)s->text.data + s->at, "uhr", 3) != 0) {
        s->at = before;
    } else {
        s->at += 3;
    }
    m->day_end = h == 24 && min == 0 && sec == 0;
    if ((h > 23 && !m->day_end) || min > 59 || sec > 59 || fraction != 0) {
        return false;
    }
    *ret_s = h * 3600 + min * 60 + sec;
    return true;
}

/* "Z", "+02:00", "+0200", "+02", "CEST"; true also when there is none. */
static bool take_offset(struct scan *s, struct moment *m)
{
    static const struct {
        const char *name;
        int32_t hours;
    } NAMES[] = {{"Z", 0},   {"UTC", 0},  {"GMT", 0},  {"WET", 0}, {"WEST", 1}, {"CET", 1},
                 {"MEZ", 1}, {"CEST", 2}, {"MESZ", 2}, {"EET", 2}, {"EEST", 3}};
    int64_t hours = 0;
    int64_t minutes = 0;
    blanks(s);
    struct bytes rest = bytes_of(s->text.data + s->at, s->text.size - s->at);
    if (rest.size == 0) {
        return true;
    }
    for (size_t i = 0; i < sizeof NAMES / sizeof *NAMES; i++) {
        if (rest.size == strlen(NAMES[i].name) &&
            strncasecmp(NAMES[i].name, (const char *)rest.data, rest.size) == 0) {
            m->absolute = true;
            m->s -= (int64_t)NAMES[i].hours * 3600;
            s->at = s->text.size;
            return true;
        }
    }
    bool east = take(s, '+');
    if ((!east && !take(s, '-')) || digits(s, 4, &hours) == 0) {
        return false;
    }
    size_t size = s->text.size;
    if (hours > 99) {
        minutes = hours % 100;
        hours /= 100;
    } else if (take(s, ':') && digits(s, 2, &minutes) != 2) {
        return false;
    }
    if (hours > 23 || minutes > 59 || s->at != size) {
        return false;
    }
    m->absolute = true;
    m->s -= (east ? 1 : -1) * (hours * 3600 + minutes * 60);
    return true;
}

/* The end of "10:00 - 10:15". What follows a time in ISO form is an offset: 04:00-05:00. */
static bool take_span(struct scan *s, struct moment *m, bool iso)
{
    size_t before = s->at;
    struct moment end = {.date = m->date};
    int64_t end_s;
    blanks(s);
    if (iso && s->at == before) {
        return false;
    }
    bool dash = take(s, '-');
    if (!dash && bytes_has_prefix(bytes_of(s->text.data + s->at, s->text.size - s->at),
                                  bytes_of("\xe2\x80\x93", 3))) {
        dash = true;
        s->at += 3;
    }
    blanks(s);
    if (dash && take_clock(s, &end, &end_s) && s->at == s->text.size) {
        m->span = true;
        return true;
    }
    s->at = before;
    return false;
}

/* ---- numbers ---- */

/* Unix seconds, or days of a spreadsheet; also "202511041015". */
static bool parse_number(const struct cell *cell, bool date1904, struct moment *m)
{
    char text[32];
    struct decimal d;
    if (cell->text.size >= sizeof text) {
        return false;
    }
    for (size_t i = 0; i < cell->text.size; i++) {
        text[i] = cell->text.data[i] == ',' ? '.' : (char)cell->text.data[i];
    }
    struct bytes plain = bytes_of(text, cell->text.size);
    if (!decimal_parse(plain, &d) || d.negative) {
        return false;
    }
    bool integer = memchr(text, '.', plain.size) == NULL;
    if (integer && (plain.size == 12 || plain.size == 14) && text[0] == '2') {
        int64_t n = (int64_t)(plain.size == 14 ? d.digits / 100 : d.digits);
        m->date = m->time = true;
        bool good = make_day(n / 100000000, n / 1000000 % 100, n / 10000 % 100, &m->s) &&
                    n / 100 % 100 < 24 && n % 100 < 60;
        m->s += n / 100 % 100 * 3600 + n % 100 * 60 +
                (plain.size == 14 ? (int64_t)(d.digits % 100) : 0);
        return good;
    }
    if (integer && plain.size == 8 &&
        make_day((int64_t)d.digits / 10000, (int64_t)d.digits / 100 % 100, (int64_t)d.digits % 100,
                 &m->s)) {
        m->date = true;
        return true;
    }
    int64_t minutes;
    bool rounded = false;
    if (!decimal_to_mwh(cell->number ? decimal_of_sheet(d) : d, MINUTES_A_DAY, &minutes,
                        &rounded)) {
        return false;
    }
    int64_t day = minutes / MINUTES_A_DAY + (date1904 ? DAYS_1904 : 0);
    if (day >= SHEET_DAY_FIRST && day <= SHEET_DAY_LAST) {
        *m = (struct moment){.s = (day - SHEET_EPOCH) * DAY_S + minutes % MINUTES_A_DAY * 60,
                             .date = true,
                             .time = true,
                             .whole = minutes % MINUTES_A_DAY == 0};
        return true;
    }
    if (!integer || (cell->number && d.digits == 0)) {
        *m = (struct moment){.s = minutes * 60, .time = true, .day_end = minutes == MINUTES_A_DAY};
        return minutes <= MINUTES_A_DAY;
    }
    *m = (struct moment){.s = (int64_t)d.digits, .date = true, .time = true, .absolute = true};
    return plain.size <= 11 && d.exponent == 0;
}

/* ---- all ---- */

bool moment_parse(const struct cell *cell, enum meter_dates dates, bool date1904,
                  struct moment *ret)
{
    struct scan s = {cell->text, 0};
    struct moment m = {0};
    int64_t clock_s = 0;
    require(ret != NULL);
    blanks(&s);
    if (parse_number(cell, date1904, &m)) {
        *ret = m;
        return true;
    }
    m = (struct moment){0};
    while (letter(peek(&s)) && peek(&s) != 0) { /* "Di, 04.11.2025" */
        s.at++;
    }
    if (s.at > 0) {
        take(&s, '.');
        take(&s, ',');
        blanks(&s);
    }
    size_t begin = s.at;
    m.date = take_date(&s, dates, &m.s);
    if (!m.date) {
        s.at = begin;
    } else if (!take(&s, 'T') && !take(&s, 't')) {
        take(&s, ',');
        blanks(&s);
        bool dash = take(&s, '-');
        blanks(&s);
        if (dash && s.at == s.text.size) {
            return false;
        }
    }
    if (s.at < s.text.size) {
        m.time = take_clock(&s, &m, &clock_s);
        m.s += clock_s;
        bool iso = m.date && s.text.size > begin + 4 && s.text.data[begin + 4] == '-';
        if (!m.time || (!take_span(&s, &m, iso) && !take_offset(&s, &m))) {
            return false;
        }
    }
    if (!m.date && !m.time) {
        return false;
    }
    *ret = m;
    return true;
}

/* The two first numbers of a date with slashes that does not begin with its year. */
static bool slashes(struct bytes text, int64_t first[2])
{
    struct scan s = {text, 0};
    blanks(&s);
    size_t size = digits(&s, 4, &first[0]);
    return size > 0 && size <= 2 && take(&s, '/') && digits(&s, 2, &first[1]) > 0 && take(&s, '/');
}

enum meter_dates moment_order(struct bytes text)
{
    int64_t first[2];
    if (!slashes(text, first) || (first[0] <= 12) == (first[1] <= 12)) {
        return METER_DATES_ASK;
    }
    return first[0] > 12 ? METER_DATES_DMY : METER_DATES_MDY;
}

bool moment_doubtful(struct bytes text)
{
    int64_t first[2];
    return slashes(text, first) && first[0] != first[1];
}

struct moment moment_join(struct moment date, struct moment time)
{
    struct moment m = time;
    m.s += date.s - (date.time ? date.s % DAY_S : 0);
    m.date = true;
    m.absolute = time.absolute || (date.absolute && date.time);
    return m;
}
