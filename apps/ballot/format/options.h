/* The projects or candidates of an election, from a spreadsheet. */
#ifndef APPS_BALLOT_FORMAT_OPTIONS_H
#define APPS_BALLOT_FORMAT_OPTIONS_H

#include <jansson.h>

#include "formats/table/findings.h"

struct ballot_sheet {
    const char *path;
    const char *budget;  /* as typed, such as "50000 EUR"; NULL: each option takes one seat */
    const char *decimal; /* "point", "comma" or NULL */
};

/* A new object with the arguments `options`, `currency` and, if given, `budget` of the contract's
 * event `create`. It is incomplete if there are faults. */
json_t *ballot_options_read(const struct ballot_sheet *sheet, struct findings *f);

#endif
