/* One table as a spreadsheet of the language opens it: UTF-8 with a byte order mark; in English
 * commas and decimal points, else semicolons and decimal commas; dates as 2026-07-01. */
#ifndef APPS_FORMATS_TEXT_CSV_H
#define APPS_FORMATS_TEXT_CSV_H

#include "apps/formats/text/spreadsheet.h"
#include "base/buf.h"

/* A text that a spreadsheet would take for a formula gets an apostrophe before it. */
void csv_put(const struct locale *locale, const struct sheet *s, struct buf *out);

/* One such cell, without control characters, and in quotes if it needs them. */
void csv_put_text(struct arena *a, const char *given, struct buf *out);

/* One such cell with every byte of the text, always in quotes. */
void csv_put_quoted(struct bytes text, struct buf *out);

/* Removes the apostrophe that these functions add, and no other. */
struct bytes csv_original_text(struct bytes cell);

#endif
