/* One table as a spreadsheet of the language opens it: UTF-8 with a byte order mark; in English
 * commas and decimal points, else semicolons and decimal commas; dates as 2026-07-01. */
#ifndef APPS_FORMATS_TEXT_CSV_H
#define APPS_FORMATS_TEXT_CSV_H

#include "apps/formats/text/spreadsheet.h"
#include "base/buf.h"

/* Text cells are written as input/csv_cell.h describes. */
void csv_put(const struct locale *locale, const struct sheet *s, struct buf *out);

#endif
