/* Target: the nodes and CAs that a recovery document names. */
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "base/require.h"
#include "ledger/state/recovery.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct recovery r = {.epoch = 2};
    struct errtext why;
    if (!failed(recovery_nodes_read(bytes_of(data, size), &r, &why))) {
        struct buf again;
        buf_init(&again, ARGS_BYTES_MAX);
        recovery_args(&r, &again);
        require(memmem(again.data, again.size, data, size) != NULL);
        buf_done(&again);
    }
    const err e = recovery_cas_read(bytes_of(data, size), &r, &why);
    require(failed(e) || r.ca_count <= RECOVERY_CAS_MAX);
    return 0;
}
