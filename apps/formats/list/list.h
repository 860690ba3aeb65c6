/* A table with a header and one record per row, held in memory. */
#ifndef APPS_FORMATS_LIST_LIST_H
#define APPS_FORMATS_LIST_LIST_H

#include "apps/formats/table/row_lookup.h"
#include "base/arena.h"

enum {
    LIST_BYTES_MAX = 1 << 30, /* in memory: a million people with addresses and accounts */
    LIST_TITLE_ROWS_MAX = 100,
};

struct list {
    const char *path;
    struct findings *findings;
    struct bytes sheet; /* its name; empty for CSV */
    struct row *titles; /* the rows above the header */
    size_t title_count;
    struct row header;
    struct row units; /* see list_take_unit_row */
    struct row *rows; /* owned */
    size_t count;
    bool workbook, date1904;
    struct arena arena;
    size_t bytes;
};

/* Reads CSV, or a workbook's first sheet. False after an error. Free the list either way. */
bool list_read(const char *path, struct findings *f, struct list *ret);

/* The same for a file that may be this contract's stored people list. */
bool list_read_people(const char *path, const char *contract, struct findings *f, struct list *ret);

/* How many columns a row would name if it were the header; 0 if it cannot be. */
typedef size_t list_score(void *ctx, const struct row *row);

/* Takes the first row with the best score as the header. Drops titles above it, repeated headers
 * and a final total, each with a notice. False if no row can be the header. */
bool list_find_header(struct list *l, list_score *score, void *ctx);

/* Reports the cells of a column that a C string would cut short. Accepts NO_COLUMN. */
void list_check_nul(const struct list *l, uint32_t column);

/* Whether the last row, and no other, has fewer cells than the header, as in a file that is cut. */
bool list_ends_short(const struct list *l);

/* Reports such a row, unless a line break ends it. */
void list_check_not_cut_off(const struct list *l);

/* Empty for NO_COLUMN. */
struct bytes list_text(const struct row *row, uint32_t column);

/* Whether a text, folded, is one of "a|b|c". */
bool list_text_is(struct bytes text, const char *words);

/* Whether a text, folded, has one of "a|b c" as whole words. */
bool list_text_has(struct bytes text, const char *words);

/* Whether a cell of the column is neither empty nor a placeholder such as "-". */
bool list_has_values(const struct list *l, uint32_t column);

/* The place of a row, for findings. */
#define LIST_AT(l, row) (&(struct place){.file = (l)->path, .line = (row)->line})

/* Accepts an all-zero struct. */
void list_done(struct list *l);

#endif
