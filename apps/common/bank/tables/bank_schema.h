/* What the bank commands need to know about a contract, from its compiled types. */
#ifndef APPS_COMMON_BANK_TABLES_BANK_SCHEMA_H
#define APPS_COMMON_BANK_TABLES_BANK_SCHEMA_H

#include "rules/rules.h"

enum { BANK_EVENT_COUNT = 4 };
extern const char *const BANK_EVENTS[BANK_EVENT_COUNT];

struct table;
struct type;

/* It refers to the program and the arena. */
struct bank_schema {
    const struct rules_program *program;
    const struct type *who; /* of the bank events' `who`; NULL: there are no bank clauses */
    bool who_is_party;      /* otherwise an identifier, such as that of a tax bill */
    bool collects, pays;    /* the ways that bank_order accepts */
    bool receives;          /* bank_received takes an amount */
    bool is_funded;         /* it pays from a budget, the account `expense` or `fund` */
    size_t orders_max;      /* in one bank_order; 0: there is no such event */
};

struct bank_schema bank_schema_of(const struct rules_program *p);

bool bank_schema_books_own(const struct rules_program *p);

/* Whether bank_withdraw takes a code. Dues are also read from versions in which it does not. */
bool bank_schema_records_rejections(const struct rules_program *p);

/* Whether a withdrawn or repeated transfer can be booked beyond the payee's credit. */
bool bank_schema_books_former_orders(const struct rules_program *p);

/* Whether bank_undo is told that the same party gets the money again. */
bool bank_schema_records_rebookings(const struct rules_program *p);

bool bank_schema_has_recoveries(const struct rules_program *p);

/* The columns of a table that can name a `who`. */
enum { BANK_NAME_KEYS_MAX = 3 };
struct bank_name_columns {
    bool keys[BANK_NAME_KEYS_MAX];
    const char **fields; /* in the arena */
    size_t field_count;
};

/* False if the table has none, or is too long to scan: it has many keys or a timestamp key. */
bool bank_schema_name_columns(const struct bank_schema *s, struct bytes table, struct arena *a,
                              struct bank_name_columns *ret);

/* The position of `payer` or `who` among the keys of a table of invoices; false for others. */
bool bank_schema_payer_key(const struct bank_schema *s, struct bytes table, size_t *ret);

/* NULL if there is none. */
const struct table *bank_schema_table(const struct bank_schema *s, const char *name);

/* The position of a key; SIZE_MAX if the table has none of that name. */
size_t bank_schema_key(const struct bank_schema *s, struct bytes table, const char *name);

/* Whether `who` is a row of the tax table `bill`. */
bool bank_schema_has_bills(const struct bank_schema *s);

/* Whether the table has at most one row for each party, and so does not grow with time. */
bool bank_schema_is_roster(const struct bank_schema *s, struct bytes table);

/* The account families whose only key is a party, by index; empty past the last. */
struct bytes bank_schema_party_family(const struct bank_schema *s, size_t index);

/* Whether every row of the table has that date. */
bool bank_schema_has_date(const struct bank_schema *s, const char *table, const char *name);

#endif
