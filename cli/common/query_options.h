/* Shared by the read commands: parsing of accounts, keys and times. A function that returns false
 * has printed the error. */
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

/* --since and --until as from_time_ns and until_time_ns; days count in the zone. */
bool reading_times(const struct given *g, struct civil_zone zone, uint64_t *ret_from_ns,
                   uint64_t *ret_until_ns);

#endif
