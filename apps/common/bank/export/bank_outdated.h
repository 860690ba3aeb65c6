/* The parties whose balance is known to lack a correction, and who therefore get no bank order.
 * Only a contract's application can tell. */
#ifndef APPS_COMMON_BANK_EXPORT_BANK_OUTDATED_H
#define APPS_COMMON_BANK_EXPORT_BANK_OUTDATED_H

#include <jansson.h>

struct bank_outdated {
    json_t *parties; /* a set */
    bool everybody;  /* it is not known whom the correction concerns */
    json_t *periods; /* an array of those that must be closed again */
};

#endif
