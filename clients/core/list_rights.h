/* Whose stored people lists a caller may use, by the roles in a contract's header. */
#ifndef CLIENTS_CORE_LIST_RIGHTS_H
#define CLIENTS_CORE_LIST_RIGHTS_H

#include "clients/core/contract_fetch.h"

struct list_rights {
    bool manages;                             /* the caller may use the contract's folder */
    const char *owners[LAW_VERSIONS_MAX + 1]; /* the caller, then predecessors, latest first */
    size_t owner_count;
};

/* Finds the rights of the session's caller, with the names in `a`. A missing or hidden contract
 * gives no rights. Otherwise fails like law_load. */
err list_rights_read(struct session *s, const char *contract, struct arena *a,
                     struct list_rights *ret) ERR_MUST_USE;

#endif
