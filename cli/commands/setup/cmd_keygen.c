/* concordat keygen institution, party: the keys of an institution and of those who sign. */
#include "cli/commands/commands.h"

#include <stdio.h>

#include "cli/commands/setup/keygen.h"
#include "cli/common/passphrase.h"

static void print_file(const char *what, const char *path)
{
    printf("%s: %s\n", what, path);
}

static void print_file_json(const char *what, const char *path)
{
    printf("{\"wrote\":\"%s\",\"what\":\"%s\"}\n", path, what);
}

struct keygen keygen_given(const struct given *g)
{
    return (struct keygen){.force = given_has(g, "force"),
                           .on_file = g->json ? print_file_json : print_file};
}

struct text_list keygen_given_list(const struct given *g, const char *option,
                                   const char *storage[OPTION_VALUES_MAX])
{
    size_t count = 0;
    for (; given_each(g, option, count) != NULL; count++) {
        storage[count] = given_each(g, option, count);
    }
    return (struct text_list){storage, count};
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
    KEYGEN_PKCS11_OPTION,
    {"force", NULL, "overwrite existing keys", false},
    {NULL, NULL, NULL, false},
};

static int run_institution(const struct given *g)
{
    struct errtext why;
    const char *officers[OPTION_VALUES_MAX];
    const char *uris[OPTION_VALUES_MAX];
    struct keygen k = keygen_given(g);
    k.pkcs11 = keygen_given_list(g, "pkcs11", uris);
    struct keygen_institution in = {
        .name = g->arguments[0],
        .origin = given_value(g, "origin"),
        .dir = given_value(g, "dir"),
        .ca_days = KEYGEN_CA_DAYS,
        .officers = keygen_given_list(g, "officer", officers),
    };
    if (in.dir == NULL || in.origin == NULL) {
        return complain(EXIT_USAGE, "institution keygen needs --origin NAME and --dir DIR");
    }
    if (k.force && k.pkcs11.count > 0) {
        return complain(EXIT_USAGE, "--pkcs11 overwrites no key: leave out --force");
    }
    err e = keygen_check_pkcs11(&k, in.officers, (struct text_list){NULL, 0}, &why);
    e = failed(e) ? e : new_passphrase(g, &in.passphrase, &why);
    e = failed(e) ? e : keygen_institution(&k, &in, &why);
    return failed(e) ? complain_err(e, &why) : EXIT_DONE;
}

const struct command KEYGEN_INSTITUTION = {
    "institution keygen",
    "INSTITUTION",
    1,
    1,
    "Generate an institution's CA and signing keys\n\n"
    "The signing keys are the governance key and the officers' keys.",
    INSTITUTION_OPTIONS,
    "  concordat institution keygen ville --origin concordat.example/roquefort --dir keys/ville "
    "\\\n"
    "      --officer anna\n",
    run_institution};

/* ---- signing keys ---- */

static err keygen_party(const struct given *g, struct bytes passphrase, struct errtext *reterr)
{
    char name[80];
    struct keygen k = keygen_given(g);
    const char *out = given_value(g, "out");
    const char *uri = given_value(g, "pkcs11");
    k.pkcs11 = (struct text_list){&uri, uri != NULL};
    if (uri != keygen_pkcs11_uri(&k, "")) {
        return err_fail(reterr, ERR_INVALID, "--pkcs11: write a URI such as pkcs11:token=LABEL");
    }
    snprintf(name, sizeof name, "%.64s.key", g->arguments[0]);
    return keygen_sign_key(
        &k, &(struct keygen_key){"signing key", out == NULL ? name : out, passphrase}, reterr);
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
    {"pkcs11", "URI",
     "generate the key in this PKCS#11 token, or with object= use that\n"
     "existing key; FILE then holds only its URI",
     false},
    {"force", NULL, "overwrite an existing key", false},
    {NULL, NULL, NULL, false},
};

const struct command KEYGEN_PARTY = {"key new",
                                     "NAME",
                                     1,
                                     1,
                                     "Generate a party's Ed25519 signing key",
                                     PARTY_OPTIONS,
                                     "  concordat key new enedis --out enedis.key\n"
                                     "  concordat key new enedis --pkcs11 pkcs11:token=hsm\n",
                                     run_party};
