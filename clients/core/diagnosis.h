/* What `concordat doctor` and the gateway have found when they tried an installation. A diagnosis
 * is a JSON array of {"part", "level", "text", "remedy"}; certificates add "expires", in Unix
 * seconds. These functions block, in any thread. */
#ifndef CLIENTS_CORE_DIAGNOSIS_H
#define CLIENTS_CORE_DIAGNOSIS_H

#include <jansson.h>

#include "clients/core/client.h"

enum { DIAGNOSIS_EXPIRY_DAYS = 30 };

enum diagnosis_level {
    DIAGNOSIS_OK,
    DIAGNOSIS_OFF,     /* a protection that is not turned on */
    DIAGNOSIS_SKIPPED, /* it could not be tried */
    DIAGNOSIS_PROBLEM,
};

/* Where the findings about one part go. */
struct diagnosis {
    json_t *findings;
    const char *part;
};

/* Only DIAGNOSIS_OK has no remedy. Returns the finding, which the array owns. */
json_t *diagnosis_add(struct diagnosis d, enum diagnosis_level level, const char *remedy,
                      const char *fmt, ...) __attribute__((format(printf, 4, 5)));

bool diagnosis_is(const json_t *finding, enum diagnosis_level level);

/* A member of a finding; "" if it has none. */
const char *diagnosis_text(const json_t *finding, const char *member);

#define DIAGNOSIS_RENEW "run `concordat-configure`, or `concordat certificate renew` by hand"

/* Reads a certificate and checks its dates. Returns false if it cannot be used now. */
bool diagnosis_certificate(struct diagnosis d, const char *path, const char *remedy);

/* Whether each of the profile's nodes belongs to another institution than its certificate. */
bool diagnosis_is_non_hosting(const struct profile *p);

enum diagnosis_reply { DIAGNOSIS_ACCEPTED, DIAGNOSIS_REFUSED, DIAGNOSIS_NO_ANSWER };

/* Makes a call with the profile's certificate or key, and adds a problem if a node refuses it. */
enum diagnosis_reply diagnosis_credential(struct diagnosis d, const struct profile *p);

/* Options for a client that asks each node once, and does not wait long. */
struct client_options diagnosis_client(const struct profile *p);

#endif
