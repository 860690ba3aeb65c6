/* Dates and times of day as people, spreadsheets and grid operators write them. */
#ifndef APPS_FORMATS_TABLE_MOMENT_H
#define APPS_FORMATS_TABLE_MOMENT_H

#include "apps/formats/table/notation.h"
#include "apps/formats/table/table.h"

/* What one cell says. */
struct moment {
    int64_t s;       /* since 1970: UTC if absolute, else as a clock on the wall shows it; a time
                        without a date: since midnight */
    bool date, time; /* which of both is there */
    bool absolute;   /* with an offset, or counted in UTC */
    bool whole;   /* a spreadsheet's day number without a fraction: midnight, or no time at all */
    bool span;    /* "10:00-10:15": s is its start */
    bool day_end; /* 24:00 */
};

/* Reads a cell; what follows a slash in doubt is read by `dates` (ASK: day first). Returns false if
 * it is neither a date nor a time. */
bool moment_parse(const struct cell *cell, enum meter_dates dates, bool date1904,
                  struct moment *ret);

/* Which order a date with slashes shows by itself: a part above 12. ASK: it does not, or there is
 * no such date. */
enum meter_dates moment_order(struct bytes text);

/* Whether a text has a date whose order may be in doubt: 04/11/2025. */
bool moment_doubtful(struct bytes text);

/* A date and a time of day from two cells. */
struct moment moment_join(struct moment date, struct moment time);

#endif
