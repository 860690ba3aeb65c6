/* Naming accounts and rows (concordat/v1/query.proto). */
#ifndef CLIENTS_C_PLACE_H
#define CLIENTS_C_PLACE_H

#include "base/arena.h"
#include "clients/c/concordat.h"

enum { PLACE_ARENA = 4 << 20 }; /* does for all texts of one query */

/* Writes name[keys, more], in the arena; either list may be NULL. Keys that need it make it a JSON
 * array, which an older node refuses and never misreads. */
bool place_of(const char *name, const char *const *const lists[2], struct arena *a,
              struct bytes *ret, struct concordat_error **error);

#endif
