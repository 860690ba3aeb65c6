/* The deployed versions of a ledger's contracts, as the input of an upgrade plan. */
#ifndef CLI_GOVERNANCE_VERSION_LIST_H
#define CLI_GOVERNANCE_VERSION_LIST_H

#include "cli/common/session.h"
#include "cli/template/upgrade.h"
#include "proto/service.h"

struct contract_versions {
    const char *name;
    struct session *session;
    struct version_history history; /* its sources are fetched into the session's arena */
    struct contract_versions *next;
};

struct version_list {
    struct session *session;
    struct arena *arena;
    struct contract_versions *first, *last; /* by name */
    struct deployed_version *versions;      /* of `last` */
    size_t capacity;
};

/* Adds the next version of a listing. The history's `today` is left for the caller to set. */
void version_list_add(struct version_list *list, const struct contract_info *info);

/* Lists all versions, and sets `today`. */
err version_list_fetch(struct session *s, struct arena *a, struct version_list *ret) ERR_MUST_USE;

/* NULL if the ledger has no such contract. */
const struct contract_versions *version_list_find(const struct version_list *list,
                                                  struct bytes name);

/* Warns about each contract whose latest change ends because an older version takes over. */
err version_list_warn_unfinished(const struct version_list *list) ERR_MUST_USE;

/* Fetches one version (0: the latest) into the session's arena. */
err version_fetch(struct session *s, struct bytes contract, uint64_t version,
                  struct get_contract_reply **ret) ERR_MUST_USE;

#endif
