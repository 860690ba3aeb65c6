#include "cli/common/key_source.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/hex.h"
#include "cli/common/passphrase.h"
#include "cli/common/pkcs11_key.h"
#include "crypto/keyfile.h"
#include "storage/dir.h"

enum { KEY_FILE_BYTES_MAX = 4096 };

static err open_content(const char *path, struct bytes content, struct sign_key **ret,
                        struct errtext *reterr)
{
    char uri[KEY_FILE_BYTES_MAX + 1];
    if (!keyfile_is_uri(content)) {
        return passphrase_sign_key(path, content, ret, reterr);
    }
    /* p11-kit ignores the line ending. */
    snprintf(uri, sizeof uri, "%.*s", (int)content.size, (const char *)content.data);
    return pkcs11_key_open(uri, ret, reterr);
}

err key_source_open(const char *source, struct sign_key **ret, struct errtext *reterr)
{
    struct buf content;
    if (keyfile_is_uri(bytes_text(source))) {
        return pkcs11_key_open(source, ret, reterr);
    }
    buf_init(&content, KEY_FILE_BYTES_MAX);
    err e = keyfile_read_secret(source, &content, reterr);
    if (!failed(e)) {
        e = open_content(source, buf_bytes(&content), ret, reterr);
        e = failed(e) ? err_wrapf(reterr, e, "%s", source) : e;
    }
    keyfile_wipe(&content);
    return e;
}

err key_source_state_path(const char *source, const struct sign_key *key, const char *suffix,
                          char ret[PATH_MAX], struct errtext *reterr)
{
    uint8_t public[SIGN_PUBLIC_SIZE];
    char hex[2 * SIGN_PUBLIC_SIZE + 1];
    const char *home = getenv("HOME");
    sign_key_public(key, public);
    if (!pkcs11_key_known(public)) {
        snprintf(ret, PATH_MAX, "%s.%s", source, suffix);
        return err_ok();
    }
    if (home == NULL) {
        return err_fail(reterr, ERR_INVALID, "set $HOME: this signature is recorded there");
    }
    const int size = snprintf(ret, PATH_MAX, "%.3900s/.local/state/concordat", home);
    TRY(dir_make(ret, reterr));
    hex_encode(bytes_of(public, sizeof public), hex);
    snprintf(ret + size, PATH_MAX - (size_t)size, "/%s.%s", hex, suffix);
    return err_ok();
}
