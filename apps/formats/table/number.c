#include "apps/formats/table/number.h"

#include <strings.h>

#include "base/require.h"

enum { NUMBER_TEXT_MAX = 64 };

static bool is_digit(uint8_t c)
{
    return c >= '0' && c <= '9';
}

/* Returns the size of the thousands separator at `at` if it is a space of any width or an
 * apostrophe, and otherwise 0. */
static size_t other_separator_size(struct bytes text, size_t at)
{
    static const char *const SEPARATORS[] = {
        " ", "'", "\xc2\xa0", "\xe2\x80\xaf", "\xe2\x80\x89", "\xe2\x80\x99"};
    struct bytes rest = bytes_of(text.data + at, text.size - at);
    for (size_t i = 0; i < sizeof SEPARATORS / sizeof *SEPARATORS; i++) {
        if (bytes_has_prefix(rest, bytes_text(SEPARATORS[i]))) {
            return strlen(SEPARATORS[i]);
        }
    }
    return 0;
}

void number_count_separators(struct signs *signs, struct bytes text)
{
    size_t count[2] = {0, 0};
    size_t last = 0;   /* offset of the last point or comma */
    size_t before = 0; /* digits before the first point or comma */
    size_t digits = 0;
    bool grouped = false; /* by blanks */
    bool zero = text.size > 0 && text.data[0] == '0';
    for (size_t i = 0; i < text.size; i++) {
        uint8_t c = text.data[i];
        if (is_digit(c)) {
            digits++;
        } else if (c == '.' || c == ',') {
            if (count[0] + count[1] == 0) {
                before = digits;
            }
            count[c == ',']++;
            last = i;
        } else if (other_separator_size(text, i) > 0 && digits > 0) {
            grouped = true;
        } else if (i > 0) {
            return; /* no number, or one with an exponent */
        }
    }
    size_t separators = count[0] + count[1];
    if (separators == 0) {
        signs->large += digits >= 3 && !zero;
        return;
    }
    size_t which = text.data[last] == ',';
    if (count[0] > 0 && count[1] > 0) {
        signs->decimal[which]++;
        signs->groups[!which]++;
    } else if (separators > 1) {
        signs->groups[which]++;
    } else if (!grouped && !zero && before >= 1 && before <= 3 && digits - before == 3) {
        signs->unclear[which]++;
    } else {
        signs->decimal[which]++;
    }
}

enum number_sign number_infer_separator(const struct signs *s, bool plain)
{
    for (size_t i = 0; i < 2; i++) {
        if (s->decimal[i] > 0 && (s->decimal[!i] > 0 || s->groups[i] > 0)) {
            return NUMBER_BOTH;
        }
    }
    if (s->decimal[0] + s->groups[1] > 0) {
        return NUMBER_POINT;
    }
    if (s->decimal[1] + s->groups[0] > 0) {
        return NUMBER_COMMA;
    }
    bool unclear = s->unclear[0] + s->unclear[1] > 0;
    if (unclear && ((s->unclear[0] > 0 && s->unclear[1] > 0) || (plain && s->large > 0))) {
        return NUMBER_UNCLEAR;
    }
    return s->unclear[1] > 0 ? NUMBER_COMMA : NUMBER_POINT;
}

/* Copies the number with a decimal point and without thousands separators, and returns its size.
 * Returns 0 if the digits are grouped wrongly or the number is too long. */
static size_t simplify(struct bytes text, char decimal, char to[NUMBER_TEXT_MAX])
{
    size_t size = 0;
    size_t group = 0; /* digits since the last thousands separator */
    bool grouped = false;
    bool fraction = false;
    size_t i = 0;
    if (bytes_has_prefix(text, bytes_of("\xe2\x88\x92", 3))) {
        to[size++] = '-';
        i = 3;
    }
    while (i < text.size && size < NUMBER_TEXT_MAX) {
        uint8_t c = text.data[i];
        size_t other = c == (decimal == '.' ? ',' : '.') ? 1 : other_separator_size(text, i);
        if (other > 0) {
            if (fraction || group == 0 || group > 3 || (grouped && group != 3)) {
                return 0;
            }
            grouped = true;
            group = 0;
            i += other;
            continue;
        }
        if (c == (uint8_t)decimal) {
            if (fraction || (grouped && group != 3)) {
                return 0;
            }
            fraction = true;
        }
        group += is_digit(c) && !fraction;
        to[size++] = c == (uint8_t)decimal ? '.' : (char)c;
        i++;
    }
    return size == NUMBER_TEXT_MAX || (grouped && group != 3) ? 0 : size;
}

/* Whether the exponent notation shows every integer digit. 1.2E+05 has lost digits; 2.901E+00 and
 * 5E-05 have not. */
static bool has_full_precision(struct bytes plain)
{
    size_t digits = 0;
    int exponent = 0;
    size_t i = 0;
    for (; i < plain.size && (plain.data[i] | 0x20) != 'e'; i++) {
        digits += is_digit(plain.data[i]);
    }
    bool minus = i + 1 < plain.size && plain.data[i + 1] == '-';
    for (i++; i < plain.size; i++) {
        if (is_digit(plain.data[i])) {
            exponent = exponent * 10 + (plain.data[i] - '0');
        }
    }
    return minus || (size_t)exponent < digits || exponent == 0;
}

bool number_parse(struct bytes text, char decimal, struct decimal *ret)
{
    char plain[NUMBER_TEXT_MAX];
    require(decimal == '.' || decimal == ',');
    if (text.size == 0 || text.data[text.size - 1] == (uint8_t)decimal ||
        text.data[0] == (uint8_t)decimal) {
        return false; /* "1." and ".5" look truncated */
    }
    size_t size = simplify(text, decimal, plain);
    return size > 0 && decimal_parse(bytes_of(plain, size), ret) &&
           has_full_precision(bytes_of(plain, size));
}

bool number_blank(struct bytes text)
{
    static const char *const BLANKS[] = {"-", "NA", "N/A", "null", "\xe2\x80\x93", "\xe2\x80\x94"};
    for (size_t i = 0; i < sizeof BLANKS / sizeof *BLANKS; i++) {
        if (text.size == strlen(BLANKS[i]) &&
            strncasecmp((const char *)text.data, BLANKS[i], text.size) == 0) {
            return true;
        }
    }
    return text.size == 0;
}
