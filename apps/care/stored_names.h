/* People's names from the stored lists of the care contract (docs/reference/directory.md). */
#ifndef APPS_CARE_STORED_NAMES_H
#define APPS_CARE_STORED_NAMES_H

#include <jansson.h>

#include "apps/common/directory/folder.h"
#include "clients/core/contract_fetch.h"

/* A new object with names by party. It has those that the lists disclose to the reader, and the
 * keys of `parties`, each of whom must be in a budget, agreement or claim that she has read. A
 * directory that cannot be read is only a warning. The command needs DIRECTORY_OPTION. */
json_t *stored_names_find(struct law *care, const char *reader, json_t *parties);

#endif
