#include "apps/formats/bank/orders.h"

#include <ctype.h>
#include <string.h>

#include "apps/formats/bank/sepa.h"
#include "base/scoped.h"

#define KEYS_ARENA ((size_t)1 << 30)

void match_index_orders(struct match_order *orders, size_t count, struct map *by_id,
                        struct map *by_batch)
{
    for (struct match_order *o = orders; o < orders + count; o++) {
        map_put(by_id, bytes_text(o->id), o);
        if (map_get(by_batch, bytes_text(o->batch)) == NULL) {
            map_put(by_batch, bytes_text(o->batch), o);
        }
    }
}

struct match_order *match_find_id(const struct map *in, struct bytes id)
{
    char capitals[SEPA_ID_SIZE];
    struct match_order *o = map_get(in, id);
    if (o != NULL || id.size >= sizeof capitals) {
        return o;
    }
    for (size_t i = 0; i < id.size; i++) {
        capitals[i] = (char)toupper(id.data[i]);
    }
    return map_get(in, bytes_of(capitals, id.size));
}

struct match_order *match_find_named(const struct map *in, const char *id, const char *text)
{
    struct match_order *o = match_find_id(in, bytes_text(id));
    for (const char *at = text; o == NULL && *at != '\0'; at += *at != '\0') {
        struct bytes word = bytes_of(at, strcspn(at, " /+:,;"));
        o = match_find_id(in, word);
        at += word.size;
    }
    return o;
}

/* ---- undone bookings ---- */

/* Such as REF#u1, REF#2v1 or REF#d. */
static bool is_named_as_undo(const struct match_booking *k)
{
    const char *marks = strchr(k->ref, '#');
    return k->undone && k->reverses == NULL && marks != NULL && strpbrk(marks, "uvd") != NULL;
}

static struct bytes likeness(const struct match_booking *k, int64_t cents, struct arena *a)
{
    const int stem = (int)strcspn(k->ref, "#");
    return bytes_text(arena_printf(a, "%.*s %lld %s", stem, k->ref, (long long)cents, k->who));
}

struct alike {
    struct match_booking *booking;
    struct alike *next;
};

/* Such an undo has the line, the party and the opposite amount of what it has reversed. */
static void pair_by_name(struct match_booking *bookings, size_t count)
{
    SCOPED(arena) a = arena_empty(KEYS_ARENA);
    SCOPED(map) reversed = {0};
    for (size_t i = count; i-- > 0;) {
        struct match_booking *k = &bookings[i];
        if (k->undone && !k->is_void && k->reverses == NULL && !is_named_as_undo(k)) {
            struct alike *one = arena_new(&a, 1, sizeof *one);
            one->booking = k;
            one->next = map_put(&reversed, likeness(k, k->cents, &a), one);
        }
    }
    for (struct match_booking *k = bookings; k < bookings + count; k++) {
        struct alike *one =
            is_named_as_undo(k) ? map_get(&reversed, likeness(k, -k->cents, &a)) : NULL;
        while (one != NULL && one->booking->is_void) {
            one = one->next;
        }
        if (one != NULL) {
            k->reverses = one->booking->ref;
            k->is_undo = k->is_void = one->booking->is_void = true;
        }
    }
}

void match_mark_void(struct match_booking *bookings, size_t count)
{
    SCOPED(map) undone = {0};
    for (struct match_booking *k = bookings; k < bookings + count; k++) {
        if (k->is_undo) {
            map_put(&undone, bytes_text(k->reverses), k);
        }
    }
    for (struct match_booking *k = bookings; k < bookings + count; k++) {
        k->is_void = k->is_undo || (k->undone && map_get(&undone, bytes_text(k->ref)) != NULL);
    }
    pair_by_name(bookings, count);
}
