#include "apps/formats/table/decimal.h"

#include <strings.h>

#include "base/require.h"
#include "rules/model/num.h"

#define DIGITS_END UINT64_C(1000000000000000000)    /* 10^18 */
#define SHEET_DIGITS_END UINT64_C(1000000000000000) /* 10^15 */
#define MWH_END INT64_C(1000000000000000000)

static bool is_digit(uint8_t c)
{
    return c >= '0' && c <= '9';
}

/* "e-05" behind the digits. */
static bool parse_exponent(struct bytes text, size_t at, int32_t *exponent)
{
    int32_t value = 0;
    bool minus = at < text.size && text.data[at] == '-';
    at += at < text.size && (minus || text.data[at] == '+');
    if (at == text.size || text.size - at > 3) {
        return false;
    }
    for (; at < text.size; at++) {
        if (!is_digit(text.data[at])) {
            return false;
        }
        value = value * 10 + (text.data[at] - '0');
    }
    *exponent += minus ? -value : value;
    return true;
}

bool decimal_parse(struct bytes text, struct decimal *ret)
{
    struct decimal d = {0};
    size_t at = 0;
    size_t digits = 0;
    bool point = false;
    if (at < text.size && (text.data[at] == '-' || text.data[at] == '+')) {
        d.negative = text.data[at++] == '-';
    }
    for (; at < text.size && (is_digit(text.data[at]) || (text.data[at] == '.' && !point)); at++) {
        if (text.data[at] == '.') {
            point = true;
            continue;
        }
        digits++;
        uint64_t more = d.digits * 10 + (uint64_t)(text.data[at] - '0');
        if (more < DIGITS_END) {
            d.digits = more;
            d.exponent -= point;
        } else if (point && text.data[at] == '0') {
            continue; /* counts for nothing */
        } else {
            return false;
        }
    }
    if (digits == 0) {
        return false;
    }
    if (at < text.size && (text.data[at] == 'e' || text.data[at] == 'E') &&
        !parse_exponent(text, ++at, &d.exponent)) {
        return false;
    }
    bool whole = at == text.size || text.data[at - 1] == 'e' || text.data[at - 1] == 'E';
    if (whole) {
        *ret = d;
    }
    return whole;
}

struct decimal decimal_of_sheet(struct decimal d)
{
    uint64_t half = 0;
    while (d.digits >= SHEET_DIGITS_END) {
        half = d.digits % 10;
        d.digits /= 10;
        d.exponent++;
    }
    d.digits += half >= 5;
    return d;
}

bool decimal_to_mwh(struct decimal d, int64_t mwh, int64_t *ret, bool *ret_rounded)
{
    int128 product = (int128)d.digits * mwh;
    require(mwh >= 0);
    require(d.digits < DIGITS_END);
    for (int32_t i = 0; i < d.exponent; i++) {
        if (product == 0 || product >= MWH_END) {
            break;
        }
        product *= 10;
    }
    bool rest = false;
    int digit = 0;
    for (int32_t i = d.exponent; i < 0 && (product != 0 || digit != 0); i++) {
        rest = rest || digit != 0;
        digit = (int)(product % 10);
        product /= 10;
    }
    if (product >= MWH_END) {
        return false;
    }
    *ret = (int64_t)product + (digit >= 5);
    *ret_rounded = *ret_rounded || rest || digit != 0;
    return true;
}

const struct unit *unit_read(struct bytes text)
{
    static const struct unit UNITS[] = {
        {"Wh", 1000, false}, {"kWh", 1000000, false}, {"MWh", 1000000000, false},
        {"W", 1000, true},   {"kW", 1000000, true},   {"MW", 1000000000, true},
    };
    for (size_t i = 0; i < sizeof UNITS / sizeof *UNITS; i++) {
        if (text.size == strlen(UNITS[i].name) &&
            strncasecmp(UNITS[i].name, (const char *)text.data, text.size) == 0) {
            return &UNITS[i];
        }
    }
    return NULL;
}
