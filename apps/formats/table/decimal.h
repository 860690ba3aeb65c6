/* Exact decimal numbers, from text to whole mWh. No binary fraction ever stands between. */
#ifndef APPS_FORMATS_TABLE_DECIMAL_H
#define APPS_FORMATS_TABLE_DECIMAL_H

#include <stdint.h>

#include "base/bytes.h"

/* digits * 10^exponent; digits below 10^18. */
struct decimal {
    bool negative;
    uint64_t digits;
    int32_t exponent;
};

/* Parses a number in plain notation: "-12.50", "1.5E-02"; no blanks, no groups. Returns false if
 * the text is not a number, or has more than 18 significant digits. */
bool decimal_parse(struct bytes text, struct decimal *ret);

/* Keeps 15 digits that count, half up: what a spreadsheet means by 0.20000000000000001. */
struct decimal decimal_of_sheet(struct decimal d);

/* d * mwh in whole mWh, half up; the sign is ignored. False: beyond 10^18 mWh. *ret_rounded is set
 * when something was rounded, else left. */
bool decimal_to_mwh(struct decimal d, int64_t mwh, int64_t *ret, bool *ret_rounded);

/* How many mWh one of a unit is: "kWh" 1000000. For power: the mWh of an hour. */
struct unit {
    const char *name;
    int64_t mwh;
    bool power;
};

/* Parses Wh, kWh, MWh, W, kW or MW, ignoring case. Returns NULL for any other text. */
const struct unit *unit_read(struct bytes text);

#endif
