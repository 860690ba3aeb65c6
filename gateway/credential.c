#include "gateway/credential.h"

#include <jansson.h>

#include "base/hex.h"

const struct credential_type CREDENTIAL_TYPES[CREDENTIAL_KINDS] = {
    [CREDENTIAL_MANDATE] = {"urn:concordat:mandate:1", "secret", 16, true, "check_card", "hash"},
    [CREDENTIAL_DOCUMENT] = {"urn:concordat:document:1", "seal", SHA256_SIZE, false,
                             "check_document", "seal"},
};

static json_t *parse(struct bytes text)
{
    return json_loadb((const char *)text.data, text.size, JSON_REJECT_DUPLICATES, NULL);
}

err credential_request_read(enum credential_kind kind, struct bytes body,
                            struct credential_request *ret, struct errtext *reterr)
{
    const struct credential_type *type = &CREDENTIAL_TYPES[kind];
    const char *contract = "";
    const char *text = "";
    uint8_t value[SHA256_SIZE];
    uint8_t hash[SHA256_SIZE];
    json_t *root = parse(body);
    const bool valid = json_unpack(root, "{s{ss ss !} !}", "options", "contract", &contract,
                                   type->option, &text) == 0 &&
                       strlen(contract) < sizeof ret->contract &&
                       !failed(hex_decode(bytes_text(text), value, type->option_size));
    if (valid) {
        memcpy(ret->contract, contract, strlen(contract) + 1);
        sha256(value, type->option_size, hash);
        hex_encode(bytes_of(type->hashed ? hash : value, SHA256_SIZE), ret->subject);
    }
    json_decref(root);
    return valid ? err_ok()
                 : err_fail(reterr, ERR_INVALID,
                            "send {\"options\": {\"contract\": NAME, \"%s\": HEX}} with %zu "
                            "hexadecimal digits, and nothing else",
                            type->option, 2 * type->option_size);
}

static bool is_text(const json_t *value, const char *text)
{
    return json_is_string(value) && strcmp(json_string_value(value), text) == 0;
}

/* The effect is ["put", line, table, keys, fields]. */
static json_t *find_answer(const json_t *event)
{
    const json_t *effects = json_object_get(event, "effects");
    for (size_t i = 0; i < json_array_size(effects); i++) {
        const json_t *effect = json_array_get(effects, i);
        if (is_text(json_array_get(effect, 0), "put") &&
            is_text(json_array_get(effect, 2), "answer")) {
            return json_array_get(effect, 4);
        }
    }
    return NULL;
}

/* A list holds the digests of disclosures (RFC 9901, section 4.2.4). */
static json_t *claims_of(json_t *answer, int64_t now_s)
{
    const int64_t expires_s = json_integer_value(json_object_get(answer, "expires"));
    const int64_t latest_s = now_s + CREDENTIAL_LIFETIME_S;
    json_t *claims = json_object();
    for (void *at = json_object_iter(answer); at != NULL; at = json_object_iter_next(answer, at)) {
        json_t *value = json_object_iter_value(at);
        json_object_set_new(claims, json_object_iter_key(at),
                            json_is_array(value) ? json_pack("{sO}", "_sd", value)
                                                 : json_incref(value));
    }
    json_object_del(claims, "checked");
    json_object_del(claims, "expires");
    json_object_set_new(claims, "iat", json_integer(now_s));
    json_object_set_new(claims, "exp", json_integer(expires_s < latest_s ? expires_s : latest_s));
    return claims;
}

err credential_claims(struct bytes dry_run, int64_t now_s, json_t **ret, struct errtext *reterr)
{
    json_t *root = parse(dry_run);
    const json_t *events = json_object_get(root, "events");
    const size_t count = json_array_size(events);
    const json_t *event = count > 0 ? json_array_get(events, count - 1) : NULL; /* after timers */
    const json_t *reason = json_object_get(event, "why");
    json_t *answer = find_answer(event);
    err e = err_ok();
    const json_t *expires = json_object_get(answer, "expires");
    const bool answered =
        json_is_true(json_object_get(root, "accepted")) && json_is_integer(expires);
    if (answered && json_integer_value(expires) <= now_s) {
        /* In a grace period the ledger may judge the check as of the pause, before a revocation. */
        e = err_fail(reterr, ERR_IO, "the dry run answered for an earlier day, as after a pause");
    } else if (answered) {
        *ret = claims_of(answer, now_s);
    } else if (is_text(reason, "not valid")) {
        *ret = NULL;
    } else {
        e = err_fail(reterr, ERR_IO, "the dry run gave no answer: %.200s",
                     json_string_length(reason) > 0 ? json_string_value(reason) : "no such row");
    }
    json_decref(root);
    return e;
}
