/* The number formats of a workbook, which may show a unit that the cell does not store:
 * xl/styles.xml, ECMA-376 part 1, 18.8.30 and 18.8.31. */
#ifndef APPS_FORMATS_TABLE_STYLES_H
#define APPS_FORMATS_TABLE_STYLES_H

#include "apps/formats/table/archive.h"
#include "apps/formats/table/table.h"

enum { STYLES_MAX = 1 << 16 }; /* spreadsheet programs allow no more */

struct styles {
    struct number_format *formats; /* owned; by format ID */
    uint16_t *format_ids;          /* owned; by cell style */
    size_t count;                  /* of cell styles */
    bool in_formats, in_cell_styles;
};

/* Errors as archive_read. Free the styles either way. */
err styles_read(struct styles *s, struct archive *a, const char *part,
                struct errtext *reterr) ERR_MUST_USE;

/* The format for a cell's attribute `s`, which may be NULL. NULL if it shows only the number. */
const struct number_format *styles_format(const struct styles *s, const char *style);

/* Accepts an all-zero struct. */
void styles_done(struct styles *s);

#endif
