/* Combines people lists, and writes the result. */
#ifndef APPS_COMMON_PEOPLE_PEOPLE_MERGE_H
#define APPS_COMMON_PEOPLE_PEOPLE_MERGE_H

#include "apps/common/people/people.h"

/* Everybody of `before`, updated from `update`, and then its other people. A blank cell keeps the
 * earlier value, except that another address or account is replaced as a whole. The readers in
 * `visible to` add up. The caller frees *ret. */
void people_merge(const struct people *before, const struct people *update, struct people *ret);

/* A cell `visible to` with these further readers, as far as they fit. It may be in the arena. */
const char *people_add_readers(struct arena *a, const char *cell, const char *readers);

/* Between the names in such a cell. */
#define PEOPLE_READER_SEPARATORS " ,;\t\r\n"

/* Fills an empty buffer with CSV that people_read reads the same, and sets each person's line
 * number in it. */
void people_write(struct people *people, struct buf *out);

#endif
