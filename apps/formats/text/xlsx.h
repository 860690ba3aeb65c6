/* Tables as a workbook (ECMA-376): numbers are numbers, days are dates, and a text is never a
 * formula. The same tables give the same bytes. */
#ifndef APPS_FORMATS_TEXT_XLSX_H
#define APPS_FORMATS_TEXT_XLSX_H

#include "apps/formats/text/spreadsheet.h"
#include "base/buf.h"
#include "base/err.h"

/* Appends the workbook to `out`. Fails with LIMIT if it does not fit, and with IO if libzip
 * fails. */
err xlsx_put(const struct locale *locale, const struct sheet *sheets, size_t count, struct buf *out,
             struct errtext *reterr) ERR_MUST_USE;

#endif
