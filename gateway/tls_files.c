#include "gateway/tls_files.h"

#include "base/limits.h"
#include "crypto/keyfile.h"

err tls_files_load(struct tls_options o, const char *certificate, const char *private_key,
                   struct tls_ctx **ret, struct errtext *reterr)
{
    struct buf chain;
    struct buf key;
    err e = err_ok();
    buf_init(&chain, KEYFILE_BYTES_MAX);
    buf_init(&key, KEYFILE_BYTES_MAX);
    if (certificate != NULL) {
        TRY_GOTO(e, out, keyfile_read_public(certificate, &chain, reterr));
        TRY_GOTO(e, out, keyfile_read_secret(private_key, &key, reterr));
    }
    if (certificate != NULL && key.size == 0) {
        e = err_fail(reterr, ERR_INVALID, "%s is empty", private_key);
        goto out;
    }
    o.chain = buf_bytes(&chain);
    o.key = buf_bytes(&key);
    e = tls_ctx_new(&o, ret, reterr);
    if (failed(e) && certificate != NULL) {
        e = err_wrapf(reterr, e, "%s, %s", certificate, private_key);
    }
out:
    buf_done(&chain);
    keyfile_wipe(&key);
    return e;
}
