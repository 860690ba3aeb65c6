/* An office for tests: a ledger in memory, and imports into it.
 *
 * Each import reads the ledger afresh, and only as far back as `concordat bank import` does. Its
 * steps are applied under the rules of the module `bank`, and one that the contract would refuse
 * fails the cmocka test. As in the directory, only the details of what waits or was decided are
 * kept. */
#ifndef TESTS_UNIT_APPS_FORMATS_BANK_OFFICE_H
#define TESTS_UNIT_APPS_FORMATS_BANK_OFFICE_H

#include "apps/formats/bank/match.h"
#include "base/buf.h"

/* A row of bank_entry or, without a `who`, of bank_aside. */
struct office_share {
    struct match_booking booking;
    enum share_kind kind;
    const char *booked_as;
    struct match_order *order; /* that it carries out */
    bool is_gone;              /* it is undone, or is an undo */
    bool is_decided;           /* by a word */
    struct office_line *line;
    struct office_share *next; /* of its line */
};

struct office_line {
    const char *name;
    int32_t day;
    int64_t cents, rest;
    char digest[LINE_DIGEST_SIZE];
    bool is_mixed, is_struck;
    struct office_share *shares;
    size_t first_payment; /* in the struct camt that it was recorded from */

    /* In the directory. */
    struct camt_payment *payments; /* owned */
    size_t payment_count;
    bool is_itemized, waits;
};

struct office_request {
    int32_t replace_from; /* 0: none */
    struct match_word *words;
    size_t word_count;
    bool has_only_first; /* contract; the office must have no orders */
};

struct office_waiting {
    struct office_line *line;
    const char *name, *why, *suggestion;
    int64_t cents;
    uint32_t part;
    bool is_rest;
    const char **named;
    size_t named_count;
};

/* Valid until the next import. */
struct office_result {
    enum line_conflict_kind conflict;
    int32_t conflict_day, replace_from;
    const char *failure; /* of a word */
    size_t recorded, struck, unknown, expired, steps;
    bool changes_account;
    struct office_waiting *waiting;
    size_t waiting_count;
    const char *told; /* the steps and what waits, each ending in ';'; or the failure */
};

struct office {
    /* Set by the test. With two contracts, the first holds the lines. */
    struct match_contract contracts[2];
    size_t contract_count;
    const char *fees, *own_iban, *salt;
    bool skips_fees;
    bool is_quiet; /* results have no `told` */
    int32_t floor;
    const struct match_aside *skips;
    size_t skip_count;

    struct line_state state;
    struct office_line *lines;
    struct office_share *shares;
    struct match_order *orders;
    size_t line_count, share_count, order_count;
    struct office_result result;

    /* Private. */
    size_t capacity;
    struct map by_name, by_ref, kept;
    struct arena arena, scratch;
};

/* It has room for `capacity` lines, as many orders, and four times as many shares. */
void office_init(struct office *o, size_t capacity);
void office_done(struct office *o);

/* Copies its texts. */
struct match_order *office_order(struct office *o, struct match_order order);

/* Books without a line, as a person or release 0.6 does. `order` may be NULL. */
struct office_share *office_book(struct office *o, struct match_booking k,
                                 struct match_order *order);

/* False if it is refused, which changes nothing. `c` is NULL for an import without files. */
bool office_import(struct office *o, const struct camt *c, struct office_request request);

/* The same for the texts of files, which form feeds separate. `files` may be NULL. */
bool office_import_text(struct office *o, const char *files, struct office_request request);

/* As if the next import had another directory with the same salt. */
void office_forget_details(struct office *o);

/* NULL if there is none. */
struct office_share *office_share(const struct office *o, const char *ref);

/* The sum of her bookings. */
int64_t office_total(const struct office *o, const char *who);

#endif
