/* The lines that wait for an assignment, and gaps between statements, for commands that import
 * nothing. The reasons and suggestions are those that the last import has stored. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_WAITING_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_WAITING_H

#include "apps/common/bank/statements/bank_lines.h"

/* It starts all zero. */
struct bank_waiting {
    struct bank_lines lines;
    json_t *files; /* of the folders */
    size_t contract_count;
    struct map converted; /* the lines that an entry of release 0.6 still stands for, by address */
};

/* Reads a contract's waiting lines, and its folder. A contract without lines has only the entries
 * that release 0.6 has kept; these need its bookings. DENIED, CORRUPT. */
err bank_waiting_read(struct bank_waiting *w, struct bank_tables *b) ERR_MUST_USE;

/* A new array, by day, of {ref, day, amount, name, iban, text, why, suggestion?, likely, named,
 * file?}. `named` has the parties and bills that the line's keys name. */
json_t *bank_waiting_list(const struct bank_waiting *w, struct bank_tables *b);

/* What the directory stores of a waiting item: a new
 * {ref, cents, why, suggestion?, likely, named}. */
json_t *bank_waiting_part(const struct match_item *item);

/* A new element of that array. */
json_t *bank_waiting_item(struct bank_tables *b, const struct match_item *item);

/* Appends the entries of a statement that release 0.6 has kept. */
void bank_waiting_add_unconverted(struct bank_tables *b, const json_t *statement, json_t *list);

/* Prints such an array for people. */
void bank_waiting_print(const json_t *list, const char *label, struct arena *a);

void bank_waiting_done(struct bank_waiting *w);

#endif
