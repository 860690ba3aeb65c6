/* The reasons of the corrections and splits that wait. They are arguments of the first officer's
 * request, because no erasure would reach them in a row. */
#ifndef APPS_CARE_CORRECTIONS_GROUNDS_H
#define APPS_CARE_CORRECTIONS_GROUNDS_H

#include "apps/care/corrections/casebook.h"

/* Sets `reason` of each selected claim's draft and split. It stays NULL if the request was erased
 * or pruned. Fails with DENIED, TIMEOUT or INVALID. */
err grounds_read(struct casebook *book) ERR_MUST_USE;

#endif
