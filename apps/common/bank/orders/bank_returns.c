#include "apps/common/bank/orders/bank_returns.h"

#include <stdio.h>

#include "apps/common/bank/orders/bank_old_ids.h"
#include "apps/common/bank/orders/bank_rejections.h"
#include "apps/common/directory/expired_bank_notes.h"
#include "apps/formats/bank/returns.h"
#include "base/require.h"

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
                        "%s is unreadable or damaged; import the statement with the "
                        "return again",
                        path);
    }
    o->return_code = arena_text(&b->arena, bytes_of(code, size));
    return err_ok();
}

err bank_returns_read(struct bank_tables *b)
{
    struct map by_ref;
    err e = bank_rejections_read(b);
    map_init(&by_ref, 0, 0);
    for (size_t i = 0; i < b->booking_count; i++) {
        map_put(&by_ref, bytes_text(b->bookings[i].ref), &b->bookings[i]);
    }
    for (size_t i = 0; i < b->order_count && !failed(e); i++) {
        struct match_order *o = &b->orders[i];
        const struct match_booking *k = map_get(&by_ref, bytes_text(o->ref));
        if (k != NULL && k->return_code != NULL) {
            o->return_code = k->return_code;
        } else if (o->state != MATCH_BOOKED || k == NULL || k->undone) {
            e = read_stored(b, o);
        }
        o->return_code = return_code_prefer(o->return_code, o->rejection);
    }
    map_done(&by_ref);
    return e;
}

/* If another party orders, the read policy may hide the bookings from her. */
static bool orderer_books(const struct rules_program *p)
{
    const struct rules_event_facts *order = rules_program_event_find(p, bytes_text("bank_order"));
    const struct rules_event_facts *back = rules_program_event_find(p, bytes_text("bank_returned"));
    return order != NULL && back != NULL && order->signer_count == 1 && back->signer_count == 1 &&
           bytes_equal(order->signers[0], back->signers[0]);
}

/* Whether an export will find the code there. An earlier version of the contract may have booked
 * the return without it. */
static bool is_on_ledger(const struct bank_tables *b, const struct match_order *o)
{
    if (o->state != MATCH_BOOKED || !orderer_books(law_today(&b->law))) {
        return false;
    }
    for (size_t i = 0; i < b->booking_count; i++) {
        if (b->bookings[i].undone && strcmp(b->bookings[i].ref, o->ref) == 0) {
            return b->bookings[i].return_code != NULL;
        }
    }
    return true;
}

err bank_returns_store(struct bank_tables *b, const struct match_order *o)
{
    require(strlen(o->return_code) == RETURN_CODE_LENGTH);
    if (is_on_ledger(b, o)) {
        return err_ok();
    }
    TRY(folder_lock(&b->folder, &b->session.why));
    return folder_put(&b->folder, file_name(b, o->id), bytes_text(o->return_code), &b->session.why);
}
