/* concordat keygen institution, party: the keys of an institution and of those who sign. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "cli/commands/keygen.h"
#include "cli/common/passphrase.h"
#include "crypto/cert.h"
#include "crypto/keyfile.h"
#include "crypto/sign.h"
#include "storage/dir.h"

enum { DAY_S = 86400, CA_DAYS = 3650, CA_DAYS_MAX = 36500 };

void keygen_tell(const struct given *g, const char *what, const char *path)
{
    if (g->json) {
        printf("{\"wrote\":\"%s\",\"what\":\"%s\"}\n", path, what);
    } else {
        printf("%s: %s\n", what, path);
    }
}

void keygen_join(char ret[KEYGEN_PATH_MAX], const char *dir, const char *name)
{
    snprintf(ret, KEYGEN_PATH_MAX, "%s/%s", dir, name);
}

void keygen_make_way(const struct given *g, const char *path)
{
    if (given_has(g, "force")) {
        unlink(path);
    }
}

err keygen_sign_key(const struct given *g, const struct keygen_key *n, struct errtext *reterr)
{
    char pub_path[KEYGEN_PATH_MAX];
    uint8_t public[SIGN_PUBLIC_SIZE];
    char text[SIGN_PUBLIC_TEXT_SIZE];
    char line[SIGN_PUBLIC_TEXT_SIZE + 1];
    struct sign_key *key = sign_key_generate();
    keygen_make_way(g, n->path);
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
        keygen_tell(g, n->what, n->path);
    }
    return e;
}

/* The passphrase of new keys of people, if there is to be one. */
static err new_passphrase(const struct given *g, struct bytes *ret, struct errtext *reterr)
{
    *ret = bytes_of(NULL, 0);
    return given_has(g, "passphrase") || passphrase_file_named()
               ? passphrase_new(g->arguments[0], false, ret, reterr)
               : err_ok();
}

#define PASSPHRASE_OPTION                                                                          \
    {"passphrase", NULL, "encrypt signing keys; prompts twice unless --passphrase-file is set",    \
     false}

static const struct option INSTITUTION_OPTIONS[] = {
    {"origin", "NAME", "ledger name, such as concordat.example/roquefort", false},
    {"dir", "DIR", "output directory; created if missing", false},
    {"officer", "NAME", "also generate a key for this officer", true},
    PASSPHRASE_OPTION,
    {"force", NULL, "overwrite existing keys", false},
    {NULL, NULL, NULL, false},
};

err keygen_ca(const struct given *g, const char *institution, const char *dir,
              struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    int64_t now = (int64_t)time(NULL);
    uint64_t days = CA_DAYS;
    struct cert *ca = NULL;
    if (!given_number(g, "days", 1, CA_DAYS_MAX, &days)) {
        return err_fail(reterr, ERR_INVALID, "--days");
    }
    struct cert_key *key = cert_key_generate();
    keygen_join(path, dir, "ca.key");
    keygen_make_way(g, path);
    err e = cert_key_write(key, path, reterr);
    if (!failed(e)) {
        e = cert_make_ca(institution, key, now - DAY_S, now + (int64_t)days * DAY_S, &ca);
        if (failed(e)) {
            e = err_fail(reterr, ERR_INVALID,
                         "'%s' is no name of an institution (lower-case letters, digits, '-')",
                         institution);
        }
    }
    if (!failed(e)) {
        keygen_join(path, dir, "ca.crt");
        e = cert_write(ca, path, reterr);
    }
    cert_free(ca);
    cert_key_free(key);
    if (!failed(e)) {
        keygen_tell(g, "certificate authority", path);
    }
    return e;
}

err keygen_names(const char *dir, const char *institution, const char *origin,
                 struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    char facts[512];
    snprintf(facts, sizeof facts, "%s\n%s\n", institution, origin);
    keygen_join(path, dir, "institution");
    return keyfile_write_public(path, bytes_text(facts), reterr);
}

err keygen_institution(const struct given *g, struct bytes passphrase, struct errtext *reterr)
{
    char path[KEYGEN_PATH_MAX];
    const char *dir = given_value(g, "dir");
    const char *origin = given_value(g, "origin");
    TRY(dir_make(dir, reterr));
    TRY(keygen_ca(g, g->arguments[0], dir, reterr));
    keygen_join(path, dir, "governance.key");
    TRY(keygen_sign_key(g, &(struct keygen_key){"governance key", path, passphrase}, reterr));
    for (size_t i = 0; given_each(g, "officer", i) != NULL; i++) {
        char name[160];
        snprintf(name, sizeof name, "officer-%.100s.key", given_each(g, "officer", i));
        keygen_join(path, dir, name);
        TRY(keygen_sign_key(g, &(struct keygen_key){"officer's key", path, passphrase}, reterr));
    }
    return keygen_names(dir, g->arguments[0], origin, reterr);
}

static int run_institution(const struct given *g)
{
    struct errtext why;
    struct bytes passphrase;
    if (given_value(g, "dir") == NULL || given_value(g, "origin") == NULL) {
        return complain(EXIT_USAGE, "keygen institution needs --origin NAME and --dir DIR");
    }
    err e = new_passphrase(g, &passphrase, &why);
    e = failed(e) ? e : keygen_institution(g, passphrase, &why);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

const struct command KEYGEN_INSTITUTION = {
    "keygen institution",
    "INSTITUTION",
    1,
    1,
    "Generate an institution's CA and signing keys\n\n"
    "The signing keys are the governance key and the officers' keys.",
    INSTITUTION_OPTIONS,
    "  concordat keygen institution ville --origin concordat.example/roquefort --dir keys/ville "
    "\\\n"
    "      --officer anna\n",
    run_institution};

/* ---- signing keys ---- */

err keygen_party(const struct given *g, struct bytes passphrase, struct errtext *reterr)
{
    char name[80];
    const char *out = given_value(g, "out");
    snprintf(name, sizeof name, "%.64s.key", g->arguments[0]);
    return keygen_sign_key(
        g, &(struct keygen_key){"signing key", out == NULL ? name : out, passphrase}, reterr);
}

static int run_party(const struct given *g)
{
    struct errtext why;
    struct bytes passphrase;
    err e = new_passphrase(g, &passphrase, &why);
    e = failed(e) ? e : keygen_party(g, passphrase, &why);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

static const struct option PARTY_OPTIONS[] = {
    {"out", "FILE", "output file; default: NAME.key. The public key goes to FILE.pub", false},
    PASSPHRASE_OPTION,
    {"force", NULL, "overwrite an existing key", false},
    {NULL, NULL, NULL, false},
};

const struct command KEYGEN_PARTY = {"keygen party",
                                     "NAME",
                                     1,
                                     1,
                                     "Generate a party's Ed25519 signing key",
                                     PARTY_OPTIONS,
                                     "  concordat keygen party enedis --out enedis.key\n",
                                     run_party};
