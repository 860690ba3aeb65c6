#include "clients/c/signer.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/name.h"
#include "clients/c/errors.h"
#include "crypto/keyfile.h"

enum { KEY_BYTES_MAX = 4096 };

static bool is_party(const char *party, struct concordat_error **error)
{
    return error_unless_text(error, party, "party") &&
           (name_party_valid(bytes_text(party)) ||
            ERROR_SET(error, CONCORDAT_BAD_ARGUMENT,
                      "write it with at most 64 of a to z, 0 to 9 and . _ : -",
                      "'%s' is no name of a party", party));
}

struct concordat_signer *concordat_signer_new(const char *party,
                                              const uint8_t public_key[CONCORDAT_PUBLIC_KEY_SIZE],
                                              concordat_sign_function *sign, void *context,
                                              struct concordat_error **error)
{
    if (!is_party(party, error) || !error_unless_given(error, public_key, "public_key")) {
        return NULL;
    }
    if (sign == NULL) {
        ERROR_MISUSE(error, "sign is NULL");
        return NULL;
    }
    struct concordat_signer *s = mem_new(1, sizeof *s);
    *s = (struct concordat_signer){.sign = sign, .context = context};
    snprintf(s->party, sizeof s->party, "%s", party);
    memcpy(s->public_key, public_key, sizeof s->public_key);
    return s;
}

static bool sign_here(void *key, const uint8_t *message, size_t size,
                      uint8_t signature[CONCORDAT_SIGNATURE_SIZE])
{
    sign_message(key, bytes_of(message, size), signature);
    return true;
}

static struct sign_key *read_key(const char *path, const char *passphrase,
                                 struct concordat_error **error)
{
    struct sign_key *key = NULL;
    struct errtext why;
    struct buf pem;
    buf_init(&pem, KEY_BYTES_MAX);
    if (failed(keyfile_read_secret(path, &pem, &why))) {
        ERROR_SET(error, CONCORDAT_PROFILE_ERROR, "name the party's key file, of mode 0600", "%s",
                  why.text);
    } else if (passphrase == NULL && keyfile_is_locked(buf_bytes(&pem))) {
        ERROR_SET(error, CONCORDAT_PROFILE_ERROR,
                  "give its passphrase to concordat_signer_from_file, and that signer to "
                  "concordat_open_with",
                  "%s: the key is encrypted", path);
    } else if (failed(sign_key_from_pem(buf_bytes(&pem),
                                        bytes_text(passphrase == NULL ? "" : passphrase), &key,
                                        &why))) {
        ERROR_SET(error, CONCORDAT_PROFILE_ERROR,
                  "name a file of `concordat key new`, with its passphrase if it has one", "%s: %s",
                  path, why.text);
    }
    keyfile_wipe(&pem);
    return key;
}

struct concordat_signer *concordat_signer_from_file(const char *party, const char *path,
                                                    const char *passphrase,
                                                    struct concordat_error **error)
{
    uint8_t public_key[SIGN_PUBLIC_SIZE];
    if (!is_party(party, error) || !error_unless_given(error, path, "path")) {
        return NULL;
    }
    struct sign_key *key = read_key(path, passphrase, error);
    if (key == NULL) {
        return NULL;
    }
    sign_key_public(key, public_key);
    struct concordat_signer *s = concordat_signer_new(party, public_key, sign_here, key, error);
    s->key = key;
    return s;
}

void concordat_signer_free(struct concordat_signer *signer)
{
    if (signer != NULL) {
        sign_key_free(signer->key);
        free(signer);
    }
}

static void on_sign(void *ctx, struct bytes message, uint8_t ret[SIGN_SIGNATURE_SIZE])
{
    struct signing *use = ctx;
    const struct concordat_signer *s = use->signer;
    memset(ret, 0, SIGN_SIGNATURE_SIZE);
    if (!s->sign(s->context, message.data, message.size, ret)) {
        use->failure = "has not signed";
    } else if (s->key == NULL && !sign_check(s->public_key, message, ret)) {
        use->failure = "gives a signature that is not of its public key";
    }
    if (use->failure != NULL) {
        memset(ret, 0, SIGN_SIGNATURE_SIZE); /* what it has left there must open no session */
    }
}

struct sign_key *signer_key(const struct concordat_signer *signer, struct signing *use)
{
    *use = (struct signing){.signer = signer};
    return sign_key_elsewhere(signer->public_key, use, on_sign);
}

bool signer_has_signed(struct signing *use, struct concordat_error **error)
{
    const char *failure = use->failure;
    use->failure = NULL;
    return failure == NULL ||
           ERROR_SET(error, CONCORDAT_ERROR,
                     "its function must sign the message as it is, with pure Ed25519",
                     "the signer of %s %s", use->signer->party, failure);
}
