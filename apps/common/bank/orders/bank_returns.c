#include "apps/common/bank/orders/bank_returns.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/common/bank/orders/bank_old_ids.h"
#include "apps/common/bank/orders/bank_rejections.h"
#include "apps/common/directory/expired_bank_notes.h"
#include "apps/formats/bank/returns.h"
#include "base/require.h"
#include "base/scoped.h"

static const char *file_name(struct bank_tables *b, const char *order)
{
    return arena_printf(&b->arena, RETURNS_FOLDER "%s", order);
}

static err read_stored(struct bank_tables *b, struct match_order *o)
{
    char path[PATH_MAX];
    char code[RETURN_CODE_LENGTH + 1];
    if (o->id[0] == '\0' || !folder_find(&b->folder, file_name(b, o->id), path)) {
        return err_ok();
    }
    bool is_hers = false;
    TRY(bank_old_ids_is_true(b, o, &is_hers));
    if (!is_hers) {
        return err_ok();
    }
    FILE *file = fopen(path, "re");
    size_t size = 0;
    if (file != NULL) {
        size = fread(code, 1, sizeof code, file);
        (void)fclose(file);
    }
    if (size != RETURN_CODE_LENGTH) {
        return err_fail(&b->session.why, ERR_IO,
                        "%s is unreadable or damaged; restore it, or delete it and state the "
                        "reason with `concordat bank withdraw --reason`",
                        path);
    }
    o->return_code = arena_text(&b->arena, bytes_of(code, size));
    return err_ok();
}

static struct bytes likeness(struct bank_tables *b, const char *who, int64_t cents)
{
    return bytes_text(arena_printf(&b->arena, "%lld %s", (long long)cents, who));
}

struct returned {
    const struct match_booking *booking;
    struct returned *next;
};

/* If the bank executes a withdrawn order, it is booked as her own payment, which may come back. */
static void find_own_payments(struct bank_tables *b, struct map *returned_by_ref)
{
    SCOPED(map) alike = {0};
    struct bytes ref;
    void *value = NULL;
    for (size_t at = 0; map_next(returned_by_ref, &at, &ref, &value);) {
        struct returned *one = arena_new(&b->arena, 1, sizeof *one);
        one->booking = value;
        one->next = map_put(&alike, likeness(b, one->booking->who, one->booking->cents), one);
    }
    for (struct match_order *o = b->orders; o < b->orders + b->order_count && alike.count > 0;
         o++) {
        const struct returned *one =
            o->state == MATCH_WITHDRAWN ? map_get(&alike, likeness(b, o->who, o->cents)) : NULL;
        while (one != NULL && abs(one->booking->day - o->due) >= LINE_WEEK) {
            one = one->next;
        }
        if (one != NULL) {
            o->ref = one->booking->ref;
            o->return_code = return_code_prefer(one->booking->return_code, o->return_code);
        }
    }
}

err bank_returns_read(struct bank_tables *b)
{
    SCOPED(map) by_ref = {0};
    SCOPED(map) unordered = {0};
    TRY(bank_rejections_read(b));
    for (struct match_booking *k = b->bookings; k < b->bookings + b->booking_count; k++) {
        map_put(&by_ref, bytes_text(k->ref), k);
        if (k->undone && !k->is_void && k->reverses == NULL) {
            map_put(&unordered, bytes_text(k->ref), k);
        }
    }
    for (struct match_order *o = b->orders; o < b->orders + b->order_count; o++) {
        const struct match_booking *k = map_get(&by_ref, bytes_text(o->ref));
        if (k != NULL && k->return_code != NULL) {
            o->return_code = k->return_code;
        } else if (o->state != MATCH_BOOKED || k == NULL || k->undone) {
            TRY(read_stored(b, o));
        }
        o->return_code = return_code_prefer(o->return_code, o->rejection);
        if (o->state == MATCH_BOOKED) {
            (void)map_remove(&unordered, bytes_text(o->ref));
        }
    }
    find_own_payments(b, &unordered);
    return err_ok();
}
