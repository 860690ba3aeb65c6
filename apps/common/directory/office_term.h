/* Since when a party has had her roles in a contract. */
#ifndef APPS_COMMON_DIRECTORY_OFFICE_TERM_H
#define APPS_COMMON_DIRECTORY_OFFICE_TERM_H

#include "clients/core/contract_fetch.h"

struct office_term {
    int32_t since;     /* the first day of her present term */
    bool has_returned; /* she also held these roles before somebody else did */
};

/* From the loaded versions, so call law_predecessors first. */
struct office_term office_term_find(const struct law *law, const char *party);

#endif
