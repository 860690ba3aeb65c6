/* The OpenAPI description of the gateway, which gateway/openapi.py makes at build time. */
#ifndef GATEWAY_OPENAPI_H
#define GATEWAY_OPENAPI_H

#include "base/bytes.h"

extern const struct bytes openapi_json;

#endif
