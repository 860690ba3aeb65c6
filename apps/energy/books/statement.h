/* The statement of a member's account, which also serves as a reminder. */
#ifndef APPS_ENERGY_BOOKS_STATEMENT_H
#define APPS_ENERGY_BOOKS_STATEMENT_H

struct letter_kind;

extern const struct letter_kind LETTER_STATEMENT;

#endif
