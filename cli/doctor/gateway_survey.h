/* Asks the gateways of a profile for their status, all at once and while the caller asks the nodes.
 * Only the gateways of the certificate's own institution are shown it, and tell their details. */
#ifndef CLI_DOCTOR_GATEWAY_SURVEY_H
#define CLI_DOCTOR_GATEWAY_SURVEY_H

#include <jansson.h>

#include "clients/core/profile.h"
#include "net/http_fetch.h"

struct gateway_survey {
    const struct profile *profile;
    struct asked_gateway {
        const struct profile_node *node;
        bool is_own;
        struct http_fetch fetch;
    } asked[PROFILE_NODES_MAX];
    size_t count;
};

/* The profile outlives the survey. gateway_survey_finish follows in any case. */
void gateway_survey_start(const struct profile *p, struct gateway_survey *ret);

/* A new array: `installation.gateways` of docs/reference/status.md. */
json_t *gateway_survey_finish(const struct gateway_survey *s);

#endif
