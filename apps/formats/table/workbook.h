/* Workbooks (.xlsx): a ZIP archive of XML documents, each sheet a table. ECMA-376, parts
 * xl/workbook.xml, its relations, xl/sharedStrings.xml and the sheets. */
#ifndef APPS_FORMATS_TABLE_WORKBOOK_H
#define APPS_FORMATS_TABLE_WORKBOOK_H

#include "apps/formats/table/table.h"

struct workbook;

/* Whether the source is an archive, or what is taken for a workbook (.xls, encrypted, PDF). */
bool workbook_known(struct source *s);

/* Opens it; NULL after a fault (damaged, encrypted, .xls, .ods: with a word on how to save as .xlsx
 * or CSV). The source outlives it. */
struct workbook *workbook_open(struct source *s, struct findings *f);

/* Accepts NULL. */
void workbook_free(struct workbook *w);

size_t workbook_sheets(const struct workbook *w);

/* A sheet as a table for table_each; its texts live as long as the workbook. */
struct table workbook_sheet(struct workbook *w, size_t index);

/* What table_each does for a sheet. */
void workbook_each(const struct table *t, struct findings *f, table_on_row *on_row, void *ctx);

#endif
