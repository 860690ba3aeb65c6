#include "apps/formats/table/meter_number.h"

#include <strings.h>

enum {
    DIGITS_MIN = 6, /* "12.0" may be the name of a flat */
    PRM_DIGITS = 14,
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

bool meter_number_equal(const char *a, const char *b)
{
    const struct bytes x = meter_number_key(bytes_text(a));
    const struct bytes y = meter_number_key(bytes_text(b));
    return x.size == y.size && strncasecmp((const char *)x.data, (const char *)y.data, x.size) == 0;
}
