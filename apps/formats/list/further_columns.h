/* The columns of a list that its reader does not know. Any of them may say that a row does not
 * count, in words that no program can know. So the user excludes each by name, or calls it a status
 * column and says of each of its values whether such rows count. */
#ifndef APPS_FORMATS_LIST_FURTHER_COLUMNS_H
#define APPS_FORMATS_LIST_FURTHER_COLUMNS_H

#include "apps/formats/list/further_answers.h"
#include "apps/formats/list/list.h"

/* The header with an empty heading for each ignored column, in the list's arena. */
struct row further_columns_hide(struct list *l, const struct further_answers *answers);

/* Refuses each column with values that is neither read nor answered for, and each status without an
 * answer. Removes the rows that do not count. `read` may include NO_COLUMN. False after a fault. */
bool further_columns_apply(struct list *l, const struct further_answers *answers,
                           const uint32_t *read, size_t read_count);

#endif
