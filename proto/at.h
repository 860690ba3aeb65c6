/* The state of the ledger that a reply reflects: the message At of concordat/v1/ledger.proto. */
#ifndef PROTO_AT_H
#define PROTO_AT_H

#include <stdint.h>

struct at {
    uint64_t height, time_ns, size;
    uint8_t digest[32];
};

#endif
