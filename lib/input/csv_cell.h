/* Writes text as a CSV cell that stays text. If a spreadsheet would take it for a formula, it gets
 * an apostrophe in front, which our own readers remove again. */
#ifndef INPUT_CSV_CELL_H
#define INPUT_CSV_CELL_H

#include "base/arena.h"
#include "base/buf.h"

/* Appends the text without control characters, and in quotes if it needs them. */
void csv_put_text(struct arena *a, const char *given, struct buf *out);

/* Appends every byte of the text, always in quotes. */
void csv_put_quoted(struct bytes text, struct buf *out);

/* Removes the apostrophe that these functions add, and no other. */
struct bytes csv_original_text(struct bytes cell);

#endif
