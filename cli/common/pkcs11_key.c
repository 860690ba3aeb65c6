#include "cli/common/pkcs11_key.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/command.h"
#include "cli/common/pkcs11_token.h"
#include "crypto/random.h"

#define ATTRIBUTE(type, value) ((CK_ATTRIBUTE){(type), &(value), sizeof(value)})

enum { ID_BYTES = 8, ATTRIBUTE_BYTES_MAX = 256 };

struct pkcs11_key {
    struct pkcs11_key *next;
    struct pkcs11_token token;
    CK_OBJECT_HANDLE private;
    CK_BBOOL always_authenticate;
    uint8_t public[SIGN_PUBLIC_SIZE];
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct pkcs11_key *keys; /* kept, since closing a token's last session logs out */

static struct pkcs11_key *key_new(void)
{
    struct pkcs11_key *k = mem_new(1, sizeof *k);
    k->next = keys;
    keys = k;
    return k;
}

static bool get_attribute(const struct pkcs11_token *t, CK_OBJECT_HANDLE object, CK_ATTRIBUTE *ret)
{
    return t->module->C_GetAttributeValue(t->session, object, ret, 1) == CKR_OK;
}

/* The one object of this class with the URI's label and id. */
static err find_object(const struct pkcs11_token *t, CK_OBJECT_CLASS class, CK_OBJECT_HANDLE *ret,
                       struct errtext *reterr)
{
    const CK_ATTRIBUTE *label = p11_kit_uri_get_attribute(t->uri, CKA_LABEL);
    const CK_ATTRIBUTE *id = p11_kit_uri_get_attribute(t->uri, CKA_ID);
    const char *kind = class == CKO_PRIVATE_KEY ? "private" : "public";
    CK_ATTRIBUTE match[3] = {ATTRIBUTE(CKA_CLASS, class)};
    CK_OBJECT_HANDLE found[2] = {0, 0};
    CK_ULONG count = 1;
    if (label != NULL) {
        match[count++] = *label;
    }
    if (id != NULL) {
        match[count++] = *id;
    }
    CK_RV result = t->module->C_FindObjectsInit(t->session, match, count);
    if (result == CKR_OK) {
        result = t->module->C_FindObjects(t->session, found, 2, &count);
        t->module->C_FindObjectsFinal(t->session);
    }
    TRY(pkcs11_token_check(t, result, "search for the key", reterr));
    *ret = found[0];
    if (count == 0) {
        return err_fail(reterr, ERR_NOT_FOUND,
                        "%s has no %s key that matches the URI; check its object= and id=", t->name,
                        kind);
    }
    return count == 1 ? err_ok()
                      : err_fail(reterr, ERR_INVALID,
                                 "%s has several %s keys that match the URI; add object= or id=, "
                                 "and quote the URI in the shell",
                                 t->name, kind);
}

/* Tokens return the point bare, or as a DER OCTET STRING or BIT STRING. */
static size_t point_header_size(struct bytes point)
{
    static const uint8_t OCTET_STRING[] = {0x04, SIGN_PUBLIC_SIZE};
    static const uint8_t BIT_STRING[] = {0x03, SIGN_PUBLIC_SIZE + 1, 0};
    const struct bytes header = point.size == SIGN_PUBLIC_SIZE + sizeof BIT_STRING
                                    ? bytes_of(BIT_STRING, sizeof BIT_STRING)
                                    : bytes_of(OCTET_STRING, sizeof OCTET_STRING);
    return point.size > SIGN_PUBLIC_SIZE && bytes_has_prefix(point, header) ? header.size : 0;
}

static err read_public(struct pkcs11_key *k, struct errtext *reterr)
{
    const struct pkcs11_token *t = &k->token;
    uint8_t bytes[ATTRIBUTE_BYTES_MAX] = {0};
    CK_ATTRIBUTE point = ATTRIBUTE(CKA_EC_POINT, bytes);
    CK_OBJECT_HANDLE object = 0;
    CK_KEY_TYPE type = CKK_VENDOR_DEFINED;
    TRY(find_object(t, CKO_PUBLIC_KEY, &object, reterr));
    const bool edwards = get_attribute(t, object, &ATTRIBUTE(CKA_KEY_TYPE, type)) &&
                         type == CKK_EC_EDWARDS && get_attribute(t, object, &point);
    const size_t header = edwards ? point_header_size(bytes_of(bytes, point.ulValueLen)) : 0;
    if (!edwards || point.ulValueLen != header + SIGN_PUBLIC_SIZE) {
        return err_fail(reterr, ERR_INVALID,
                        "%s: the key is %s, not Ed25519; generate one with `concordat key new "
                        "NAME --pkcs11 pkcs11:token=LABEL`",
                        t->name,
                        type == CKK_RSA  ? "RSA"
                        : type == CKK_EC ? "ECDSA"
                                         : "of another type");
    }
    memcpy(k->public, bytes + header, SIGN_PUBLIC_SIZE);
    return err_ok();
}

/* The halves of a key pair share their id, but on smart cards not their label. */
static err find_pair(struct pkcs11_key *k, struct errtext *reterr)
{
    const struct pkcs11_token *t = &k->token;
    uint8_t bytes[ATTRIBUTE_BYTES_MAX] = {0};
    CK_ATTRIBUTE id = ATTRIBUTE(CKA_ID, bytes);
    TRY(pkcs11_token_login(t, CKU_USER, reterr));
    TRY(find_object(t, CKO_PRIVATE_KEY, &k->private, reterr));
    (void)get_attribute(t, k->private, &ATTRIBUTE(CKA_ALWAYS_AUTHENTICATE, k->always_authenticate));
    const err e = read_public(k, reterr);
    if (!err_is(e, ERR_NOT_FOUND) || !get_attribute(t, k->private, &id) || id.ulValueLen == 0) {
        return e;
    }
    p11_kit_uri_clear_attribute(t->uri, CKA_LABEL);
    p11_kit_uri_set_attribute(t->uri, &id);
    return read_public(k, reterr);
}

static err sign(const struct pkcs11_key *k, struct bytes message, uint8_t ret[SIGN_SIGNATURE_SIZE],
                struct errtext *reterr)
{
    const struct pkcs11_token *t = &k->token;
    CK_MECHANISM eddsa = {CKM_EDDSA, NULL, 0};
    CK_ULONG size = SIGN_SIGNATURE_SIZE;
    TRY(pkcs11_token_check(t, t->module->C_SignInit(t->session, &eddsa, k->private), "sign",
                           reterr));
    if (k->always_authenticate) {
        TRY(pkcs11_token_login(t, CKU_CONTEXT_SPECIFIC, reterr));
    }
    SCOPED_FREE uint8_t *copy = mem_copy(message.data, message.size); /* the API takes no const */
    const CK_RV result = t->module->C_Sign(t->session, copy, message.size, ret, &size);
    TRY(pkcs11_token_check(t, result, "sign", reterr));
    return sign_check(k->public, message, ret)
               ? err_ok()
               : err_fail(reterr, ERR_INVALID,
                          "%s: the private and the public key that match the URI are not a pair",
                          t->name);
}

/* sign_message cannot fail, and earlier requests of this command may have been committed. */
static void on_sign(void *ctx, struct bytes message, uint8_t ret[SIGN_SIGNATURE_SIZE])
{
    struct errtext why;
    pthread_mutex_lock(&lock);
    const err e = sign(ctx, message, ret, &why);
    if (failed(e)) {
        fflush(stdout);
        /* Scripts retry after EXIT_UNKNOWN, which they must not do with a wrong PIN. */
        _exit(complain(err_is(e, ERR_IO) ? EXIT_UNKNOWN : EXIT_REFUSED, "%s", why.text));
    }
    pthread_mutex_unlock(&lock);
}

err pkcs11_key_open(const char *uri, struct sign_key **ret, struct errtext *reterr)
{
    pthread_mutex_lock(&lock);
    struct pkcs11_key *k = key_new();
    err e = pkcs11_token_open(uri, false, &k->token, reterr);
    e = failed(e) ? e : find_pair(k, reterr);
    *ret = failed(e) ? NULL : sign_key_elsewhere(k->public, k, on_sign);
    pthread_mutex_unlock(&lock);
    return e;
}

err pkcs11_key_public(const char *uri, uint8_t ret[SIGN_PUBLIC_SIZE], struct errtext *reterr)
{
    pthread_mutex_lock(&lock);
    struct pkcs11_key *k = key_new();
    err e = pkcs11_token_open(uri, false, &k->token, reterr);
    if (!failed(e)) {
        e = read_public(k, reterr);
        if (err_is(e, ERR_NOT_FOUND)) {
            e = find_pair(k, reterr);
        }
    }
    memcpy(ret, k->public, SIGN_PUBLIC_SIZE);
    pthread_mutex_unlock(&lock);
    return e;
}

/* Adds the new key's label and id to the token's URI. */
static err generate(const struct pkcs11_token *t, const char *name, struct errtext *reterr)
{
    uint8_t curve[] = {0x06, 0x03, 0x2b, 0x65, 0x70}; /* id-Ed25519, RFC 8410 */
    uint8_t id[ID_BYTES];
    char text[ATTRIBUTE_BYTES_MAX];
    CK_BBOOL yes = CK_TRUE;
    CK_BBOOL no = CK_FALSE;
    random_bytes(id, sizeof id);
    snprintf(text, sizeof text, "%s", name);
    CK_ATTRIBUTE label = {CKA_LABEL, text, strlen(text)};
    CK_ATTRIBUTE public[] = {label,
                             ATTRIBUTE(CKA_ID, id),
                             ATTRIBUTE(CKA_TOKEN, yes),
                             ATTRIBUTE(CKA_PRIVATE, no),
                             ATTRIBUTE(CKA_VERIFY, yes),
                             ATTRIBUTE(CKA_EC_PARAMS, curve)};
    CK_ATTRIBUTE private[] = {label,
                              ATTRIBUTE(CKA_ID, id),
                              ATTRIBUTE(CKA_TOKEN, yes),
                              ATTRIBUTE(CKA_PRIVATE, yes),
                              ATTRIBUTE(CKA_SIGN, yes),
                              ATTRIBUTE(CKA_SENSITIVE, yes),
                              ATTRIBUTE(CKA_EXTRACTABLE, no)};
    CK_MECHANISM mechanism = {CKM_EC_EDWARDS_KEY_PAIR_GEN, NULL, 0};
    CK_OBJECT_HANDLE handles[2];
    TRY(pkcs11_token_login(t, CKU_USER, reterr));
    p11_kit_uri_set_attribute(t->uri, &label);
    p11_kit_uri_set_attribute(t->uri, &ATTRIBUTE(CKA_ID, id));
    const CK_RV result = t->module->C_GenerateKeyPair(
        t->session, &mechanism, public, sizeof public / sizeof *public, private,
        sizeof private / sizeof *private, &handles[0], &handles[1]);
    return pkcs11_token_check(t, result, "generate an Ed25519 key", reterr);
}

bool pkcs11_key_named(const char *uri)
{
    P11KitUri *parsed = p11_kit_uri_new();
    const bool named = p11_kit_uri_parse(uri, P11_KIT_URI_FOR_ANY, parsed) == P11_KIT_URI_OK &&
                       (p11_kit_uri_get_attribute(parsed, CKA_LABEL) != NULL ||
                        p11_kit_uri_get_attribute(parsed, CKA_ID) != NULL);
    p11_kit_uri_free(parsed);
    return named;
}

err pkcs11_key_provide(const char *uri, const char *label, struct buf *ret_uri,
                       uint8_t ret_public[SIGN_PUBLIC_SIZE], struct errtext *reterr)
{
    if (pkcs11_key_named(uri)) {
        buf_put_text(ret_uri, uri);
        return pkcs11_key_public(uri, ret_public, reterr);
    }
    pthread_mutex_lock(&lock);
    struct pkcs11_key *k = key_new();
    err e = pkcs11_token_open(uri, true, &k->token, reterr);
    e = failed(e) ? e : generate(&k->token, label, reterr);
    e = failed(e) ? e : read_public(k, reterr);
    if (!failed(e)) {
        SCOPED_FREE char *text = NULL;
        require(p11_kit_uri_format(k->token.uri, P11_KIT_URI_FOR_ANY, &text) == P11_KIT_URI_OK);
        buf_put_text(ret_uri, text);
        memcpy(ret_public, k->public, SIGN_PUBLIC_SIZE);
    }
    pthread_mutex_unlock(&lock);
    return e;
}

bool pkcs11_key_known(const uint8_t public[SIGN_PUBLIC_SIZE])
{
    pthread_mutex_lock(&lock);
    const struct pkcs11_key *k = keys;
    while (k != NULL && memcmp(k->public, public, SIGN_PUBLIC_SIZE) != 0) {
        k = k->next;
    }
    pthread_mutex_unlock(&lock);
    return k != NULL;
}
