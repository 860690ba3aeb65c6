/* Numbers as people and spreadsheets write them. Which sign is the decimal one holds for a whole
 * file, so all of its numbers are seen before the first is read. */
#ifndef APPS_FORMATS_TABLE_NUMBER_H
#define APPS_FORMATS_TABLE_NUMBER_H

#include "apps/formats/table/decimal.h"
#include "apps/formats/table/notation.h"

/* What a file's numbers show; index 0 is the point, 1 the comma. */
struct signs {
    uint64_t decimal[2]; /* how often the sign can only be the decimal one: 0.5 */
    uint64_t groups[2];  /* how often it can only group thousands: 1.250.000 */
    uint64_t unclear[2]; /* 1.250 */
    uint64_t large;      /* whole numbers from 100 on */
};

void number_count_separators(struct signs *signs, struct bytes text);

enum number_sign { NUMBER_POINT, NUMBER_COMMA, NUMBER_UNCLEAR, NUMBER_BOTH };

/* The decimal sign; UNCLEAR only for plain tables, where 1.250 beside 980 may be 1250. BOTH: the
 * file contradicts itself. */
enum number_sign number_infer_separator(const struct signs *signs, bool plain);

/* Reads a number by its decimal sign; groups of thousands must have three digits. */
bool number_parse(struct bytes text, char decimal, struct decimal *ret);

/* What stands where there is no reading: nothing, "-", "NA", "n/a", "null". */
bool number_blank(struct bytes text);

#endif
