/* Who has held a party's roles in a contract, and when. */
#ifndef APPS_COMMON_DIRECTORY_OFFICE_TERM_H
#define APPS_COMMON_DIRECTORY_OFFICE_TERM_H

#include "clients/core/contract_fetch.h"

/* The last day on which `holder` got one of the party's present roles back, after `other` had it
 * between two of the holder's terms; NO_DAY if that never happened. The holder may be the party
 * itself. From the loaded versions, so call law_predecessors first. */
int32_t office_term_resumed(const struct law *law, const char *party, const char *holder,
                            const char *other);

#endif
