/* Target: the signed text of a snapshot, both raw and as edits of a valid one. */
#include <stddef.h>
#include <stdint.h>

#include "base/require.h"
#include "crypto/snapshot_note.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void round_trip(struct bytes text)
{
    struct snapshot_note first;
    struct snapshot_note second;
    struct buf again;
    if (failed(snapshot_note_parse(text, &first, NULL))) {
        return;
    }
    buf_init(&again, NOTE_BYTES_MAX);
    snapshot_note_put(&first, &again);
    require(again.size == text.size);
    require(!failed(snapshot_note_parse(buf_bytes(&again), &second, NULL)));
    require(memcmp(&first, &second, sizeof first) == 0);
    buf_done(&again);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct snapshot_note valid = {
        .index = INT64_MAX, .term = 3, .height = 97, .position = 1000};
    struct buf text;
    round_trip(bytes_of(data, size));
    buf_init(&text, NOTE_BYTES_MAX);
    snapshot_note_put(&valid, &text);
    for (size_t i = 0, at = 0; i + 1 < size; i += 2) {
        at = (at + data[i]) % text.size;
        text.data[at] = data[i + 1];
    }
    round_trip(buf_bytes(&text));
    buf_done(&text);
    return 0;
}
