/* Compares a file that `contract expand` wrote with what its first comment says about it. Other
 * texts, and a source's own expansion, cause no warning. */
#ifndef CLI_COMMON_GENERATED_FILE_H
#define CLI_COMMON_GENERATED_FILE_H

#include "cli/common/source.h"

/* Warns if src/ has a source of this file that has changed since. */
void generated_warn_of_source(struct source_file file, enum source_kind kind);

/* Also warns of modules that have changed, and of edits to the file itself. */
void generated_warn_of_all(struct source_file file, enum source_kind kind);

#endif
