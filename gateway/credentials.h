/* Tries the credentials that a configuration names, as they are on disk. It blocks; any thread. */
#ifndef GATEWAY_CREDENTIALS_H
#define GATEWAY_CREDENTIALS_H

#include <stdatomic.h>

#include "clients/core/diagnosis.h"
#include "gateway/network.h"

/* The parts of the findings, each named after its setting; ended by NULL. */
extern const char *const CREDENTIAL_PARTS[];

struct credentials_check {
    const struct settings *settings;
    const struct network *network;
    json_t *findings;
    bool asks_node;          /* it becomes false if the node does not answer */
    const atomic_bool *stop; /* may be NULL */
};

void credentials_check(struct credentials_check *c);

#endif
