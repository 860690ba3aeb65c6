/* Applies status reports (status.h) to orders. It reads and writes nothing.
 *
 * A rejected order becomes due again, so a wrong rejection collects or pays an amount twice. An
 * order is therefore rejected only if the report identifies it, and agrees with its amount and with
 * itself, and if no other report contradicts it (status_verdict.h). Everything else becomes a
 * note. */
#ifndef APPS_FORMATS_BANK_STATUS_MATCH_H
#define APPS_FORMATS_BANK_STATUS_MATCH_H

#include "apps/formats/bank/camt.h"
#include "apps/formats/bank/orders.h"

/* ISO's "reason not specified", for a rejection without a code of the order's own. */
#define STATUS_UNSPECIFIED_REASON "MS03"

enum status_note_kind {
    STATUS_NOTE_PROGRESS, /* accepted or pending */
    STATUS_NOTE_REJECTED, /* a whole file, with the bank's reason */
    STATUS_NOTE_PAYEE,    /* verification of payee could not confirm a name */
    STATUS_NOTE_FOREIGN,  /* about a file that these contracts have not ordered */
    STATUS_NOTE_EXPIRED,  /* about a file from before the retention floor */
    STATUS_NOTE_UNCLEAR,  /* somebody must decide */
};

struct status_note {
    enum status_note_kind kind;
    const char *file;
    const struct match_order *order; /* NULL for a note on a whole file or an unknown order */
    const char *batch;               /* if it only repeats the status of that batch; else NULL */
    const char *why;
};

struct status_match {
    struct status_note *notes; /* owned */
    size_t note_count;
    size_t report_count;
    const struct status_item **rejected_by; /* for each order, the item that rejects it, or NULL */
    bool *contradicted; /* for each order: its rejection or withdrawal does not stand */
    struct arena arena;
};

/* Adds the reports of c to the orders' `reports`. Sets `rejection` in the orders that they reject,
 * and clears it where they contradict it. The state of an order stays. Nothing is applied to a
 * batch that was due before `floor`: an order's id is its place in the batch, which changes when
 * others are deleted. */
void status_match_run(const struct camt *c, struct match_order *orders, size_t count, int32_t floor,
                      struct status_match *ret);

/* Accepts an all-zero struct. */
void status_match_done(struct status_match *s);

#endif
