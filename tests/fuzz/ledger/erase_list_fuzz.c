/* Target: the positions of `erase_list`. An accepted list ascends and has one entry per field. */
#include "base/require.h"
#include "ledger/governance/govern_erase_list.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct erase_list list = {0};
    if (!govern_erase_list_parse(bytes_of(data, size), &list)) {
        return 0;
    }
    size_t fields = 1;
    for (size_t i = 0; i < size; i++) {
        fields += data[i] == ',';
    }
    require(list.count == fields);
    for (size_t i = 1; i < list.count; i++) {
        require(list.positions[i - 1] < list.positions[i]);
    }
    return 0;
}
