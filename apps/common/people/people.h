/* The manager's list of people: who a party is, where she lives, and her bank account. It stays
 * with the manager; nothing of it goes to a ledger.
 *
 * A table as people save it (CSV or a workbook). Columns are found by their headings, in English,
 * French, German or Dutch; other columns get a notice, and rows above the heading are skipped. */
#ifndef APPS_COMMON_PEOPLE_PEOPLE_H
#define APPS_COMMON_PEOPLE_PEOPLE_H

#include "base/arena.h"
#include "base/map.h"
#include "input/findings.h"

enum { PEOPLE_MAX = 1000000, PEOPLE_CELL_MAX = 400 };

enum people_column {
    PEOPLE_PARTY, /* in small letters */
    PEOPLE_NAME,
    PEOPLE_ADDRESS,
    PEOPLE_STREET,
    PEOPLE_POSTCODE,
    PEOPLE_CITY,
    PEOPLE_COUNTRY,
    PEOPLE_VAT,
    PEOPLE_REGISTER,
    PEOPLE_LANGUAGE,
    PEOPLE_NOTE,
    PEOPLE_VISIBLE, /* who else may see the name in the web UI */
    PEOPLE_EMAIL,
    PEOPLE_IBAN,
    PEOPLE_BIC,
    PEOPLE_MANDATE,
    PEOPLE_SIGNED, /* the mandate's day: YYYY-MM-DD if the cell leaves no doubt, else as it is */
    PEOPLE_CREDITOR,
    PEOPLE_HOLDER, /* of the bank account, if the list names one */
    /* For e-invoices: three of a buyer, then a seller's terms of payment. */
    PEOPLE_INVOICE_ADDRESS,
    PEOPLE_SERVICE_CODE,
    PEOPLE_ORDER,
    PEOPLE_LATE_PENALTY,
    PEOPLE_RECOVERY_FEE,
    PEOPLE_DISCOUNT,
    PEOPLE_COLUMNS,
};

/* Version 1 of the stored formats has only the columns before this one. */
#define PEOPLE_FIRST_ADDED PEOPLE_INVOICE_ADDRESS

struct person {
    const char *cells[PEOPLE_COLUMNS]; /* "": blank, or no such column */
    struct place at;                   /* of the row */
    uint64_t repeated_at; /* the line of her last further row in a member list; 0: none */
    bool is_role;         /* the party is named by its role; see people_bind_roles */
};

struct people {
    struct person *list; /* owned; in the order of the file */
    size_t count, capacity;
    bool has[PEOPLE_COLUMNS]; /* the file has this column */
    bool has_roles;
    bool ends_short; /* the last row, and no other, has fewer cells than the heading */
    struct map by_party;
    struct arena arena;
};

/* Reads a list; what is wrong with it goes to the findings. The caller frees *ret either way.
 * A member list (apps/formats/list/members.h) needs its contract, which may otherwise be NULL. */
void people_read(const char *path, const char *contract, struct people *ret, struct findings *f);

/* Reports a mandate's date such as 0026-12-01. people_read does not, so that a stored list with
 * one still opens and can be edited. */
void people_check_mandate_day(const struct person *person, struct findings *f);

/* The same for everybody who has a mandate. */
void people_check_mandates(const struct people *people, struct findings *f);

/* Appends a valid list as CSV, with all its columns, but without the rows of some people.
 * `omitted` has the line of each one's first row, as a uint64_t. */
void people_copy_without(const char *path, const char *contract, const struct map *omitted,
                         struct buf *out, struct findings *f);

void people_init(struct people *p);

/* Copies a person, unless the list already has that person. Pointers into the list become
 * invalid. */
void people_add(struct people *p, const struct person *person);

/* Keeps the order of the others. Pointers into the list become invalid. */
void people_remove(struct people *p, const struct map *parties);

/* A person with nothing but this party, which is not copied. */
struct person people_blank(const char *party);

/* What follows CONTRACT.m in a member's party, or NULL if no member number gives this party. */
const char *people_member_number(const char *contract, const char *party);

/* "iban", "postcode": for JSON and messages. */
const char *people_column_name(enum people_column column);

/* The English heading of a column. */
struct bytes people_heading(enum people_column column);

/* Whether a text is one of the column's headings, in any language. */
bool people_is_heading(struct bytes text, enum people_column column);

/* Whether a cell `visible to` is a word for everybody. */
bool people_is_everybody(const char *cell);

/* Whether the person has a value from PEOPLE_FIRST_ADDED on. */
bool people_uses_added_columns(const struct person *person);

struct rules_program;

/* Replaces roles such as "organiser" by the parties that have them in the contract. */
void people_bind_roles(struct people *p, const struct rules_program *program);

/* Returns NULL if the party is not in the list. */
const struct person *people_find(const struct people *p, const char *party);

/* Accepts an all-zero struct. */
void people_done(struct people *p);

#endif
