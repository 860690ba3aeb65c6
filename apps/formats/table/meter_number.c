#include "apps/formats/table/meter_number.h"

#include <strings.h>

#include "apps/formats/table/decimal.h"

enum {
    DIGITS_MIN = 6, /* "12.0" may be the name of a flat */
    PRM_DIGITS = 14,
    GS1_DIGITS = 18,
    SPREADSHEET_DIGITS = 15,
    NOTATION_BYTES_MAX = 80,
};

static size_t leading_digits(struct bytes text)
{
    size_t count = 0;
    while (count < text.size && text.data[count] >= '0' && text.data[count] <= '9') {
        count++;
    }
    return count;
}

struct bytes meter_number_trim(struct bytes text)
{
    const size_t digits = leading_digits(text);
    if (digits < DIGITS_MIN || digits + 1 >= text.size ||
        (text.data[digits] != '.' && text.data[digits] != ',')) {
        return text;
    }
    for (size_t i = digits + 1; i < text.size; i++) {
        if (text.data[i] != '0') {
            return text;
        }
    }
    return bytes_of(text.data, digits);
}

struct bytes meter_number_key(struct bytes text)
{
    const struct bytes number = meter_number_trim(text);
    const bool is_prm = number.size == PRM_DIGITS && leading_digits(number) == PRM_DIGITS;
    return is_prm && number.data[0] == '0' ? bytes_of(number.data + 1, number.size - 1) : number;
}

bool meter_number_lacks_zero(const char *number)
{
    const struct bytes text = bytes_text(number);
    return text.size == PRM_DIGITS - 1 && leading_digits(text) == text.size;
}

bool meter_number_misses_prm(struct bytes text)
{
    const struct bytes number = meter_number_trim(text);
    return leading_digits(number) == number.size && number.size != PRM_DIGITS &&
           number.size != PRM_DIGITS - 1;
}

bool meter_number_equal(const char *a, const char *b)
{
    const struct bytes x = meter_number_key(bytes_text(a));
    const struct bytes y = meter_number_key(bytes_text(b));
    return x.size == y.size && strncasecmp((const char *)x.data, (const char *)y.data, x.size) == 0;
}

/* By the rule of GS1, which issues the 18-digit EANs. An id with letters has no such digit. */
static bool has_valid_check_digit(struct bytes id)
{
    unsigned sum = 0;
    for (size_t i = 0; i < id.size; i++) {
        if (id.data[i] < '0' || id.data[i] > '9') {
            return true;
        }
        sum += (unsigned)(id.data[i] - '0') * ((id.size - i) % 2 == 0 ? 3 : 1);
    }
    return sum % 10 == 0;
}

/* "9,9E+12" or "9.9e12", but not the id "99E12". */
static bool is_scientific_notation(struct bytes id)
{
    struct decimal d;
    char text[NOTATION_BYTES_MAX] = "";
    if (id.size >= sizeof text) {
        return false;
    }
    for (size_t i = 0; i < id.size; i++) {
        text[i] = id.data[i] == ',' ? '.' : (char)id.data[i];
    }
    return strpbrk(text, "Ee") != NULL && strpbrk(text, "+.") != NULL &&
           decimal_parse(bytes_of(text, id.size), &d);
}

static bool ends_in_zeros(struct bytes id)
{
    return id.size == GS1_DIGITS &&
           memcmp(id.data + SPREADSHEET_DIGITS, "000", GS1_DIGITS - SPREADSHEET_DIGITS) == 0;
}

bool meter_number_lost_digits(struct bytes id)
{
    return is_scientific_notation(id) || (ends_in_zeros(id) && !has_valid_check_digit(id));
}
