#include "proto/persons.h"

#include "base/hex.h"
#include "base/require.h"
#include "crypto/sha256.h"
#include "proto/shape.h"

#include "concordat/v1/persons.pb-c.h"

#define SHAPE(name)                                                                                \
    static const struct shape SHAPE_##name = {&concordat__v1__##name##__descriptor, FIELDS_##name, \
                                              sizeof(FIELDS_##name) / sizeof(FIELDS_##name[0]),    \
                                              sizeof(struct name)}

static const struct shape_field FIELDS_challenge_reply[] = {
    F_VALUE(challenge_reply, challenge),
};
SHAPE(challenge_reply);

static const struct shape_field FIELDS_open_request[] = {
    F_VALUE(open_request, challenge),  F_VALUE(open_request, node),
    F_VALUE(open_request, party),      F_VALUE(open_request, auditor),
    F_EXACT(open_request, public_key), F_EXACT(open_request, signature),
};
SHAPE(open_request);

static const struct shape_field FIELDS_open_reply[] = {
    F_VALUE(open_reply, session),
    F_VALUE(open_reply, lasts_ms),
    F_VALUE(open_reply, party),
};
SHAPE(open_reply);

static const struct shape_field FIELDS_looks_request[] = {
    F_VALUE(looks_request, page_token),
};
SHAPE(looks_request);

static const struct shape_field FIELDS_look[] = {
    F_VALUE(look, time_ns),  F_VALUE(look, reader),    F_VALUE(look, kind),
    F_VALUE(look, contract), F_VALUE(look, everybody),
};
SHAPE(look);

static const struct shape_field FIELDS_looks_reply[] = {
    F_LIST(looks_reply, looks, look_count, &SHAPE_look),
    F_VALUE(looks_reply, next_page_token),
    F_VALUE(looks_reply, kept_days),
    F_VALUE(looks_reply, since_ns),
    F_VALUE(looks_reply, open_books),
};
SHAPE(looks_reply);

static const struct shape_field FIELDS_keys_request[] = {
    F_VALUE(keys_request, party),
};
SHAPE(keys_request);

static const struct shape_field FIELDS_held_key[] = {
    F_EXACT(held_key, public_key), F_VALUE(held_key, added_ns),   F_VALUE(held_key, purpose),
    F_VALUE(held_key, label),      F_VALUE(held_key, expires_ns),
};
SHAPE(held_key);

static const struct shape_field FIELDS_keys_reply[] = {
    F_VALUE(keys_reply, institution),
    F_LIST(keys_reply, keys, key_count, &SHAPE_held_key),
    F_VALUE(keys_reply, only_invited),
};
SHAPE(keys_reply);

static const struct shape_field FIELDS_parties_request[] = {
    F_VALUE(parties_request, page_token),
};
SHAPE(parties_request);

static const struct shape_field FIELDS_registered_party[] = {
    F_VALUE(registered_party, name),
    F_VALUE(registered_party, institution),
    F_LIST(registered_party, keys, key_count, &SHAPE_held_key),
};
SHAPE(registered_party);

static const struct shape_field FIELDS_parties_reply[] = {
    F_LIST(parties_reply, parties, party_count, &SHAPE_registered_party),
    F_VALUE(parties_reply, next_page_token),
    F_VALUE(parties_reply, partial),
};
SHAPE(parties_reply);

static const struct shape_field FIELDS_departed_request[] = {
    F_VALUE(departed_request, page_token),
};
SHAPE(departed_request);

static const struct shape_field FIELDS_departed_reply[] = {
    F_VALUE(departed_reply, institution),
    F_ITEMS(departed_reply, parties, party_count),
    F_VALUE(departed_reply, next_page_token),
};
SHAPE(departed_reply);

static const struct shape_field FIELDS_check_names_request[] = {
    F_VALUE(check_names_request, contract),
    F_VALUE(check_names_request, action),
    F_ITEMS(check_names_request, names, name_count),
};
SHAPE(check_names_request);

static const struct shape_field FIELDS_check_names_reply[] = {
    F_ITEMS(check_names_reply, taken, taken_count),
    F_ITEMS(check_names_reply, registered_only, registered_only_count),
};
SHAPE(check_names_reply);

static const struct shape_field FIELDS_record_ref[] = {
    F_VALUE(record_ref, position),
    F_EXACT(record_ref, request_hash),
};
SHAPE(record_ref);

static const struct shape_field FIELDS_classify_request[] = {
    F_VALUE(classify_request, party),
    F_LIST(classify_request, records, record_count, &SHAPE_record_ref),
    F_VALUE(classify_request, requests),
};
SHAPE(classify_request);

static const struct shape_field FIELDS_classify_reply[] = {
    F_ITEMS(classify_reply, relations, relation_count),
};
SHAPE(classify_reply);

PERSONS_MESSAGES(SHAPE_CODEC)

void open_request_text(const struct open_request *q, const uint8_t ledger_id[32], struct buf *ret)
{
    char id[2 * 32 + 1];
    hex_encode(bytes_of(ledger_id, 32), id);
    buf_printf(ret, "concordat/session/v1\n%s\n", id);
    buf_put_bytes(ret, q->node);
    buf_put_text(ret, "\n");
    buf_put_bytes(ret, q->party);
    buf_put_text(ret, q->auditor ? "\nauditor\n" : "\nperson\n");
    buf_put_bytes(ret, q->challenge);
    buf_put_text(ret, "\n");
}

void open_request_node(struct bytes spki, char ret[SESSION_NODE_KEY_SIZE])
{
    static const char PREFIX[] = "key:";
    uint8_t hash[SHA256_SIZE];
    sha256(spki.data, spki.size, hash);
    memcpy(ret, PREFIX, sizeof PREFIX);
    hex_encode(bytes_of(hash, sizeof hash), ret + sizeof PREFIX - 1);
}
