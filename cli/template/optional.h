/* Optional lines of a template begin with `//+ `. They read one more contract, and are part of the
 * result only if the settings name it. The language itself has no optional imports. */
#ifndef CLI_TEMPLATE_OPTIONAL_H
#define CLI_TEMPLATE_OPTIONAL_H

#include "base/arena.h"

/* The text with those lines as code. It has as many lines as before. */
struct bytes optional_lines_enabled(struct bytes text, struct arena *a);

struct bytes optional_lines_removed(struct bytes text, struct arena *a);

#endif
