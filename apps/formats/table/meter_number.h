/* Meter numbers as spreadsheets give them back. A number that passed through a numeric cell may
 * gain decimals (09900000000001.0) or lose its leading zero, and is still the same meter. */
#ifndef APPS_FORMATS_TABLE_METER_NUMBER_H
#define APPS_FORMATS_TABLE_METER_NUMBER_H

#include "base/bytes.h"

/* The number without ".0", ",0" or ".00". Any other text is returned as it is. */
struct bytes meter_number_trim(struct bytes text);

/* The part that tells meters apart: trimmed, and without the leading zero of a French PRM. */
struct bytes meter_number_key(struct bytes text);

/* Whether it has the 13 digits that are left of a French PRM without its leading zero. */
bool meter_number_lacks_zero(const char *number);

/* Whether it has only digits, but too few or too many for a French PRM. */
bool meter_number_misses_prm(struct bytes text);

/* Whether two texts name the same meter. Letter case does not count. */
bool meter_number_equal(const char *a, const char *b);

/* Spreadsheets keep 15 digits of a number. A longer id comes back in scientific notation or
 * padded with zeros, so two meters could share it. A real id may end in zeros too; its check
 * digit tells the two apart. */
bool meter_number_lost_digits(struct bytes id);

#endif
