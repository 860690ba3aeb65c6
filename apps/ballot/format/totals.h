/* The votes on paper for each option, from a spreadsheet. */
#ifndef APPS_BALLOT_FORMAT_TOTALS_H
#define APPS_BALLOT_FORMAT_TOTALS_H

#include "apps/ballot/format/options.h"

/* A new array of votes in the order of `options`, which are rows of the contract's table `option`.
 * The sheet names each option once, in any order. The array is incomplete if there are faults. */
json_t *ballot_totals_read(const struct ballot_sheet *sheet, const json_t *options,
                           struct findings *f);

#endif
