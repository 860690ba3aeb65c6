/* Target: chunks_watch_decode of a stream of replies, each behind one byte of length. An entry that
 * came in chunks has exactly the announced size, and no more than that is ever held. */
#include "base/require.h"
#include "proto/chunks.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct chunks c;
    struct arena a;
    chunks_init(&c);
    arena_init(&a, 1 << 20);
    for (size_t at = 0; at < size && data[at] < size - at; at += 1U + data[at]) {
        struct watch_reply *r = NULL;
        arena_reset(&a);
        if (!failed(chunks_watch_decode(&c, bytes_of(data + at + 1, data[at]), &a, &r, NULL))) {
            require(r->digest.size == 0 || r->digest.size == 32);
            require(r->effects_size == 0 || r->entry_count == 0 ||
                    r->entries[0].effects.size == r->effects_size);
        }
        require(c.effects.size <= c.size && !c.effects.overflow);
    }
    arena_done(&a);
    chunks_done(&c);
    return 0;
}
