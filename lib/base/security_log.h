/* Log lines about sign-ins, denials, key changes and downloads (docs/reference/security-log.md).
 * Each kind has its own rate limit, so a flood of one hides no other. One thread. */
#ifndef BASE_SECURITY_LOG_H
#define BASE_SECURITY_LOG_H

#include <stdint.h>

#include "base/bytes.h"

enum security_event {
    SECURITY_SIGN_IN,
    SECURITY_SIGN_IN_FAILED,
    SECURITY_SIGN_OUT,
    SECURITY_DENIED,
    SECURITY_KEY_CHANGE,
    SECURITY_LIST_DOWNLOAD,
    SECURITY_EVENTS,
};

/* All-zero is a log that is off. */
struct security_log {
    uint32_t lines_per_s; /* of each kind; 0: none are written */
    uint32_t written[SECURITY_EVENTS];
    uint64_t omitted[SECURITY_EVENTS];
};

/* No field may hold a secret. Empty ones are left out. */
struct security_line {
    struct bytes who;   /* a party, a certificate's identity, or what a caller claims to be */
    struct bytes from;  /* the caller's address */
    struct bytes what;  /* a method, job or action */
    struct bytes about; /* a reason, a contract or a position */
    struct bytes party; /* whose key was changed */
    struct bytes key;   /* the beginning of a public key */
};

enum { SECURITY_LINE_SIZE = 1280 };

/* Formats the line for the caller to log. Returns false if the log is off, or if this second's
 * limit is reached. */
bool security_log_line(struct security_log *log, enum security_event event,
                       struct security_line line, char ret[SECURITY_LINE_SIZE]);

/* Call it once a second to renew the limits. Returns true if lines were omitted; `ret` then has a
 * line that counts them. */
bool security_log_second(struct security_log *log, char ret[SECURITY_LINE_SIZE]);

#endif
