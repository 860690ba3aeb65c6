/* Senders and recipients of documents, from the people list. */
#ifndef APPS_COMMON_PEOPLE_CONTACTS_H
#define APPS_COMMON_PEOPLE_CONTACTS_H

#include "apps/common/people/people.h"
#include "apps/formats/document/contact.h"

/* Reads "fr", "fr-BE" or "Français". */
bool contacts_language(const char *cell, enum rules_language *ret);

/* Adds an error for each language that documents cannot be written in. */
void contacts_check(const struct people *p, struct findings *f);

/* Warns of the identifiers that a spreadsheet has rounded. contacts_find leaves them out. */
void contacts_check_numbers(const struct people *p, struct findings *f);

/* Adds an error for each creditor identifier with a wrong form or wrong check digits. */
void contacts_check_creditors(const struct people *p, struct findings *f);

/* Refers to the list, which may be all zero, and the arena. An unlisted party has no details. */
struct contact contacts_find(const struct people *p, const char *party, struct arena *a);

#endif
