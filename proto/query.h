/* The messages of concordat/v1/query.proto as plain structs; proto/service.h has their codecs. */
#ifndef PROTO_QUERY_H
#define PROTO_QUERY_H

#include "base/bytes.h"
#include "proto/at.h"

/* The revisions of reads and watches. READ_REVISION is the highest that this build supports. */
enum {
    READ_REVISION_FILTERS = 1,  /* keys, ranges and the lists of a watch */
    READ_REVISION_FILTERED = 2, /* every partial view is marked; digests and chunks in watches */
    READ_REVISION_REQUESTS = 3, /* requests and named effects in watches */
    READ_REVISION_WHERE = 4,    /* conditions on rows, and sums */
    READ_REVISION = READ_REVISION_WHERE,
};

struct account {
    struct bytes contract, place;
    const struct bytes *keys;
    size_t key_count;
};

struct balance_request {
    struct account account;
    bool local;
};

struct balance_reply {
    struct at at;
    int64_t quanta;
    struct bytes amount, measure;
    uint64_t postings;
};

struct balances_request {
    struct account *accounts;
    size_t account_count;
    bool partial, local;
};

struct account_balance {
    bool has_quanta;
    int64_t quanta;
    struct bytes amount, measure;
    uint64_t postings;
    struct bytes refused, text;
};

struct balances_reply {
    struct at at;
    struct account_balance *balances;
    size_t balance_count;
};

struct condition {
    struct bytes field;
    uint32_t test; /* enum row_test */
    struct bytes *values;
    size_t value_count;
};

struct accounts_request {
    struct bytes contract, family;
    uint32_t page_size;
    struct bytes page_token;
    bool local;
};

struct listed_account {
    struct bytes place;
    int64_t quanta;
    struct bytes amount, measure;
    uint64_t postings;
};

struct accounts_reply {
    struct at at;
    struct listed_account *accounts;
    size_t account_count;
    struct bytes next_page_token;
    bool filtered;
};

struct rows_request {
    struct bytes contract, place;
    uint32_t page_size;
    struct bytes page_token;
    bool local;
    const struct bytes *keys;
    size_t key_count;
    bool descending;
    struct bytes from_place, through_place, before_place;
    struct condition *where;
    size_t where_count;
    struct bytes sum;
};

struct rows_batch_request {
    struct rows_request *requests;
    size_t request_count;
    bool local;
};

struct row {
    struct bytes json;
};

struct rows_reply {
    struct at at;
    struct row *rows;
    size_t row_count;
    struct bytes next_page_token;
    uint32_t revision;
    bool filtered;
    int64_t sum;
    uint64_t sum_rows;
};

struct rows_batch_reply {
    struct rows_reply *replies;
    size_t reply_count;
};

struct statement_request {
    struct account account;
    uint64_t from_position;
    uint32_t page_size;
    struct bytes page_token;
    bool local;
    uint64_t to_position, from_time_ns, until_time_ns;
    bool newest_first;
};

struct posting {
    uint64_t number, position;
    uint32_t ordinal;
    uint64_t time_ns;
    int64_t quanta, balance_quanta;
    struct bytes amount, balance, counter, clause, counter_place;
};

struct statement_reply {
    struct at at;
    struct bytes measure;
    struct posting *postings;
    size_t posting_count;
    struct bytes next_page_token;
    int64_t balance_quanta;
    struct bytes balance;
    uint32_t revision;
    uint64_t pruned_postings;
};

struct prove_statement_request {
    struct account account;
    uint64_t from_position, to_position;
    uint32_t page_size;
    struct bytes page_token;
    bool local;
};

struct prove_statement_reply {
    struct at at;
    uint64_t size;
    struct bytes text, next_page_token;
    uint32_t marks;
};

struct trial_balance_request {
    uint32_t page_size;
    struct bytes page_token;
    bool local;
};

struct trial_balance_line {
    struct bytes contract, family, measure;
    uint64_t accounts;
    int64_t debit_quanta, credit_quanta;
    struct bytes debit, credit;
    int64_t sum_quanta;
    bool filtered;
};

struct trial_balance_reply {
    struct at at;
    struct trial_balance_line *lines;
    size_t line_count;
    struct bytes next_page_token;
    bool filtered;
    uint32_t revision;
};

#endif
