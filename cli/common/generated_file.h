/* Compares a file that `contract expand` wrote with what its first comment says about it. Other
 * texts, and a source's own expansion, cause no warning. */
#ifndef CLI_COMMON_GENERATED_FILE_H
#define CLI_COMMON_GENERATED_FILE_H

#include "cli/common/source.h"
#include "rules/modules/notice.h"

/* Warns if the file was edited, or if its source in src/ or a module has changed since. */
void generated_warn(struct source_file file, enum source_kind kind);

/* For messages: the path of the file's source if src/ has it, or else the name in its notice. */
const char *generated_source_name(const char *path, const struct notice *notice, struct arena *a);

#endif
