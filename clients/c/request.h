/* A signed request, between preparing and sending. */
#ifndef CLIENTS_C_REQUEST_H
#define CLIENTS_C_REQUEST_H

#include "clients/c/ledger.h"
#include "clients/core/request.h"

struct concordat_request {
    struct concordat_ledger *ledger;
    uint8_t id[REQUEST_ID_SIZE];
    struct buf wire;
    struct arena arena;
    struct envelope *envelope; /* in the arena; views into wire */
    bool doubt;                /* a copy may be on its way */
};

/* The caller's request of a body, with its first signature. */
struct concordat_request *request_of_body(struct concordat_ledger *l, const struct body *body,
                                          const struct concordat_signer *signer,
                                          struct concordat_error **error);

/* Checks the options. *ret_given: they have an id, which is written. */
bool request_take_id(const struct concordat_options *o, uint8_t ret[REQUEST_ID_SIZE],
                     bool *ret_given, struct concordat_error **error);

/* Whose request it is; NULL with an error. */
const char *request_party(const struct concordat_ledger *l, const struct concordat_options *o,
                          struct concordat_error **error);

#endif
