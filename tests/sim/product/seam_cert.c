/* Nodes read the same few authorities at each start and each change of members, which takes OpenSSL
 * as long as all the rest of a history. Each is read once, and shared. */
#include "base/mem.h"
#include "crypto/cert.h"

enum { KNOWN_MAX = 64 };

static struct {
    struct bytes der;
    struct cert *cert;
} known[KNOWN_MAX];
static size_t known_count;

err __real_cert_from_der(struct bytes der, struct cert **ret, struct errtext *reterr);
err __wrap_cert_from_der(struct bytes der, struct cert **ret, struct errtext *reterr);
void __real_cert_free(struct cert *cert);
void __wrap_cert_free(struct cert *cert);

err __wrap_cert_from_der(struct bytes der, struct cert **ret, struct errtext *reterr)
{
    for (size_t i = 0; i < known_count; i++) {
        if (bytes_equal(known[i].der, der)) {
            *ret = known[i].cert;
            return err_ok();
        }
    }
    TRY(__real_cert_from_der(der, ret, reterr));
    if (known_count < KNOWN_MAX) {
        known[known_count].der = bytes_of(mem_copy(der.data, der.size), der.size);
        known[known_count++].cert = *ret;
    }
    return err_ok();
}

void __wrap_cert_free(struct cert *cert)
{
    for (size_t i = 0; i < known_count; i++) {
        if (known[i].cert == cert) {
            return;
        }
    }
    __real_cert_free(cert);
}
