/* Finds the issued documents whose payments have changed since (docs/reference/archive.md). */
#ifndef APPS_COMMON_LETTERS_OVERTAKEN_H
#define APPS_COMMON_LETTERS_OVERTAKEN_H

#include "apps/common/archive/archive.h"

/* Adds to a report of sent_list_waiting "to_correct": the cases whose latest document announces a
 * payment that will not go that way. With `checks_letters`, each of its letters that states other
 * payments than today's gets "outdated", or "change" if it is an invoice.
 * Without a usable people list it finds nothing.
 * CORRUPT, TIMEOUT, IO; the reason is in the session's `why`. */
err overtaken_add(struct archive *a, const char *directory, bool checks_letters,
                  json_t *report) ERR_MUST_USE;

#endif
