/* Folded postings and records of arbitrary bytes, as another node's checkpoint may hold them: each
 * value of a run that opens is the same in whatever order they are asked for. */
#include <stddef.h>
#include <stdint.h>

#include "base/require.h"
#include "ledger/tables/postings_fold.h"
#include "ledger/tables/records_fold.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 2) {
        return 0;
    }
    const struct kv_folded folded = {data[0], 1U + data[1], bytes_of(data + 2, size - 2)};
    const struct kv_folding *f = data[0] % 2 == 0 ? &POSTINGS_FOLDING : &RECORDS_FOLDING;
    void *forward = f->open(&folded);
    if (forward == NULL) {
        return 0;
    }
    void *backward = f->open(&folded);
    for (uint32_t i = 0; i < folded.count; i++) {
        (void)f->value(forward, i);
    }
    for (uint32_t i = folded.count; i > 0; i--) {
        require(bytes_equal(f->value(backward, i - 1), f->value(forward, i - 1)));
    }
    f->close(forward);
    f->close(backward);
    return 0;
}
