/* Shared by the read commands: parsing of accounts, keys and times, and selection of a node that
 * supports all fields of a request (concordat/v1/query.proto, "Revisions"). A function that returns
 * false has printed the error. */
#ifndef CLI_COMMON_QUERY_OPTIONS_H
#define CLI_COMMON_QUERY_OPTIONS_H

#include "cli/common/session.h"
#include "proto/service.h"
#include "rules/model/civil.h"

#define KEY_OPTION                                                                                 \
    {"key", "TEXT", "literal key text; give the bare name and one --key per key field", true}

/* "solar.roquefort/wallet[c01]"; views into the text. */
bool reading_account(const char *text, struct account *ret);

/* The values of KEY_OPTION, for a place that is a name alone. */
bool reading_keys(const struct given *g, struct bytes place, struct bytes ret[RULES_KEYS_MAX],
                  size_t *ret_count);

/* Whether a node of revision 0 cannot read this way to name something. */
bool reading_is_exact(struct bytes place, size_t key_count);

/* --since and --until as from_time_ns and until_time_ns; days count in the zone. */
bool reading_times(const struct given *g, struct civil_zone zone, uint64_t *ret_from_ns,
                   uint64_t *ret_until_ns);

struct reading {
    struct session *s;
    uint32_t revision;      /* that the request needs */
    size_t passed;          /* nodes that have a lower one */
    struct civil_zone zone; /* of the ledger, once a node was found */
    bool filtered;          /* an answer was, and the notice is printed */
};

/* Makes the next call go to a node of that revision; nothing to do for revision 0. The call may yet
 * end at another node, so each answer is checked. Fails with DENIED if all nodes that answer are
 * older. */
err reading_find_node(struct reading *r) ERR_MUST_USE;

/* The same after an answer of a lower revision, which the caller drops to ask again. */
err reading_pass_node(struct reading *r) ERR_MUST_USE;

#endif
