/* TLS contexts from PEM files. */
#ifndef GATEWAY_TLS_FILES_H
#define GATEWAY_TLS_FILES_H

#include "net/tls.h"

/* With the certificate and key of these files, unless both are NULL. IO, DENIED, INVALID. */
err tls_files_load(struct tls_options o, const char *certificate, const char *private_key,
                   struct tls_ctx **ret, struct errtext *reterr) ERR_MUST_USE;

#endif
