/* Amounts from their texts. */
#ifndef CLIENTS_C_AMOUNT_H
#define CLIENTS_C_AMOUNT_H

#include "base/bytes.h"
#include "clients/c/concordat.h"

/* False: it is no amount, or its count is beyond 64 bits. */
bool amount_read(struct bytes text, struct concordat_amount *ret);

#endif
