/* Compares a stored list with the ledger, and repairs what needs no decision: it repeats recorded
 * erasures, and indexes an unregistered file that was replaced. */
#ifndef APPS_COMMON_DIRECTORY_LIST_VERIFY_H
#define APPS_COMMON_DIRECTORY_LIST_VERIFY_H

#include "apps/common/directory/list_in_force.h"

/* `list` is not open yet. *ret is new, also on failure: {owner, registered, people,
 * erased: [party], unsigned: [party], problems: [{party, problem, text}]}.
 * Fails only if the ledger cannot be read. */
err list_verify(struct list_in_force *list, json_t **ret) ERR_MUST_USE;

#endif
