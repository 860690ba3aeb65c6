/* Imports a list (apps/formats/list) as events of a contract.
 *
 * A repeated import sends only what is new. Admissions are compared with the contract's state
 * (member_list.h); any other event is recognised by a request ID derived from its content. */
#ifndef APPS_COMMON_LISTS_LIST_IMPORT_H
#define APPS_COMMON_LISTS_LIST_IMPORT_H

#include <jansson.h>

#include "apps/common/lists/list_import_options.h"
#include "cli/common/law.h"
#include "input/findings.h"
#include "proto/envelope.h"
#include "rules/host/event_shape.h"

struct import_row {
    struct place at;
    json_t *args;
    /* With options.member_dates: the further columns of struct list_options (null if blank, absent
     * without such a column), the meter's `number`, and `has_since`. */
    const json_t *extra;
    bool derived; /* added by list_import_derive; not counted as accepted */
    struct law_event typed;
    uint8_t content[32];  /* identifies the event across imports */
    uint32_t attempt;     /* earlier requests for it that were rejected */
    bool repeats;         /* it equals an earlier row */
    bool replaces;        /* it does not count in addition to an earlier row */
    bool rejected;        /* by this import, or its dry run */
    bool fails_alone;     /* the contract rejects it unless other rows go first */
    bool amends;          /* it changes what an earlier event has admitted */
    bool keeps_price;     /* its price is recorded already, for a later month */
    bool there;           /* already recorded */
    uint64_t recorded_ns; /* when; 0 if it was compared with the state, or pruned */
};

struct list_import {
    struct session *session;
    struct law *law;
    struct list_import_options options;
    struct arena arena;
    struct findings findings; /* with any error, nothing may be sent */
    const char *path;         /* NULL after list_import_begin */
    struct bytes event;
    const char *id_prefix; /* contract, event and label; set by list_import_find_recorded */
    const struct rules_event_facts *facts;
    const struct event_argument *arguments;
    size_t argument_count;
    bool admits;    /* the event writes a row whose key is a party argument */
    bool by_state;  /* rows are compared with the contract's state */
    json_t *events; /* owned; holds the rows' args */
    struct import_row *rows;
    size_t args_size, row_count, row_capacity, derived, there, accepted, rejected;
    json_t *taken;   /* owned; see list_import_check_names */
    json_t *mapping; /* owned; the headings and each argument's column, or NULL */
};

/* Reads the file, chooses the event and type-checks every row. `members`: without
 * --event, the admission that fits the columns best is chosen. Free *ret either way. */
err list_import_read(struct law *law, const struct list_import_options *options, bool members,
                     struct list_import *ret) ERR_MUST_USE;

/* Starts an import whose events are computed instead of read. The event must exist, and repeating
 * it must be harmless. */
void list_import_begin(struct law *law, const struct list_import_options *options,
                       const char *event, struct list_import *ret);

/* Adds such an event, and takes the reference to args. A rejection names the label. */
err list_import_add(struct list_import *m, const char *label, int32_t legal_day,
                    json_t *args) ERR_MUST_USE;

/* Appends any event of the contract that follows from the list, and takes the reference to args.
 * Pointers to rows become invalid. */
err list_import_derive(struct list_import *m, struct place at, const char *event,
                       json_t *args) ERR_MUST_USE;

/* Removes the event that list_import_derive has appended last, and returns it. */
struct law_event list_import_take_back(struct list_import *m);

/* Replaces an argument of a row by a text. */
err list_import_replace(struct list_import *m, struct import_row *row, const char *name,
                        const char *text) ERR_MUST_USE;

/* Removes an optional argument from a row. */
err list_import_omit(struct list_import *m, struct import_row *row, const char *name) ERR_MUST_USE;

/* Sets an argument of a row. */
err list_import_put(struct list_import *m, struct import_row *row, const char *name,
                    const char *value) ERR_MUST_USE;

/* How many requests list_import_submit needs for them. */
size_t list_import_request_count(struct list_import *m);

/* Whether the contract names each meter apart from its owner; see list_schema_names_meters. */
bool list_import_names_meters(const struct law *law);

/* Reports why the contract rejects a row. */
void list_import_reject(struct list_import *m, const struct import_row *row, struct bytes clause,
                        struct bytes why);

/* The party that owns the requests: the first of --as, or the event's only signer. */
err list_import_owner(const struct list_import *m, struct bytes *ret) ERR_MUST_USE;

/* Of the row's next attempt. After list_import_find_recorded. */
void list_import_request_id(const struct import_row *row, uint8_t ret[REQUEST_ID_SIZE]);

/* Sets the row's content: by its arguments, or by the previous row that equals it. */
void list_import_identify(const struct list_import *m, const struct import_row *equal,
                          struct import_row *row);

/* Marks the rows that an earlier import has recorded. */
err list_import_find_recorded(struct list_import *m) ERR_MUST_USE;

/* Adds a fault if another version of the list is recorded under its label, and would still count.
 * DENIED, TIMEOUT. After list_import_find_recorded. */
err list_import_refuse_corrected(struct list_import *m) ERR_MUST_USE;

/* Reports the parties that are in use outside the contract and that --same-person does not confirm,
 * and lists them in m->taken; with any, nothing may be sent. DENIED, TIMEOUT. */
err list_import_check_names(struct list_import *m) ERR_MUST_USE;

/* The same for an object of parties and their lines. Also DENIED without a word. */
err list_import_check_parties(struct list_import *m, json_t *parties) ERR_MUST_USE;

/* A new object with each party of a row to be sent, and its first line. */
json_t *list_import_new_parties(const struct list_import *m);

/* For a roll of tax bills, finds a fault in each new row whose payer the stored people list lacks,
 * or whose payment reference is taken. For other events, notes the parties that the list lacks.
 * `directory` may be NULL. Fails with INVALID if a roll has no list, or with TIMEOUT. Call it after
 * list_import_find_recorded. */
err list_import_find_doubts(struct list_import *m, const char *directory) ERR_MUST_USE;

/* Evaluates the new rows at a node without recording them. */
err list_import_simulate(struct list_import *m) ERR_MUST_USE;

/* Evaluates as many of these new rows as fit one request, at least one. Appends the effects of
 * each to the empty array `ret`; null if it is rejected or they are withheld. */
err list_import_effects(struct list_import *m, struct import_row *rows, size_t count,
                        json_t *ret) ERR_MUST_USE;

/* Adds a fault for each row that overwrites another, and names those that repeat one. After
 * list_import_find_recorded. */
void list_import_report_replaced(struct list_import *m);

/* Submits the new rows in order, or writes them to the file of --unsigned. */
err list_import_submit(struct list_import *m) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void list_import_done(struct list_import *m);

#endif
