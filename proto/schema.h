/* The messages of Contracts.Schema as plain structs. The reply has no decoder, because SchemaType
 * is recursive and the codec does not decode recursive messages. C code that needs a schema builds
 * it from the contract's text (ledger/query/schema.h). Pure; any thread. */
#ifndef PROTO_SCHEMA_H
#define PROTO_SCHEMA_H

#include "proto/service.h"

struct schema_request {
    struct bytes contract;
    uint64_t version;
    int32_t legal_date;
    bool has_legal_date, local;
};

enum schema_kind {
    SCHEMA_BOOL = 1,
    SCHEMA_INT,
    SCHEMA_STRING,
    SCHEMA_BYTES,
    SCHEMA_DATE,
    SCHEMA_TIMESTAMP,
    SCHEMA_DURATION,
    SCHEMA_PARTY,
    SCHEMA_AMOUNT,
    SCHEMA_LIST,
    SCHEMA_RECORD,
};

struct schema_type {
    enum schema_kind kind;
    uint32_t min_bytes, max_bytes;
    const struct bytes *words;
    size_t word_count;
    struct bytes measure, record;
    const struct schema_type *item;
    size_t item_count; /* 1 of a list, else 0 */
    uint32_t max_items;
    struct bytes ascending_by;
};

struct schema_field {
    struct bytes name;
    struct schema_type type;
    bool optional;
};

struct schema_fields {
    const struct schema_field *at;
    size_t count;
};

struct schema_record {
    struct bytes name;
    struct schema_fields fields;
};

struct schema_unit {
    struct bytes name;
    uint64_t numerator, denominator;
};

struct schema_measure {
    struct bytes name;
    uint64_t step;
    uint32_t decimals;
    const struct schema_unit *units;
    size_t unit_count;
};

enum schema_signed {
    SCHEMA_BY_PARTIES = 1,
    SCHEMA_BY_ANYONE,
    SCHEMA_BY_CLOCK,
    SCHEMA_BY_OFFICER,
    SCHEMA_BY_INSTITUTION,
    SCHEMA_BY_MAJORITY,
    SCHEMA_BY_VOTE,
    SCHEMA_BY_CONTROL_BLOCK,
};

struct schema_signers {
    enum schema_signed kind;
    const struct bytes *parties;
    size_t party_count;
};

enum schema_dated {
    SCHEMA_DATED_TODAY = 1,
    SCHEMA_DATED_ARGUMENT,
    SCHEMA_DATED_DAY_OF_ARGUMENT,
    SCHEMA_DATED_ROW,
    SCHEMA_DATED_EXPRESSION,
    SCHEMA_DATED_INHERITED,
};

struct schema_legal_date {
    enum schema_dated kind;
    struct bytes expression, argument, zone;
    int32_t utc_offset_s;
    bool summer_time;
    struct bytes table;
    const struct bytes *keys;
    size_t key_count;
    struct bytes field;
};

struct schema_clause {
    struct bytes number, title;
};

struct schema_event {
    struct bytes name, title;
    struct schema_fields arguments;
    struct schema_signers signers;
    struct schema_legal_date legal_date;
    const struct schema_clause *clauses;
    size_t clause_count;
};

struct schema_table {
    struct bytes name;
    struct schema_fields keys, fields;
    uint32_t max_rows;
    struct bytes owner;
};

struct schema_family {
    struct bytes name;
    struct schema_fields keys;
    struct bytes measure, overdraft;
};

struct schema_term_value {
    struct bytes json;
    int32_t from_date;
    bool has_from_date;
};

struct schema_term {
    struct bytes name;
    struct schema_type type;
    const struct schema_term_value *values;
    size_t value_count;
    bool parameter;
};

struct schema_role {
    struct bytes name, party;
};

struct schema_names {
    const struct schema_role *roles;
    const struct bytes *emitted_events;
    size_t role_count, emitted_event_count;
};

struct schema_reply {
    struct at at;
    struct contract_info contract;
    int32_t until_date;
    bool has_until_date;
    uint64_t latest_version;
    int32_t today;
    const struct schema_event *events;
    const struct schema_table *tables;
    const struct schema_family *families;
    const struct schema_term *terms;
    const struct schema_record *records;
    const struct schema_measure *measures;
    size_t event_count, table_count, family_count, term_count, record_count, measure_count;
    const struct schema_names *names;
    size_t names_count; /* 1 if present, else 0 */
};

err schema_request_decode(struct bytes wire, struct arena *a, struct schema_request **ret,
                          struct errtext *reterr) ERR_MUST_USE;
void schema_request_encode(const struct schema_request *message, struct buf *buf);
void schema_reply_encode(const struct schema_reply *message, struct buf *buf);

#endif
