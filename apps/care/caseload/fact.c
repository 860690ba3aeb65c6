#include "apps/care/caseload/fact.h"

#include <stdlib.h>

#include "input/figures.h"
#include "rules/model/civil.h"

bool case_cents_parse(const char *amount, int64_t *ret)
{
    int128 count = 0;
    unsigned written = 0;
    if (num_decimal_parse(bytes_of(amount, strcspn(amount, " ")), &count, &written) != NUM_OK ||
        written > EUR_DECIMALS || num_abs(count) >= FIGURE_MAX) {
        return false;
    }
    count *= num_power10(EUR_DECIMALS - written);
    *ret = (int64_t)count;
    return num_abs(count) < FIGURE_MAX;
}

const char *case_cents_text(struct arena *a, int64_t cents, const char *unit)
{
    return arena_printf(a, "%s%lld.%02lld %s", cents < 0 ? "-" : "", llabs(cents) / 100,
                        llabs(cents) % 100, unit);
}

const char *case_day_text(struct arena *a, int64_t day)
{
    char text[CIVIL_DATE_TEXT_MAX];
    require(civil_day_valid(day));
    return arena_text(a, bytes_of(text, civil_day_print((int32_t)day, text)));
}
