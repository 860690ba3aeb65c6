/* One HTTP or HTTPS GET in a child process. Several run at once without an event loop, and the
 * timeout also ends a name lookup, which a thread could not. No proxy is used and no redirect is
 * followed; certificates are verified with the system's CAs. */
#ifndef NET_HTTP_FETCH_H
#define NET_HTTP_FETCH_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

enum { HTTP_FETCH_BYTES_MAX = 8192, HTTP_FETCH_ERROR_SIZE = 200 };

struct http_fetch_result {
    unsigned status;               /* 0: there is no response, and `error` says why */
    int64_t certificate_expires_s; /* Unix time; 0: no TLS */
    char body[HTTP_FETCH_BYTES_MAX];
    char error[HTTP_FETCH_ERROR_SIZE];
};

struct http_fetch {
    pid_t child;
    struct http_fetch_result *shared;
};

/* `header` is a whole line without its end, or NULL. The caller must have no other thread.
 * http_fetch_finish follows in any case. */
struct http_fetch http_fetch_start(const char *url, const char *header, unsigned timeout_s);

/* Waits for at most the rest of the timeout. The texts end with a NUL; a long body is cut. */
void http_fetch_finish(struct http_fetch f, struct http_fetch_result *ret);

#endif
