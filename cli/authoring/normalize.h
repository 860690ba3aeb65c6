/* Normalizes characters that an editor substituted in a contract file, and reports them. */
#ifndef CLI_AUTHORING_NORMALIZE_H
#define CLI_AUTHORING_NORMALIZE_H

#include <jansson.h>

#include "base/buf.h"
#include "input/findings.h"

/* Appends the file as UTF-8 with confusable characters replaced (rules/tools/normalize.h), and
 * returns a new array of the changes: {"what":"a tab","in":"code","with":" ","lines":[3,4]}.
 * A file that is not plain text is appended as it is, with a fault if its encoding is unknown. */
json_t *mending_run(struct bytes file, const char *path, struct findings *f, struct buf *out);

/* One line for each on standard error; `verb` is "mended" or "to mend". */
void mending_print(const json_t *changes, const char *path, const char *verb);

#endif
