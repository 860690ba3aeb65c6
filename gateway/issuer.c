#include "gateway/issuer.h"

#include <stdlib.h>
#include <time.h>

#include <jansson.h>

#include "base/require.h"
#include "crypto/jws.h"

static const struct settings_contracts *contracts_of(const struct issuer *issuer,
                                                     enum credential_kind kind)
{
    return kind == CREDENTIAL_MANDATE ? &issuer->settings->check_mandates
                                      : &issuer->settings->check_documents;
}

bool issuer_offers(const struct issuer *issuer, enum credential_kind kind)
{
    return contracts_of(issuer, kind)->count > 0;
}

static json_t *own_node(const struct issuer *issuer, const char *key)
{
    return json_object_get(json_array_get(issuer->network->shown, 0), key);
}

/* Takes the value; the caller frees the text. */
static char *dump(json_t *value)
{
    char *text = json_dumps(value, JSON_COMPACT);
    require(text != NULL);
    json_decref(value);
    return text;
}

/* Those without a gateway count too, or a minority could pass for a majority. */
static json_int_t count_institutions(const struct network *n)
{
    const json_t *nodes = json_object_get(n->profile, "nodes");
    json_t *named = json_object();
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(nodes); i++) {
        const json_t *institution = json_object_get(json_array_get(nodes, i), "institution");
        if (json_is_string(institution)) {
            json_object_set_new(named, json_string_value(institution), json_true());
        } else {
            count++;
        }
    }
    count += json_object_size(named);
    json_decref(named);
    return (json_int_t)count;
}

static json_t *list_contracts(const struct issuer *issuer)
{
    json_t *by_type = json_object();
    for (unsigned kind = 0; kind < CREDENTIAL_KINDS; kind++) {
        const struct settings_contracts *contracts = contracts_of(issuer, kind);
        json_t *names = json_array();
        for (size_t i = 0; i < contracts->count; i++) {
            json_array_append_new(names, json_string(contracts->names[i]));
        }
        json_object_set_new(by_type, CREDENTIAL_TYPES[kind].vct, names);
    }
    return by_type;
}

err issuer_open(struct issuer *issuer, const struct settings *s, const struct network *n,
                struct errtext *reterr)
{
    struct jws_public jwk;
    *issuer = (struct issuer){.settings = s, .network = n};
    if (s->check_mandates.count + s->check_documents.count == 0) {
        return err_ok();
    }
    if (s->credential_key == NULL || s->public_party == NULL || s->profile == NULL) {
        return err_fail(reterr, ERR_INVALID,
                        "`check_mandates` and `check_documents` need `credential_key`, "
                        "`public_party` and `profile`");
    }
    const err e = cert_key_read(s->credential_key, &issuer->key, reterr);
    TRY(failed(e) ? err_wrapf(reterr, e, "credential_key") : e);
    jws_public_of(issuer->key, &jwk);
    json_t *key = json_pack("{ss ss ss ss ss ss ss}", "kty", "EC", "crv", "P-256", "x", jwk.x, "y",
                            jwk.y, "kid", jwk.kid, "alg", "ES256", "use", "sig");
    issuer->metadata = dump(json_pack("{sO s{s[o]} so sI}", "issuer", own_node(issuer, "gateway"),
                                      "jwks", "keys", key, "contracts", list_contracts(issuer),
                                      "institutions", count_institutions(n)));
    return err_ok();
}

void issuer_close(struct issuer *issuer)
{
    cert_key_free(issuer->key);
    free(issuer->metadata);
}

err issuer_prepare(const struct issuer *issuer, struct issuer_check check, struct buf *ret,
                   struct errtext *reterr)
{
    const struct credential_type *type = &CREDENTIAL_TYPES[check.kind];
    const struct settings_contracts *contracts = contracts_of(issuer, check.kind);
    struct credential_request request;
    TRY(credential_request_read(check.kind, check.body, &request, reterr));
    size_t i = 0;
    while (i < contracts->count && strcmp(contracts->names[i], request.contract) != 0) {
        i++;
    }
    if (i == contracts->count) {
        return err_fail(reterr, ERR_INVALID,
                        "this gateway does not check that contract; see " ISSUER_METADATA_PATH);
    }
    char *text = dump(json_pack("{s{ss ss ss++ sO}}", "options", "contract", request.contract,
                                "event", type->event, "arg", type->argument, "=", request.subject,
                                "node", own_node(issuer, "name")));
    buf_put_text(ret, text);
    free(text);
    return err_ok();
}

static err read_result(struct bytes result, json_t **ret_claims, struct errtext *reterr)
{
    const char *output = "";
    const char *messages = "";
    json_t *root = json_loadb((const char *)result.data, result.size, 0, NULL);
    (void)json_unpack(root, "{ss ss}", "output", &output, "messages", &messages);
    const err e = output[0] == '\0'
                      ? err_fail(reterr, ERR_IO, "%.*s", (int)strcspn(messages, "\n"), messages)
                      : credential_claims(bytes_text(output), time(NULL), ret_claims, reterr);
    json_decref(root);
    return e;
}

err issuer_finish(const struct issuer *issuer, struct issuer_check check, struct buf *ret,
                  struct errtext *reterr)
{
    struct credential_request request;
    json_t *claims = NULL;
    TRY(credential_request_read(check.kind, check.body, &request, reterr));
    const err e = read_result(check.result, &claims, reterr);
    TRY(failed(e) ? err_wrapf(reterr, e, "%s", request.contract) : e);
    if (claims == NULL) {
        buf_put_text(ret, "{\"credential\":null}\n");
        return err_ok();
    }
    /* Set last, so that neither job nor contract can choose them. */
    json_object_set(claims, "iss", own_node(issuer, "gateway"));
    json_object_set(claims, "ledger", json_object_get(issuer->network->profile, "ledger_id"));
    json_object_set_new(claims, "vct", json_string(CREDENTIAL_TYPES[check.kind].vct));
    json_object_set_new(claims, "contract", json_string(request.contract));
    json_object_set_new(claims, "sub", json_string(request.subject));
    json_object_set_new(claims, "_sd_alg", json_string("sha-256"));
    char *payload = dump(claims);
    buf_put_text(ret, "{\"credential\":\"");
    jws_sign(issuer->key, "dc+sd-jwt", bytes_text(payload), ret);
    buf_put_text(ret, "~\"}\n");
    free(payload);
    return err_ok();
}
