/* Target: credential_request_read and credential_claims. A request yields only hexadecimal digits,
 * and claims never outlive their limit. */
#include <jansson.h>

#include "base/require.h"
#include "gateway/credential.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct credential_request request;
    struct errtext why;
    json_t *claims = NULL;
    for (unsigned kind = 0; kind < CREDENTIAL_KINDS; kind++) {
        if (!failed(credential_request_read(kind, bytes_of(data, size), &request, &why))) {
            require(strspn(request.subject, "0123456789abcdef") == sizeof request.subject - 1);
            require(strlen(request.contract) <= NAME_BYTES_MAX);
        }
    }
    if (!failed(credential_claims(bytes_of(data, size), 0, &claims, &why)) && claims != NULL) {
        const json_t *expiry = json_object_get(claims, "exp");
        require(json_is_integer(expiry));
        require(json_integer_value(expiry) <= CREDENTIAL_LIFETIME_S);
    }
    json_decref(claims);
    return 0;
}
