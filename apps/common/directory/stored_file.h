/* Reads a list by a path that a user or the gateway gives. If it is a stored file, the later edits
 * (list_edits.h) lie beside it and are applied. */
#ifndef APPS_COMMON_DIRECTORY_STORED_FILE_H
#define APPS_COMMON_DIRECTORY_STORED_FILE_H

#include "apps/common/directory/edited_table.h"
#include "apps/common/directory/list_index.h"

#define FILE_SUFFIX ".csv"
#define INDEX_SUFFIX ".db"
/* It sorts first, so that a backup reads it before the index, as index_open_edited does. */
#define CHANGES_SUFFIX ".changes"

/* As people_read. */
void stored_file_read_people(const char *path, const char *contract, struct people *ret,
                             struct findings *f);

/* As edited_table_read. NULL, with nothing read, unless the file has edits. */
struct people_table *stored_file_read_table(const char *path, const char *contract,
                                            struct findings *f);

/* index_edits, with an error if they cannot be read: without them, the file must not be used. */
json_t *stored_file_edits(struct list_index *index, struct findings *f);

#endif
