/* What the tax application adds to `concordat letter write`. */
#ifndef APPS_TAX_LETTER_KINDS_H
#define APPS_TAX_LETTER_KINDS_H

struct letter_kind;

/* Tax notices and reminders. */
extern const struct letter_kind LETTER_TAX_NOTICE, LETTER_TAX_REMINDER;

#endif
