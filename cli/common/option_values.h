/* Option values for code that does not read the command line itself. */
#ifndef CLI_COMMON_OPTION_VALUES_H
#define CLI_COMMON_OPTION_VALUES_H

#include "cli/common/command.h"

/* The values of a repeated option, followed by NULL. It does not own them. */
struct option_values {
    const char *items[OPTION_VALUES_MAX + 1];
    size_t count;
};

struct option_values given_all(const struct given *g, const char *name);

/* For an option that narrows a selection: whether it is absent or has this value. */
bool option_selects(const struct option_values *values, const char *value);

/* Like given_number, for the text of the option `name`, which may be NULL. */
bool option_number(const char *text, const char *name, uint64_t least, uint64_t most,
                   uint64_t *number);

#endif
