/* What the care application adds to `concordat letter write`. */
#ifndef APPS_CARE_LETTER_KINDS_H
#define APPS_CARE_LETTER_KINDS_H

struct letter_kind;

/* Remittance advices: which care claims each bank transfer pays. */
extern const struct letter_kind LETTER_REMITTANCE;

#endif
