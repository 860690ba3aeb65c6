/* The argument of the governance action `erase_list`. */
#ifndef LEDGER_GOVERNANCE_GOVERN_ERASE_LIST_H
#define LEDGER_GOVERNANCE_GOVERN_ERASE_LIST_H

#include "ledger/state/erasures.h"

struct erase_list {
    uint64_t positions[ERASURES_A_LIST_MAX]; /* ascending, each once */
    size_t count;
};

/* Parses ascending positions, separated by commas, into an empty list. */
bool govern_erase_list_parse(struct bytes text, struct erase_list *ret);

#endif
