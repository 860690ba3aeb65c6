/* Protects a stored list from a file that is merged again and again, and may be older than it. */
#ifndef APPS_COMMON_DIRECTORY_FORMER_VALUES_H
#define APPS_COMMON_DIRECTORY_FORMER_VALUES_H

#include "apps/common/directory/list_index.h"

/* Empties each value of the file that its person once had and has no longer, so that a merge keeps
 * the stored one. An address or account counts as one value. */
void former_values_drop(struct list_index *index, const struct people *stored, struct people *file);

#endif
