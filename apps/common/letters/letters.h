/* Form letters from a contract's data. `letter write` handles options, people and files; a
 * letter kind reads the ledger and composes each letter between letters_begin and letters_end. */
#ifndef APPS_COMMON_LETTERS_LETTERS_H
#define APPS_COMMON_LETTERS_LETTERS_H

#include "apps/common/letters/issuing.h"
#include "apps/formats/document/payment.h"
#include "cli/common/law.h"
#include "cli/common/option_values.h"
#include "cli/common/session.h"

struct document_output;
struct letter_queue;
struct table_scan;

struct letters {
    struct session session; /* errors go to session.why */
    const char *contract, *kind;
    struct law law;
    const char *selection;   /* the command's third argument, such as a year, or NULL */
    int32_t date;            /* --date, or today in the contract's time zone */
    struct option_values to; /* the recipients; empty: all */
    bool local;              /* a follower may answer */
    bool date_given;
    bool overdue;             /* only to those with an overdue amount */
    struct issuing issuing;   /* has the sender and the people list */
    struct issuing_plan plan; /* of the current letter */
    int64_t total_cents;      /* a kind adds each letter's amount, for the summary */
    struct document document;
    /* Private. */
    char first_unaddressed[PEOPLE_CELL_MAX];
    size_t unaddressed;
    struct arena arena;
    struct locale locale;
    struct document_output *output;
    struct letter_queue *queue; /* while letters_write runs */
};

struct letter_kind {
    const char *name;   /* "tax-notice" */
    const char *sender; /* a role in the contract's header */
    err (*write)(struct letters *l);
    bool names_others; /* than sender and recipient */
};

/* Adds the letters of a kind to l->output. */
err letters_write(struct letters *l, const struct letter_kind *kind) ERR_MUST_USE;

/* Whether --to is absent or names this party. */
bool letters_wanted(const struct letters *l, const char *party);

/* Reads a table of the contract; scan.program is set here. */
err letters_read(struct letters *l, struct table_scan scan) ERR_MUST_USE;

struct letter {
    struct archive_id id;
    /* What else it shows of the ledger, or NULL. Each change makes a new version of the letter. */
    const char *state;
    /* A part of the state that shows only in the payments, as in " debited="; or NULL. */
    const char *unprinted;
    bool asks_payment;
    const struct dues_case *dues; /* or NULL. Other payments also make a new version */
};

/* Starts l->document with letterhead, address and date, which are the archived ones for a reprint.
 * It and its arena last until letters_end. Fails like issuing_find. */
err letters_begin(struct letters *l, const struct letter *letter) ERR_MUST_USE;

/* The payments as a letter's record has them. NULL if a method is unknown. */
const char *letters_payments_text(const struct dues_case *c, struct arena *a);

/* Whether such a text has a debit of this order's amount, and promises no later day for it. */
bool letters_announces_debit(const char *text, const struct payment *order, struct arena *a);

/* Whether it has a debit after the day `last_debit` whose own day cannot be met now. */
bool letters_announces_missed_debit(const char *text, int32_t last_debit,
                                    const struct dues_means *means, int32_t today);

/* Whether it has a payment with that method. The text may be NULL. */
bool letters_has_method(const char *text, enum payment_method method, struct arena *a);

/* For a letter that would not be issued today, but can still be reprinted. */
err letters_is_archived(struct letters *l, const struct archive_id *id, bool *ret) ERR_MUST_USE;

/* As of the current letter's issue: its date, a third party's name, and a day that may change. */
int32_t letters_date(const struct letters *l);
const char *letters_name(struct letters *l, const char *party);
int32_t letters_keep_day(struct letters *l, const char *name, int32_t day);

/* Appends the sender's note and queues the letter. `name` is unique and names its files. */
err letters_end(struct letters *l, const char *name) ERR_MUST_USE;

#endif
