/* The people lists that the gateway stores, as ROOT/CONTRACT/OWNER.csv. The gateway never parses
 * them: a job gets copies in its own folder. Blocks; any thread. */
#ifndef GATEWAY_JOBS_DIRECTORY_H
#define GATEWAY_JOBS_DIRECTORY_H

#include "base/buf.h"
#include "base/err.h"

/* In a job's working directory. No upload can have this name. */
#define DIRECTORY_COPIES ".lists"

/* Every lookup reads the list. This holds 100,000 people with address and account. */
enum { DIRECTORY_LIST_BYTES_MAX = 16 << 20 };

/* One job's use of the directory. */
struct directory_use {
    const char *root;     /* NULL: there is no directory */
    const char *contract; /* from the request, or NULL */
    struct buf upload;    /* stored if the job succeeds; empty: nothing */
};

/* Creates the root if necessary, and checks that it is writable. IO. */
err directory_open(const char *root, struct errtext *reterr) ERR_MUST_USE;

/* Copies a list to `into`/OWNER.csv below an open folder. NOT_FOUND, LIMIT, IO. */
err directory_copy(const struct directory_use *d, const char *owner, int folder, const char *into,
                   struct errtext *reterr) ERR_MUST_USE;

/* Copies all lists of the contract to DIRECTORY_COPIES. LIMIT, IO. */
err directory_copy_all(const struct directory_use *d, int folder,
                       struct errtext *reterr) ERR_MUST_USE;

/* Replaces the owner's list by the upload, atomically and durably. INVALID, IO. */
err directory_store(const struct directory_use *d, const char *owner,
                    struct errtext *reterr) ERR_MUST_USE;

#endif
