#include "cli/common/keygen.h"

#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/scoped.h"
#include "cli/common/pkcs11_key.h"
#include "crypto/cert.h"
#include "crypto/keyfile.h"
#include "crypto/sign.h"
#include "storage/dir.h"

void keygen_join(char ret[KEYGEN_PATH_MAX], const char *dir, const char *name)
{
    snprintf(ret, KEYGEN_PATH_MAX, "%s/%s", dir, name);
}

void keygen_make_way(const struct keygen *k, const char *path)
{
    if (k->force) {
        unlink(path);
    }
}

/* The URI of an entry "PREFIXname=URI", or NULL. */
static const char *uri_named(const char *entry, const char *prefix, const char *name)
{
    char start[KEYGEN_PATH_MAX];
    snprintf(start, sizeof start, "%s%.200s=", prefix, name);
    return bytes_has_prefix(bytes_text(entry), bytes_text(start)) ? entry + strlen(start) : NULL;
}

const char *keygen_pkcs11_uri(const struct keygen *k, const char *name)
{
    const char *general = NULL;
    for (size_t i = 0; i < k->pkcs11.count; i++) {
        const char *entry = k->pkcs11.items[i];
        if (uri_named(entry, "", name) != NULL) {
            return uri_named(entry, "", name);
        }
        if (keyfile_is_uri(bytes_text(entry))) {
            general = entry;
        }
    }
    return general;
}

err keygen_check_pkcs11(const struct keygen *k, struct text_list officers, struct text_list parties,
                        struct errtext *reterr)
{
    for (size_t i = 0; i < k->pkcs11.count; i++) {
        const char *entry = k->pkcs11.items[i];
        const char *uri = uri_named(entry, "", "governance");
        for (size_t n = 0; n < officers.count && uri == NULL; n++) {
            uri = uri_named(entry, "officer-", officers.items[n]);
        }
        for (size_t n = 0; n < parties.count && uri == NULL; n++) {
            uri = uri_named(entry, "", parties.items[n]);
        }
        if (uri == NULL && (entry != keygen_pkcs11_uri(k, "") || pkcs11_key_named(entry))) {
            return err_fail(reterr, ERR_INVALID,
                            "--pkcs11: give the URI of one token for all keys, or KEY=URI, where "
                            "KEY is governance, officer-NAME or one of the parties");
        }
    }
    return err_ok();
}

static err write_token_key(const char *uri, const char *label, const char *path,
                           uint8_t ret_public[SIGN_PUBLIC_SIZE], struct errtext *reterr)
{
    SCOPED(buf) line = buf_empty(KEYGEN_PATH_MAX);
    if (access(path, F_OK) == 0) { /* or the token would keep an unused key */
        return err_fail(reterr, ERR_EXISTS, "%s already exists; choose another file", path);
    }
    err e = pkcs11_key_provide(uri, label, &line, ret_public, reterr);
    buf_put_u8(&line, '\n');
    TRY(e);
    return keyfile_write_secret(path, buf_bytes(&line), reterr);
}

static err write_file_key(const struct keygen_key *n, uint8_t ret_public[SIGN_PUBLIC_SIZE],
                          struct errtext *reterr)
{
    struct sign_key *key = sign_key_generate();
    const err e = sign_key_write_locked(key, n->passphrase, n->path, reterr);
    sign_key_public(key, ret_public);
    sign_key_free(key);
    return e;
}

/* "governance" of "keys/governance.key". */
static void key_name(const char *path, char ret[KEYGEN_PATH_MAX])
{
    const char *slash = strrchr(path, '/');
    snprintf(ret, KEYGEN_PATH_MAX, "%s", slash != NULL ? slash + 1 : path);
    char *dot = strrchr(ret, '.');
    if (dot != NULL && strcmp(dot, ".key") == 0) {
        *dot = '\0';
    }
}

err keygen_sign_key(const struct keygen *k, const struct keygen_key *n, struct errtext *reterr)
{
    char name[KEYGEN_PATH_MAX];
    char pub_path[KEYGEN_PATH_MAX];
    uint8_t public[SIGN_PUBLIC_SIZE];
    char text[SIGN_PUBLIC_TEXT_SIZE];
    char line[SIGN_PUBLIC_TEXT_SIZE + 1];
    key_name(n->path, name);
    const char *uri = keygen_pkcs11_uri(k, name);
    if (uri == NULL) { /* a token may fail after the old key is gone */
        keygen_make_way(k, n->path);
    }
    TRY(uri != NULL ? write_token_key(uri, name, n->path, public, reterr)
                    : write_file_key(n, public, reterr));
    sign_public_print(public, text);
    snprintf(line, sizeof line, "%s\n", text);
    snprintf(pub_path, sizeof pub_path, "%s.pub", n->path);
    TRY(keyfile_write_public(pub_path, bytes_text(line), reterr));
    k->on_file(n->what, n->path);
    return err_ok();
}

static err write_ca(const struct keygen *k, const struct keygen_institution *in,
                    struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    int64_t now = (int64_t)time(NULL);
    struct cert *ca = NULL;
    TRY(dir_make(in->dir, reterr));
    struct cert_key *key = cert_key_generate();
    keygen_join(path, in->dir, "ca.key");
    keygen_make_way(k, path);
    err e = cert_key_write(key, path, reterr);
    if (!failed(e)) {
        e = cert_make_ca(in->name, key, now - KEYGEN_DAY_S,
                         now + (int64_t)in->ca_days * KEYGEN_DAY_S, &ca);
        if (failed(e)) {
            e = err_fail(reterr, ERR_INVALID,
                         "'%s' is no name of an institution (lower-case letters, digits, '-')",
                         in->name);
        }
    }
    if (!failed(e)) {
        keygen_join(path, in->dir, "ca.crt");
        e = cert_write(ca, path, reterr);
    }
    cert_free(ca);
    cert_key_free(key);
    TRY(e);
    k->on_file("certificate authority", path);
    return err_ok();
}

/* Later commands take the institution and the origin from this file. */
static err write_names(const struct keygen_institution *in, struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    char facts[512];
    snprintf(facts, sizeof facts, "%s\n%s\n", in->name, in->origin);
    keygen_join(path, in->dir, "institution");
    return keyfile_write_public(path, bytes_text(facts), reterr);
}

err keygen_authority(const struct keygen *k, const struct keygen_institution *in,
                     struct errtext *reterr)
{
    TRY(write_ca(k, in, reterr));
    return write_names(in, reterr);
}

err keygen_institution(const struct keygen *k, const struct keygen_institution *in,
                       struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    TRY(write_ca(k, in, reterr));
    keygen_join(path, in->dir, "governance.key");
    TRY(keygen_sign_key(k, &(struct keygen_key){"governance key", path, in->passphrase}, reterr));
    for (size_t i = 0; i < in->officers.count; i++) {
        char name[160];
        snprintf(name, sizeof name, "officer-%.100s.key", in->officers.items[i]);
        keygen_join(path, in->dir, name);
        TRY(keygen_sign_key(k, &(struct keygen_key){"officer's key", path, in->passphrase},
                            reterr));
    }
    return write_names(in, reterr);
}
