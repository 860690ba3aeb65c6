/* Finds the files that belong to a contract. They have its name and another extension:
 *
 *     NAME.rules  NAME.access  NAME.conditions  NAME.tests/
 *     src/NAME.rules    the source of NAME.rules; it shares the files that it lacks itself */
#ifndef CLI_COMMON_CONTRACT_PATHS_H
#define CLI_COMMON_CONTRACT_PATHS_H

#include "base/arena.h"

/* An extension includes its dot. */
bool path_has_extension(const char *path, const char *extension);

/* The path of `name` in the folder of `path`, and in the folder above that. */
const char *path_beside(const char *path, const char *name, struct arena *a);
const char *path_above(const char *path, const char *name, struct arena *a);

/* The contract's file with this extension, or NULL if there is none. */
const char *contract_companion(const char *contract_path, const char *extension, struct arena *a);

/* The contract that such a file belongs to: the source, if there is one. It may not exist. */
const char *companion_contract(const char *path, struct arena *a);

/* For src/NAME.rules the path of NAME.rules, which may not exist; otherwise NULL. */
const char *contract_expansion_path(const char *source_path, struct arena *a);

/* For NAME.rules the path of src/NAME.rules, or NULL if there is none. */
const char *contract_source_path(const char *contract_path, struct arena *a);

#endif
