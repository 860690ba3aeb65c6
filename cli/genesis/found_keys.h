/* The first step of founding: an institution's folder with all its keys and its public file. */
#ifndef CLI_GENESIS_FOUND_KEYS_H
#define CLI_GENESIS_FOUND_KEYS_H

#include "cli/common/keygen.h"
#include "cli/genesis/founder.h"

struct found_keys {
    struct keygen keygen;
    const char *dir, *institution, *origin;
    /* Of each node, the last being its address. Empty from the first node that it does not run. */
    struct text_list hosts[FOUNDER_NODES_MAX];
    struct text_list officers, parties;
    uint64_t peer_port, client_port;
    struct bytes passphrase; /* of the signing keys; empty: none */
};

/* Validates everything but the passphrase, so that nobody types one in vain. Fails with INVALID or
 * EXISTS. */
err found_keys_check(const struct found_keys *keys, struct arena *a,
                     struct errtext *reterr) ERR_MUST_USE;

/* Creates the folder; a failure leaves nothing behind. Errors as above, LIMIT, IO. */
err found_keys_write(const struct found_keys *keys, struct arena *a, struct founder *ret,
                     struct errtext *reterr) ERR_MUST_USE;

#endif
