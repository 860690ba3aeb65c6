#include "cli/genesis/keygen.h"

#include <stdio.h>
#include <time.h>
#include <unistd.h>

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

err keygen_sign_key(const struct keygen *k, const struct keygen_key *n, struct errtext *reterr)
{
    char pub_path[KEYGEN_PATH_MAX];
    uint8_t public[SIGN_PUBLIC_SIZE];
    char text[SIGN_PUBLIC_TEXT_SIZE];
    char line[SIGN_PUBLIC_TEXT_SIZE + 1];
    struct sign_key *key = sign_key_generate();
    keygen_make_way(k, n->path);
    err e = sign_key_write_locked(key, n->passphrase, n->path, reterr);
    if (!failed(e)) {
        sign_key_public(key, public);
        sign_public_print(public, text);
        snprintf(line, sizeof line, "%s\n", text);
        snprintf(pub_path, sizeof pub_path, "%s.pub", n->path);
        e = keyfile_write_public(pub_path, bytes_text(line), reterr);
    }
    sign_key_free(key);
    if (!failed(e)) {
        k->on_file(n->what, n->path);
    }
    return e;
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
    if (!failed(e)) {
        k->on_file("certificate authority", path);
    }
    return e;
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
