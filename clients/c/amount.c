#include "clients/c/amount.h"

#include "clients/c/errors.h"
#include "rules/model/num.h"
#include "rules/model/unit_name.h"

bool amount_read(struct bytes text, struct concordat_amount *ret)
{
    struct concordat_amount a = {0};
    int128 count = 0;
    unsigned decimals = 0;
    if (text.size == 0 || text.size >= sizeof a.text) {
        return false;
    }
    memcpy(a.text, text.data, text.size);
    const size_t size = strcspn(a.text, " ");
    const char *unit = a.text + size + (a.text[size] == ' ');
    if (!unit_name_is_valid(unit) || strlen(unit) >= sizeof a.unit ||
        num_decimal_parse(bytes_of(a.text, size), &count, &decimals) != NUM_OK ||
        num_narrow(count, &a.count) != NUM_OK) {
        return false;
    }
    a.decimals = decimals;
    memcpy(a.unit, unit, strlen(unit));
    *ret = a;
    return true;
}

bool concordat_amount_parse(const char *text, struct concordat_amount *amount,
                            struct concordat_error **error)
{
    return error_unless_text(error, text, "text") && error_unless_given(error, amount, "amount") &&
           (amount_read(bytes_text(text), amount) ||
            ERROR_SET(error, CONCORDAT_BAD_ARGUMENT,
                      "write a number whose digits fit 64 bits, one space and its unit: 12.50 EUR",
                      "'%s' is no amount", text));
}
