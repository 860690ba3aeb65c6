/* TLS contexts from PEM files. */
#ifndef GATEWAY_TLS_FILES_H
#define GATEWAY_TLS_FILES_H

#include "net/tls.h"

/* Creates a context with this certificate and key, or without any if both are NULL. Fails with IO,
 * DENIED or INVALID. */
err tls_files_load(struct tls_options o, const char *certificate, const char *private_key,
                   struct tls_ctx **ret, struct errtext *reterr) ERR_MUST_USE;

#endif
