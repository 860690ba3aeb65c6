/* A request on its way from signer to signer, or several of governance that travel together.
 *
 * One request holds at most five deployments. Several are a list like that of request_list.h, which
 * `submit` sends in order. A line names only its actions; signers are shown its envelope. */
#ifndef CLI_GOVERNANCE_REQUEST_FILE_H
#define CLI_GOVERNANCE_REQUEST_FILE_H

#include "clients/core/request.h"

enum {
    REQUEST_FILE_REQUESTS_MAX = 64,
    REQUEST_FILE_ARENA_MAX = 1 << 30, /* several copies of that many full requests */
};

/* All in one arena. */
struct request_file {
    struct envelope requests[REQUEST_FILE_REQUESTS_MAX];
    size_t count;
};

/* Whether it is a list whose first request is one of governance. */
bool request_file_is_governance_list(const char *path);

/* Reads an envelope, a body that nobody has signed yet, or such a list. Fails with INVALID, LIMIT
 * or IO. */
err request_file_read(const char *path, struct arena *a, struct request_file *ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* Appends an unsigned request; there must be room. */
err request_file_add(struct request_file *file, const struct body *body, struct arena *a,
                     struct errtext *reterr) ERR_MUST_USE;

/* Adds the signatures to each request, and writes the file. Fails with LIMIT or IO. */
err request_file_sign(struct request_file *file, const struct signers *signers, const char *path,
                      struct arena *a, struct errtext *reterr) ERR_MUST_USE;

/* The first body, with the events of all requests. */
struct body request_file_body(const struct request_file *file, struct arena *a);

#endif
