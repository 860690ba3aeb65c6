#include "apps/common/bank/bank_holds.h"

#include <stdlib.h>

#include "apps/common/bank/bank_history.h"
#include "clients/core/rows.h"

static void note_return(void *ctx, struct table_row *row)
{
    bool *any = ctx;
    *any = *any || field_true(row, "undone");
}

static err check_people(struct bank_history *history, const struct people *people, json_t *held)
{
    const struct bank_tables_batch next = {.collects = true, .made_s = BANK_NOT_ORDERED};
    for (size_t i = 0; i < people->count; i++) {
        const struct sepa_holder account = holders_account(&people->list[i]);
        struct bank_past past;
        TRY(bank_history_of(history, &account, &next, &past));
        if (past.hold != NULL) {
            json_object_set_new(held, account.party, json_true());
        }
    }
    return err_ok();
}

/* The tables borrow the archive's connection, contract and folder, but have their own buffers. */
static err find_held(struct archive *archive, const struct people *people, json_t *held)
{
    struct law *law = archive->request.law;
    struct session *s = law->session;
    struct bank_history history;
    struct bank_tables b = {.folder = *archive->request.folder,
                            .session = {.client = s->client, .clock = s->clock},
                            .law = *law,
                            .issuer = archive->request.issuer};
    arena_init(&b.arena, SIZE_MAX / 2);
    buf_init(&b.session.request, s->request.size_max);
    err e = bank_history_read(&b, archive, &history);
    e = failed(e) ? e : check_people(&history, people, held);
    if (failed(e) && b.session.why.text[0] != '\0') {
        s->why = b.session.why;
    }
    *law = b.law; /* with any older versions that were fetched */
    bank_history_done(&history);
    free(b.batches);
    free(b.orders);
    free(b.bookings);
    buf_done(&b.session.request);
    arena_done(&b.arena);
    return e;
}

err bank_holds_read(struct archive *archive, const struct people *people, struct bank_holds *ret)
{
    const struct law *law = archive->request.law;
    bool returned = false;
    struct rows rows;
    const struct table_scan scan = {law->programs[0], "bank_entry", NULL,
                                    ROWS_OPTIONAL,    note_return,  &returned};
    *ret = (struct bank_holds){.parties = json_object()};
    TRY(rows_for_each(law->session, &scan, archive->request.local, &rows));
    if (!returned) {
        return err_ok();
    }
    ret->unknown = !archive->as_issuer;
    const err e = ret->unknown ? err_ok() : find_held(archive, people, ret->parties);
    ret->unknown = ret->unknown || err_is(e, ERR_DENIED);
    return ret->unknown ? err_ok() : e;
}
