/* Reads a letterhead from its folder (docs/reference/documents.md). */
#ifndef APPS_COMMON_LETTERS_STORED_LETTERHEAD_H
#define APPS_COMMON_LETTERS_STORED_LETTERHEAD_H

#include "apps/formats/document/letterhead.h"
#include "cli/common/command.h"

/* An issuer's own folder lies beside her list: OWNER.letterhead beside OWNER.csv. */
#define LETTERHEAD_SUFFIX ".letterhead"

/* That of the folder `own` if it exists, else the institution's in the command's directory, else
 * the plain one. `own` may be NULL. *ret is usable also after a failure: it lacks what was wrong.
 * Its texts are in the arena. INVALID, LIMIT, IO. */
err letterhead_read(const struct given *g, const char *own, struct arena *a, struct letterhead *ret,
                    struct errtext *reterr) ERR_MUST_USE;

/* The same for a command that writes documents, which no letterhead may stop. It warns instead,
 * unless it is `quiet`. */
const struct letterhead *letterhead_load(const struct given *g, const char *own, bool quiet,
                                         struct arena *a);

#endif
