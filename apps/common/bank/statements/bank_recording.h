/* The first act of an import: it reads the lines that the files and words concern, and adds the
 * files' new ones in memory (apps/formats/bank/lines.h). */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_RECORDING_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_RECORDING_H

#include "apps/common/bank/statements/bank_kept.h"

struct bank_recording {
    /* Set by the caller. */
    int32_t replace_from; /* NO_DAY: none */
    bool skips_gap;
    bool lists_assigned; /* so it needs the lines of the last months */

    struct line_outcome outcome;
    struct line_list unstated; /* owned: entries of notifications that no statement has */
    struct download *downloads;
    size_t download_count;
};

/* Sets the lines of `m`, which has its words. A conflict is in the outcome, and is no failure. */
err bank_recording_run(struct bank_recording *r, struct bank_kept *kept,
                       struct match *m) ERR_MUST_USE;

/* Says what conflicts and how to go on. Returns the same as a new object. */
json_t *bank_recording_report_conflict(const struct bank_recording *r, struct bank_account *a);

/* A new array of {day, amount, name, iban, text, file?}. */
json_t *bank_recording_rows_json(struct bank_tables *b, struct line_list rows);

/* Prints such an array, or one of lines, for people. */
void bank_recording_print_rows(const json_t *rows, const char *label);

void bank_recording_done(struct bank_recording *r);

#endif
