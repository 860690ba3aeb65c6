/* Records the lines of bank statements once, and detects duplicates, conflicts and gaps
 * (docs/reference/bank-statements.md). It knows no party, order or booking, and does no I/O.
 *
 * A line is never recognized by its reference or its text, since banks change both. The lines of
 * each day and amount are counted, and a digest of the texts only tells which of them are new.
 * Cents above zero came in. */
#ifndef APPS_FORMATS_BANK_LINES_H
#define APPS_FORMATS_BANK_LINES_H

#include "apps/formats/bank/camt.h"

enum {
    LINE_NAME_SIZE = 33,
    LINE_REF_SIZE = 41, /* of a share */
    LINE_DIGEST_SIZE = 13,
    LINE_WEEK = 7, /* two formats date one line fewer days apart than this */
};

/* What a file has shown of a line. The ledger has none of it. */
struct line_details {
    const struct camt_payment *payments; /* of an itemized line, perhaps only those that wait */
    size_t count;                        /* 0: nothing is known */
    bool is_itemized;
    const char *file; /* may be NULL */
};

struct bank_line {
    const char *name;             /* of a new line: NULL until match_run */
    const char *bank_ref;         /* of a new line: what it should be called, or NULL */
    struct line_account *account; /* NULL: it stands for bookings that have no line */
    int32_t day;
    int64_t cents, rest; /* rest: what is not assigned */
    char digest[LINE_DIGEST_SIZE];
    bool is_mixed; /* it has payments in both directions */
    bool is_struck;
    struct line_details details;

    /* Of this import. */
    bool is_new, is_in_files;
    bool is_kept;           /* new, from an entry that release 0.6 has kept under `bank_ref` */
    bool lacks_contracts;   /* an import of more contracts has recorded it */
    int64_t first_rest;     /* with which a new line is recorded */
    struct bank_line *twin; /* private */

    /* Private to the matcher. */
    struct share *shares;
    const char *booked_in; /* another contract that has had a share, or NULL */
    bool is_linked;        /* bookings without a line: a line is assigned to them */
    bool is_reserved;      /* a word on it has to wait for the keys of other lines */
    size_t recalled_max;   /* the room in details.payments, if the matcher has allocated them */
};

/* Sorted by day, amount and digest. */
struct line_list {
    struct bank_line **at;
    size_t count;
};

/* At the end of that day. */
struct line_balance {
    int32_t day;
    int64_t cents;
};

/* A row of the table bank_account. */
struct line_state {
    char source[CAMT_SOURCE_SIZE]; /* "": no statement is recorded */
    int32_t since;                 /* earlier days came from another source */
    int32_t first_day;             /* that a statement has covered */
    bool has_balances;
    struct line_balance opening, closing; /* the bank's first and latest */
    int64_t gap, skipped_gap;
};

/* The lines in memory must include all from a week before the first day of any download, and those
 * after the closing balance if a download has balances. */
struct line_account {
    const char *id, *revision;
    size_t contract; /* that holds its lines */
    int32_t floor;   /* earlier lines may be deleted */
    struct line_state state;
    bool is_changed;
    struct line_list lines;  /* owned; without the struck ones */
    struct line_list struck; /* owned; by this import, in no order */
    int64_t unread_cents;    /* private: of the lines between the balances that are not in memory */
};

/* The rows of one file, or of statements that continue each other within a day. */
struct download {
    const char *file, *source;
    int32_t first, last;
    bool has_balances;
    bool opens_on_first; /* its opening balance is dated that day, and not an earlier one */
    int64_t opening;
    struct line_list rows;
};

enum line_conflict_kind {
    LINE_NO_CONFLICT,
    LINE_DAY_DIFFERS, /* the file lacks lines of the day, or does not show which are new */
    LINE_PART_OF_DAY, /* it may begin within its first day */
    LINE_NO_SEAM,     /* it has another source, and no day shows that both agree */
};

/* The lists refer to the account and the download. */
struct line_conflict {
    enum line_conflict_kind kind;
    const struct download *download;
    int32_t day;
    int32_t replace_from; /* the day to propose */
    struct line_list recorded, rows;
};

struct line_outcome {
    struct line_conflict conflict;
    struct line_list unknown; /* owned: rows that are only compared, and have no line */
    size_t expired_count;     /* rows before the floor */
};

/* The state of an account that has no row. */
struct line_state lines_new_state(void);

/* Adds a line that was read from the ledger, or converted. lines_begin must follow. */
void lines_add(struct line_account *a, struct bank_line *line);
void lines_begin(struct line_account *a);

void lines_append(struct line_list *list, struct bank_line *line);
void lines_sort(struct line_list list);
struct line_list lines_between(struct line_list list, int32_t first, int32_t last);
struct line_list lines_equal_to(struct line_list list, int32_t day, int64_t cents);

/* The last day of which the account has a line or a balance. */
int32_t lines_last_day(const struct line_account *a);

/* Adds the download's new rows to the account, and gives known lines its details. From the day
 * `replace_from` on, unless that is NO_DAY, it strikes the lines that the download lacks. Returns
 * false for a conflict; nothing of the account may then be stored. */
bool lines_record(struct line_account *a, const struct download *d, int32_t replace_from,
                  struct line_outcome *outcome);

/* Computes the gap, after the last download. */
void lines_end(struct line_account *a);

/* Whether the line lies between the account's balances, so that it counts for the gap. */
bool lines_is_balanced(const struct line_account *a, const struct bank_line *line);

/* Whether money is missing between the balances, and nobody has accepted that. */
bool lines_has_gap(const struct line_state *s);

void lines_done(struct line_account *a);

#endif
