/* The message Approval of operator.proto. It has its own header because the ledger fills it in, and
 * cannot include service.h. */
#ifndef PROTO_APPROVAL_H
#define PROTO_APPROVAL_H

#include <stdint.h>

#include "base/bytes.h"

struct approval {
    uint32_t needed, invalid;
    struct bytes *signed_by, *may_sign;
    size_t signed_count, may_sign_count;
};

#endif
