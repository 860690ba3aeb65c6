#include "apps/formats/bank/match_transfers.h"

#include "apps/formats/bank/match_payer.h"
#include "base/mem.h"

enum { GROWTH = 256 };

bool match_is_transfer(const struct match *m, const struct camt_payment *p)
{
    for (size_t i = 0; i < m->own_iban_count; i++) {
        if (strcmp(m->own_ibans[i], p->iban) == 0) {
            return true;
        }
    }
    return false;
}

void match_take_transfer(struct match *m, const struct line *l)
{
    /* The office may be passing on a payment that it has not booked from the other account. */
    struct camt_payment text_only = *l->payment;
    text_only.iban[0] = '\0';
    const char *who = l->cents > 0 ? match_payer(m, &text_only).who : NULL;
    if (who != NULL) {
        match_ask(m, l,
                  arena_printf(
                      &m->arena,
                      "it comes from another account of this contract, but its text names %s", who),
                  NULL);
        return;
    }
    if (m->transfer_count % GROWTH == 0) {
        m->transfers = mem_resize(m->transfers, m->transfer_count + GROWTH, sizeof *m->transfers);
    }
    m->transfers[m->transfer_count++] = (struct match_transfer){
        .booking = {.ref = l->ref, .cents = l->cents, .day = l->day}, .iban = l->payment->iban};
    m->skipped_cents += l->cents;
}
