#include "apps/formats/bank/sepa.h"

#include <stdio.h>
#include <string.h>

#include "apps/formats/bank/latin.h"
#include "base/require.h"
#include "rules/model/civil.h"

#define CAPITALS "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define DIGITS "0123456789"
#define SEPA_SIGNS CAPITALS DIGITS "abcdefghijklmnopqrstuvwxyz/-?:().,'+ "

/* ---- numbers with check digits ---- */

bool sepa_reference(const char *id, char ret[SEPA_ID_SIZE])
{
    char body[SEPA_ID_SIZE];
    iban_compact(id, body);
    if (body[0] == '\0' || strlen(body) > 21) {
        return false;
    }
    (void)snprintf(ret, SEPA_ID_SIZE, "RF00%.21s", body);
    const int digits = 98 - iban_remainder(ret, 4);
    ret[2] = DIGITS[digits / 10];
    ret[3] = DIGITS[digits % 10];
    return true;
}

const char *sepa_bic(const char *text, char ret[SEPA_ID_SIZE])
{
    iban_compact(text, ret);
    size_t size = strlen(ret);
    bool good = (size == 8 || size == 11) && strspn(ret, CAPITALS) >= 6 && ret[6] != '0' &&
                ret[6] != '1' && ret[7] != 'O';
    return good ? NULL : "no BIC, which has 8 or 11 characters; it may be left blank";
}

const char *sepa_creditor(const char *text, char ret[SEPA_ID_SIZE])
{
    iban_compact(text, ret);
    if (!iban_has_prefix(ret) || strlen(ret) < 8) {
        return "no creditor identifier, which looks like DE98ZZZ09999999999";
    }
    /* The business code, ZZZ, does not count. */
    return iban_remainder(ret, 7) == 1 ? NULL
                                       : "the check digits of this creditor identifier do not fit";
}

const char *sepa_mandate(const char *text, char ret[SEPA_ID_SIZE])
{
    size_t size = strlen(text);
    if (size == 0 || size >= SEPA_ID_SIZE || strspn(text, SEPA_SIGNS) != size) {
        return "a mandate's reference has at most 35 of A-Z a-z 0-9 / - ? : ( ) . , ' +";
    }
    if (text[0] == '/' || text[size - 1] == '/' || strstr(text, "//") != NULL) {
        return "a mandate's reference has no / at an end, and no //";
    }
    if (strncmp(text + strspn(text, DIGITS ".,"), "E+", 2) == 0) {
        return "a spreadsheet has rounded this reference; format the column as text";
    }
    memcpy(ret, text, size + 1);
    return NULL;
}

/* ---- texts ---- */

/* The next code point of UTF-8. */
static uint32_t next_point(const char **text)
{
    const uint8_t *at = (const uint8_t *)*text;
    uint32_t c = *at++;
    if (c >= 0xc0) {
        c &= c >= 0xf0 ? 0x07 : c >= 0xe0 ? 0x0f : 0x1f;
        for (int more = 0; more < 3 && (*at & 0xc0) == 0x80; more++) {
            c = c << 6 | (*at++ & 0x3fU);
        }
    }
    *text = (const char *)at;
    return c;
}

/* Sets *ret to static text in the SEPA character set. False: there is no equivalent. */
static bool transliterate(uint32_t point, struct bytes *ret)
{
    static const struct {
        uint32_t first, last;
        const char *text;
    } PUNCTUATION[] = {
        {'&', '&', "+"},       {'_', '_', "-"}, {'\t', '\r', " "},
        {'"', '"', " "},       {'`', '`', "'"}, {0x00a0, 0x00a0, " "}, /* no-break space */
        {0x00ad, 0x00ad, ""},                                          /* soft hyphen */
        {0x00b4, 0x00b4, "'"}, /* acute accent, typed as an apostrophe */
        {0x02b9, 0x02bf, "'"}, /* modifier letters, such as the okina */
        {0x2000, 0x200a, " "}, /* spaces */
        {0x200b, 0x200f, ""},  /* zero-width characters */
        {0x2010, 0x2015, "-"}, /* hyphens and dashes */
        {0x2018, 0x201b, "'"}, /* single quotation marks */
        {0x201c, 0x201f, " "}, /* double quotation marks */
        {0x202f, 0x202f, " "}, /* narrow no-break space */
    };
    const char *allowed = point > 0 && point < 0x80 ? strchr(SEPA_SIGNS, (int)point) : NULL;
    if (allowed != NULL) {
        *ret = bytes_of(allowed, 1);
        return true;
    }
    for (size_t i = 0; i < sizeof PUNCTUATION / sizeof *PUNCTUATION; i++) {
        if (point >= PUNCTUATION[i].first && point <= PUNCTUATION[i].last) {
            *ret = bytes_text(PUNCTUATION[i].text);
            return true;
        }
    }
    *ret = latin_base_letters(point);
    return ret->size > 0 || latin_is_combining_mark(point);
}

bool sepa_text(const char *text, char *ret, size_t size)
{
    require(size > 0);
    size_t used = 0;
    bool complete = true;
    while (*text != '\0') {
        struct bytes spelling;
        if (!transliterate(next_point(&text), &spelling)) {
            spelling = bytes_text(" ");
            complete = false;
        }
        for (size_t i = 0; i < spelling.size; i++) {
            const char c = (char)spelling.data[i];
            if (c == ' ' && (used == 0 || ret[used - 1] == ' ')) {
                continue;
            }
            if (used + 1 < size) {
                ret[used++] = c;
            } else if (c != ' ') {
                complete = false;
            }
        }
    }
    if (used > 0 && ret[used - 1] == ' ') {
        used--;
    }
    require(used < size);
    ret[used] = '\0';
    return complete;
}

const char *sepa_amount(int64_t cents, char ret[SEPA_AMOUNT_SIZE])
{
    unsigned long long size = cents < 0 ? 0 - (unsigned long long)cents : (unsigned long long)cents;
    snprintf(ret, SEPA_AMOUNT_SIZE, "%s%llu.%02llu", cents < 0 ? "-" : "", size / 100, size % 100);
    return ret;
}

/* ---- days ---- */

/* Easter Sunday by the Gregorian computus. */
static int32_t easter(int32_t year)
{
    int32_t golden = year % 19;
    int32_t century = year / 100;
    int32_t moon = (19 * golden + century - century / 4 - (8 * century + 13) / 25 + 15) % 30;
    int32_t equinox = 0;
    enum num_end end = civil_day_make((struct civil_date){year, 3, 21}, &equinox);
    require(end == NUM_OK);
    int32_t full = equinox + moon - (moon == 29 || (moon == 28 && golden > 10));
    return full + 7 - civil_day_weekday(full) % 7;
}

/* Closed: weekends, 1 January, Good Friday, Easter Monday, 1 May, 25 and 26 December. */
static bool is_closed(int32_t day)
{
    struct civil_date d = civil_day_split(day);
    int32_t sunday = easter(d.year);
    return civil_day_weekday(day) > 5 || day == sunday - 2 || day == sunday + 1 ||
           (d.day == 1 && (d.month == 1 || d.month == 5)) ||
           (d.month == 12 && (d.day == 25 || d.day == 26));
}

int32_t sepa_business_day(int32_t day)
{
    while (day < CIVIL_DAY_MAX && is_closed(day)) {
        day++;
    }
    return day;
}

/* ---- mandates ---- */

int32_t sepa_mandate_last_day(int32_t day)
{
    int32_t last = 0;
    const enum num_end end =
        civil_day_add_months(day, SEPA_MANDATE_IDLE_MONTHS_MAX, CIVIL_MISSING_DOWN, &last);
    return end == NUM_OK ? last : CIVIL_DAY_MAX;
}

/* Country and check digits, business code, national identifier: DE98 ZZZ 09999999999. */
bool sepa_same_creditor(const char *a, const char *b)
{
    enum { CODE_START = 4, CODE_END = 7 };
    if (strlen(a) < CODE_END || strlen(b) < CODE_END) {
        return strcmp(a, b) == 0;
    }
    return strncmp(a, b, CODE_START) == 0 && strcmp(a + CODE_END, b + CODE_END) == 0;
}

/* ---- reasons of returns and rejections ---- */

/* Not among them: AM04 (no funds), and MS03, which banks give when they may not tell the reason. */
static const struct final_return {
    const char *code, *meaning;
    enum sepa_hold hold;
} FINAL_RETURNS[] = {
    {"AC01", "the account number is wrong", SEPA_HOLD_ACCOUNT},
    {"AC04", "the account is closed", SEPA_HOLD_ACCOUNT},
    {"MD07", "the account holder has died", SEPA_HOLD_ACCOUNT},
    {"AC06", "the account is blocked", SEPA_HOLD_DIRECTION},
    {"AG01", "the account does not allow this kind of payment", SEPA_HOLD_DIRECTION},
    {"MD01", "there is no valid mandate", SEPA_HOLD_DIRECTION},
    {"MD06", "the debtor has claimed a refund", SEPA_HOLD_MANDATE},
    {"MS02", "the debtor has refused the debit", SEPA_HOLD_MANDATE},
    {"SL01", "the debtor has told her bank to block such debits", SEPA_HOLD_MANDATE},
    {"SL11", "the creditor is not among those that the debtor allows", SEPA_HOLD_MANDATE},
    {"SL12", "the debtor has blocked this creditor", SEPA_HOLD_MANDATE},
    {"SL13", "the debtor allows fewer debits", SEPA_HOLD_MANDATE},
    {"SL14", "the debtor allows only smaller debits", SEPA_HOLD_MANDATE},
};

static struct final_return find_final_return(const char *code)
{
    for (size_t i = 0; i < sizeof FINAL_RETURNS / sizeof *FINAL_RETURNS; i++) {
        if (strcmp(FINAL_RETURNS[i].code, code) == 0) {
            return FINAL_RETURNS[i];
        }
    }
    return (struct final_return){0};
}

const char *sepa_return_code(struct bytes word)
{
    static const char *const OTHERS[] = {"AC13", "AG02", "AM04", "AM05", "BE04", "BE05",
                                         "CNOR", "DNOR", "ED05", "FF01", "FOCR", "MD02",
                                         "MS03", "RC01", "RR01", "RR02", "RR03", "RR04"};
    for (size_t i = 0; i < sizeof FINAL_RETURNS / sizeof *FINAL_RETURNS; i++) {
        if (bytes_equal(word, bytes_text(FINAL_RETURNS[i].code))) {
            return FINAL_RETURNS[i].code;
        }
    }
    for (size_t i = 0; i < sizeof OTHERS / sizeof *OTHERS; i++) {
        if (bytes_equal(word, bytes_text(OTHERS[i]))) {
            return OTHERS[i];
        }
    }
    return NULL;
}

const char *sepa_final_return(const char *code)
{
    return find_final_return(code).meaning;
}

enum sepa_hold sepa_hold_of(const char *code)
{
    return code == NULL ? SEPA_HOLD_NONE : find_final_return(code).hold;
}
