/* Access to the contract tables and events that `concordat bank` uses (docs/reference/bank.md). */
#ifndef APPS_COMMON_BANK_TABLES_BANK_TABLES_H
#define APPS_COMMON_BANK_TABLES_BANK_TABLES_H

#include <jansson.h>

#include "apps/common/bank/tables/bank_holders.h"
#include "apps/common/bank/tables/bank_schema.h"
#include "apps/common/bank/tables/bank_window.h"
#include "apps/common/directory/folder.h"
#include "apps/formats/bank/match.h"
#include "cli/common/law.h"
#include "cli/common/unsigned.h"
#include "clients/core/request.h"

/* One bank_order takes a bounded list, so the contract records a large batch in parts: NAME,
 * NAME~0001 and so on. No SEPA identifier contains '~', so no batch has the name of a part. */
#define BANK_PART_FORMAT "%s~%04zu"
enum {
    BANK_AHEAD_DAYS_MAX = 366,     /* from an order to its due day */
    BANK_PARTS_MAX = 10000,        /* four digits */
    BANK_PART_ORDERS_MAX = 1000,   /* order numbers reserved for each part */
    BANK_BATCH_ORDERS_MAX = 999999 /* banks take six digits in NbOfTxs */
};

/* The `made_s` of a batch that is only planned. */
#define BANK_NOT_ORDERED INT64_MAX

/* One file, with all its parts. */
struct bank_tables_batch {
    const char *name;
    bool collects;
    int32_t due;
    int64_t made_s;
    size_t first, count; /* orders */
    bool has_issued_ids; /* see bank_old_ids.h */
    bool is_guessed;     /* from its name; `made_s` is then the latest possible time */
};

struct bank_settings {
    const char *contract;
    /* Each may be NULL. */
    const char *directory; /* see folder_open */
    const char *own;       /* whose row has the contract's account; default: the signer */
    const char *signer;    /* default: the party that the contract names */
    const char *only;      /* the one party whose orders and invoices are needed */
    bool local;            /* a follower may answer */
    bool needs_people;
    bool records;         /* or previews that, so ledger and contract must be up to date */
    bool imports;         /* so the contract must also record lines */
    bool shares_account;  /* with another contract, so its list and `own` may be missing */
    bool for_orders;      /* only the list of the party that signs orders will do */
    bool keeps_version;   /* of the list, in the directory */
    bool writes_unsigned; /* requests go to a file instead of the ledger */
    bool json;
};

struct bank_tables {
    struct bank_settings settings;
    struct folder folder;
    struct session session;
    struct law law;
    struct arena arena;
    struct signers keys; /* read so far */
    struct unsigned_requests unsent;
    const char *issuer; /* whose list it is, if one is needed */
    struct holders holders;
    const struct sepa_holder *own;
    struct bank_schema schema;
    struct bank_window window;
    /* The arrays are owned; their texts are in the arena. */
    struct bank_tables_batch *batches;
    struct match_order *orders;
    struct match_booking *bookings;
    const char **known;
    size_t batch_count, order_count, booking_count, known_count;
    int32_t floor; /* of retention, once it is known */
    bool knows_floor;
    bool reads_visible;    /* see bank_visible.h */
    bool knows_all;        /* otherwise `known` has only the current ones */
    bool filtered;         /* `known` may lack names from rows that the profile may not read */
    bool has_closed_table; /* or from a whole table */
    struct map recorded;   /* those of `known` whom the tables name */
};

struct bank_tables_event {
    struct bank_tables *contract; /* NULL for the contract that sends the event */
    const char *action;
    json_t *args;        /* bank_tables_send takes the reference */
    bool with_next;      /* both or none */
    bool is_required;    /* whoever signs the file of --out stops if it is rejected */
    const char *refusal; /* set by bank_tables_send; NULL if the event was accepted */
};

/* Fetches the contract and, if needed, the people list. The caller has set `settings` and opened
 * `session`, and calls bank_tables_close whatever the result. */
err bank_tables_load(struct bank_tables *b) ERR_MUST_USE;

/* Loads the people list of tables that were loaded without it. */
err bank_tables_load_people(struct bank_tables *b) ERR_MUST_USE;

/* Returns NULL if the settings name no signer, and the version in force does not name exactly
 * one. */
const char *bank_tables_signer(struct bank_tables *b, const char *action);

/* False if the event's signer is another party than the one of the contract's signers for which
 * this profile acts. */
bool bank_tables_may_sign(struct bank_tables *b, const char *action);

/* Frees all; says the failure and returns its exit code, or else the given one. */
int bank_tables_close(struct bank_tables *b, err e, int code);

bool bank_tables_has(const struct bank_tables *b, const char *table);

/* Calls `take` for every row of a table, if the contract has that table. */
err bank_tables_each_row(struct bank_tables *b, const char *table, bank_tables_on_row *take,
                         void *ctx) ERR_MUST_USE;

/* The same for some rows, or for a table that another contract has. */
struct rows_request bank_tables_rows_of(const char *contract, const char *table);
err bank_tables_query(struct bank_tables *b, struct rows_request request, bank_tables_on_row *take,
                      void *ctx) ERR_MUST_USE;

/* Adds a condition. `value` may be NULL. */
struct rows_request bank_tables_where(struct bank_tables *b, struct rows_request q,
                                      const char *field, enum row_test test, const char *value);

/* Removes the suffix of a part from the name and returns its number; 0 if there is none. */
uint32_t bank_tables_cut_part(char *name);

void bank_tables_append_order(struct bank_tables *b, struct match_order one);
void bank_tables_append_booking(struct bank_tables *b, struct match_booking one);

/* Each call reads again, within any window. A batch that is left out has no orders. */
err bank_tables_read_orders(struct bank_tables *b) ERR_MUST_USE;
err bank_tables_read_batches(struct bank_tables *b) ERR_MUST_USE; /* none has its orders */
err bank_tables_read_bookings(struct bank_tables *b) ERR_MUST_USE;
err bank_tables_read_bookings_of(struct bank_tables *b, const char *contract) ERR_MUST_USE;

/* A party is known if `holders`, the contract or its tables name it. With a window and without
 * `all`, tables that grow with time are not searched: a party needs an account or a row of its own,
 * and a bill must be unpaid. */
err bank_tables_read_known(struct bank_tables *b, const struct holders *holders,
                           bool all) ERR_MUST_USE;

/* For a contract with bills: only those of payers with credit are known, up to about a thousand. */
err bank_tables_read_credited(struct bank_tables *b) ERR_MUST_USE;

/* A row of bank_entry. Fails with INVALID if the row is not of that form. */
err bank_tables_booking(struct bank_tables *b, const json_t *key, const json_t *row,
                        struct match_booking *ret) ERR_MUST_USE;

/* Who, holder and amount, without its sign, of a row of bank_item. Fails with INVALID if the row is
 * not of that form. */
err bank_tables_item(struct bank_tables *b, const json_t *key, const json_t *row,
                     struct match_order *ret) ERR_MUST_USE;

/* Returns NULL if no batch of that name was read. */
const struct bank_tables_batch *bank_tables_batch(const struct bank_tables *b, const char *name);

/* The ledger's day on which the batch was recorded. */
int32_t bank_tables_day_ordered(const struct bank_tables *b, const struct bank_tables_batch *batch);

/* Types an event by the contract's text. INVALID with the reason. */
err bank_tables_type(struct bank_tables *b, const char *action, const json_t *args,
                     struct law_event *ret) ERR_MUST_USE;

/* Makes events of one contract and signer atomic, if one request holds them. */
bool bank_tables_join(struct bank_tables *b, struct bank_tables_event *events, size_t count);

/* Signs and enters events in their order. Fails with TIMEOUT if the outcome of some is unknown.
 * With --unsigned it writes that file instead. */
err bank_tables_send(struct bank_tables *b, struct bank_tables_event *events,
                     size_t count) ERR_MUST_USE;

/* Reads a field such as "12.50 EUR". */
bool bank_tables_cents(const json_t *value, int64_t *ret);

/* "12.50 EUR" and "2026-07-01", in the arena. */
const char *bank_tables_amount(struct bank_tables *b, int64_t cents);
const char *bank_tables_day(struct bank_tables *b, int32_t day);

#endif
