#include "server/config/genesis_files.h"

#include <stdio.h>

#include "crypto/keyfile.h"
#include "storage/smallfile.h"

err genesis_files_read(const char *genesis_path, const char *signatures_path, struct buf *ret,
                       struct arena *a, struct genesis **ret_genesis, struct errtext *reterr)
{
    struct buf sig;
    TRY(keyfile_read_public(genesis_path, ret, reterr));
    err e = genesis_decode(buf_bytes(ret), a, ret_genesis, reterr);
    if (failed(e)) {
        return err_wrapf(reterr, e, "%s", genesis_path);
    }
    buf_init(&sig, GENESIS_BYTES_MAX);
    e = keyfile_read_public(signatures_path, &sig, reterr);
    if (!failed(e)) {
        e = genesis_sig_verify(buf_bytes(ret), buf_bytes(&sig), *ret_genesis, reterr);
        if (failed(e)) {
            e = err_wrapf(reterr, e, "%s", signatures_path);
        }
    }
    buf_done(&sig);
    return e;
}

err genesis_files_keep(const char *signatures_path, const char *data, struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    char path[4096];
    struct buf kept;
    struct buf sig;
    snprintf(path, sizeof path, "%s/genesis.sig", data);
    buf_init(&kept, GENESIS_BYTES_MAX);
    buf_init(&sig, GENESIS_BYTES_MAX);
    err e = smallfile_read(&files, path, &kept, reterr);
    e = err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
    e = failed(e) ? e : keyfile_read_public(signatures_path, &sig, reterr);
    if (!failed(e) && !bytes_equal(buf_bytes(&kept), buf_bytes(&sig))) {
        e = smallfile_write(&files, data, "genesis.sig", buf_bytes(&sig), reterr);
    }
    buf_done(&sig);
    buf_done(&kept);
    return e;
}
