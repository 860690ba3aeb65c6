/* Target: any file as a layout of key files, which then writes an hour of two meters. */
#include "apps/energy/keys/key_text.h"
#include "tests/fuzz/energy/memory_file.h"

enum { SLOTS = 4, MARCH_1 = 20878, BYTES_MAX = 1 << 20 };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    int64_t made[SLOTS] = {0, 3, 7, 1};
    int64_t shares[SLOTS] = {0, 1, 7, 0};
    struct key_column columns[] = {{"1", true, made}, {"2", false, shares}};
    const struct key_table table = {.first_day = MARCH_1,
                                    .day_count = 31,
                                    .start_s = (int64_t)MARCH_1 * 86400,
                                    .slot_count = SLOTS,
                                    .totals = made,
                                    .columns = columns,
                                    .column_count = 2};
    const struct memory_file input = memory_file_of(bytes_of(data, size));
    struct key_layout layout;
    struct errtext why;
    struct arena arena;
    struct buf text;
    arena_init(&arena, (size_t)64 * BYTES_MAX);
    buf_init(&text, BYTES_MAX);
    if (!failed(key_layout_load(input.path, &arena, &layout, &why))) {
        const struct key_file file = {&layout, &table, "x", layout.per_producer ? columns : NULL};
        require(key_file_text(&file, &text).periods > 0);
        key_file_name(&file, &text);
    }
    buf_done(&text);
    arena_done(&arena);
    (void)close(input.fd);
    return 0;
}
