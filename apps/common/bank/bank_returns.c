#include "apps/common/bank/bank_returns.h"

#include <stdio.h>

#include "base/require.h"

enum { CODE_LENGTH = 4 };

static const char *file_name(struct bank_tables *b, const char *order)
{
    return arena_printf(&b->arena, "returns/%s", order);
}

static err read_stored(struct bank_tables *b, struct match_order *o)
{
    char path[PATH_MAX];
    char code[CODE_LENGTH + 1];
    if (!folder_find(&b->folder, file_name(b, o->id), path)) {
        return err_ok();
    }
    FILE *file = fopen(path, "re");
    size_t size = 0;
    if (file != NULL) {
        size = fread(code, 1, sizeof code, file);
        (void)fclose(file);
    }
    if (size != CODE_LENGTH) {
        return err_fail(&b->session.why, ERR_IO,
                        "%s is unreadable or damaged; delete it and import the statement with the "
                        "return again",
                        path);
    }
    o->return_code = arena_text(&b->arena, bytes_of(code, size));
    return err_ok();
}

err bank_returns_read(struct bank_tables *b)
{
    struct map by_ref;
    err e = bank_tables_read_bookings(b);
    e = err_is(e, ERR_DENIED) ? err_ok() : e; /* another party may book the statements */
    map_init(&by_ref, 0, 0);
    for (size_t i = 0; i < b->booking_count; i++) {
        map_put(&by_ref, bytes_text(b->bookings[i].ref), &b->bookings[i]);
    }
    for (size_t i = 0; i < b->order_count && !failed(e); i++) {
        struct match_order *o = &b->orders[i];
        const struct match_booking *k = map_get(&by_ref, bytes_text(o->ref));
        if (k != NULL && k->return_code != NULL) {
            o->return_code = k->return_code;
        } else if (o->state == MATCH_BOOKED && (k == NULL || k->undone)) {
            e = read_stored(b, o);
        }
    }
    map_done(&by_ref);
    return e;
}

err bank_returns_store(struct bank_tables *b, const char *order, const char *code)
{
    char path[PATH_MAX];
    require(strlen(code) == CODE_LENGTH);
    if (folder_find(&b->folder, file_name(b, order), path)) {
        return err_ok();
    }
    TRY(folder_lock(&b->folder, &b->session.why));
    return folder_put(&b->folder, file_name(b, order), bytes_text(code), &b->session.why);
}
