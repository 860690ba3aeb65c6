/* Warns of a recent disaster recovery, which may have lost records that people have acted on. */
#ifndef CLI_COMMON_RECENT_RECOVERY_H
#define CLI_COMMON_RECENT_RECOVERY_H

#include <jansson.h>

#include "cli/common/session.h"

/* Prints a warning that ends in `advice` and returns a new {epoch, resumed_from}; the day is absent
 * if the node cannot prove it yet. Returns NULL if there was no recent recovery, or no node
 * responds. */
json_t *recent_recovery_warn(struct session *s, const char *advice);

#endif
