/* Whose stored people lists a caller may use, by the roles in a contract's header. */
#ifndef CLIENTS_CORE_LIST_RIGHTS_H
#define CLIENTS_CORE_LIST_RIGHTS_H

#include "clients/core/contract_fetch.h"

struct list_rights {
    bool manages;                             /* she may use the contract's folder */
    const char *owners[LAW_VERSIONS_MAX + 1]; /* she, then her predecessors, latest first */
    size_t owner_count;
};

/* The rights of the session's caller, with the names in `a`. She has none in a contract that is
 * missing or hidden from her. Other errors are those of law_load. */
err list_rights_read(struct session *s, const char *contract, struct arena *a,
                     struct list_rights *ret) ERR_MUST_USE;

#endif
