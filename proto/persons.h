/* The messages of concordat/v1/persons.proto as plain structs, and the text that a party signs to
 * open a session. Pure; any thread. */
#ifndef PROTO_PERSONS_H
#define PROTO_PERSONS_H

#include "base/arena.h"
#include "base/buf.h"
#include "base/err.h"
#include "base/limits.h"
#include "proto/methods.h"

#define SESSION_METADATA "concordat-session"

enum { SESSION_NODE_KEY_SIZE = 4 + 64 + 1 }; /* "key:", a hash in hex, NUL */

struct challenge_reply {
    struct bytes challenge;
};

struct open_request {
    struct bytes challenge, node, party;
    bool auditor;
    uint8_t public_key[32], signature[64];
};

struct open_reply {
    struct bytes session;
    uint64_t lasts_ms;
    struct bytes party;
};

struct looks_request {
    struct bytes page_token;
};

struct look {
    uint64_t time_ns;
    struct bytes reader, kind, contract;
    bool everybody;
};

struct looks_reply {
    struct look *looks;
    size_t look_count;
    struct bytes next_page_token;
    uint32_t kept_days;
    uint64_t since_ns;
    bool open_books;
};

struct keys_request {
    struct bytes party;
};

struct held_key {
    uint8_t public_key[32];
    uint64_t added_ns;
    struct bytes purpose, label;
    uint64_t expires_ns;
};

struct keys_reply {
    struct bytes institution;
    struct held_key *keys;
    size_t key_count;
    bool only_invited;
};

struct parties_request {
    struct bytes page_token;
};

struct registered_party {
    struct bytes name, institution;
    struct held_key *keys;
    size_t key_count;
};

struct parties_reply {
    struct registered_party *parties;
    size_t party_count;
    struct bytes next_page_token;
    bool partial;
};

struct departed_request {
    struct bytes page_token;
};

struct departed_reply {
    struct bytes institution;
    struct bytes *parties;
    size_t party_count;
    struct bytes next_page_token;
};

enum { CHECK_NAMES_MAX = 128 }; /* the longest names still fit into one query */

struct check_names_request {
    struct bytes contract, action;
    struct bytes *names;
    size_t name_count;
};

struct check_names_reply {
    struct bytes *taken;
    size_t taken_count;
    struct bytes *registered_only;
    size_t registered_only_count;
};

enum { CLASSIFY_RECORDS_MAX = 128 }; /* each may cost the read of a block */

enum relation {
    RELATION_UNRELATED,
    RELATION_OWN,
    RELATION_JOINT,
    RELATION_SHARED,
    RELATION_ERASED
};

struct record_ref {
    uint64_t position;
    uint8_t request_hash[32];
};

struct classify_request {
    struct bytes party;
    struct record_ref *records;
    size_t record_count;
    bool requests;
};

struct classify_reply {
    enum relation *relations;
    size_t relation_count;
};

#define PERSONS_MESSAGES(X)                                                                        \
    X(challenge_reply)                                                                             \
    X(open_request)                                                                                \
    X(open_reply)                                                                                  \
    X(looks_request)                                                                               \
    X(looks_reply)                                                                                 \
    X(check_names_request)                                                                         \
    X(check_names_reply)                                                                           \
    X(classify_request)                                                                            \
    X(classify_reply)                                                                              \
    X(parties_request)                                                                             \
    X(parties_reply)                                                                               \
    X(departed_request)                                                                            \
    X(departed_reply)                                                                              \
    X(keys_request)                                                                                \
    X(keys_reply)

#define PERSONS_DECLARE(name)                                                                      \
    err name##_decode(struct bytes wire, struct arena *a, struct name **ret,                       \
                      struct errtext *reterr) ERR_MUST_USE;                                        \
    void name##_encode(const struct name *message, struct buf *buf);
PERSONS_MESSAGES(PERSONS_DECLARE)
#undef PERSONS_DECLARE

/* Appends the text that the request's signature covers. */
void open_request_text(const struct open_request *q, const uint8_t ledger_id[32], struct buf *ret);

/* Names a node by the public key of its certificate (DER SubjectPublicKeyInfo). */
void open_request_node(struct bytes spki, char ret[SESSION_NODE_KEY_SIZE]);

#endif
