/* One person's rows of a stored file, with the columns that the index does not have. */
#ifndef APPS_COMMON_DIRECTORY_FILE_ROWS_H
#define APPS_COMMON_DIRECTORY_FILE_ROWS_H

#include <jansson.h>

#include "apps/common/people/people.h"

/* Returns a new array with an object for each row of the party: its filled cells by their headings.
 * Returns NULL if the file has errors. It reads the whole file, and ignores later edits, which may
 * hide what is still stored. `header` names the parties that roles in the list stand for. */
json_t *file_rows_of(const char *path, const char *contract, const struct rules_program *header,
                     const char *party);

#endif
