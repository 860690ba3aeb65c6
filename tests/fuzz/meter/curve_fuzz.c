/* Target: curve_parse. Shares stay within the energy, and a printed curve reads back the same. */
#include <string.h>

#include "apps/energy/meter/curve.h"
#include "base/arena.h"
#include "base/require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct curve_slot slots[CURVE_SLOTS_MAX];
    struct curve_slot again[CURVE_SLOTS_MAX];
    struct arena a;
    struct buf text;
    arena_init(&a, SIZE_MAX / 2);
    buf_init_in(&text, &a, SIZE_MAX / 2);
    curve_parse(arena_text(&a, bytes_of(data, size)), slots);
    for (const struct curve_slot *s = slots; s < slots + CURVE_SLOTS_MAX; s++) {
        require(s->energy == CURVE_NONE ? s->local == CURVE_NONE : s->local >= 0);
        require(s->local <= s->energy && s->energy <= CURVE_MWH_MAX);
    }
    curve_print(slots, &text);
    curve_parse(arena_text(&a, buf_bytes(&text)), again);
    require(memcmp(slots, again, sizeof slots) == 0);
    arena_done(&a);
    return 0;
}
