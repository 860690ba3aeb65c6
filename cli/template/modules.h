/* The modules of contracts/modules/, compiled in like the templates. */
#ifndef CLI_TEMPLATE_MODULES_H
#define CLI_TEMPLATE_MODULES_H

#include "base/bytes.h"

struct delivered_module {
    const char *name; /* NULL ends the list */
    struct bytes text;
};

extern const struct delivered_module MODULES[];

/* The presentation files of contracts/ as one JSON array, with only
 * `match`, `labels` and `phrases`. */
extern const struct bytes TRANSLATIONS;

#endif
