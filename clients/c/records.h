/* Records as programs see them. */
#ifndef CLIENTS_C_RECORDS_H
#define CLIENTS_C_RECORDS_H

#include "clients/c/connection.h"
#include "proto/record.h"

/* It stays in its place: shown points into it. */
struct owned_record {
    struct concordat_record shown; /* first */
    char contract[NAME_BYTES_MAX + 1];
    char legal_date[11];
};

void records_show(const struct record *r, struct owned_record *ret);

/* Waits for a receipt, which is in the session's arena. */
err records_ask_receipt(struct connection *c, uint64_t position, struct bytes *ret) ERR_MUST_USE;

#endif
