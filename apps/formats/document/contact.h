/* The sender or recipient of a document. */
#ifndef APPS_FORMATS_DOCUMENT_CONTACT_H
#define APPS_FORMATS_DOCUMENT_CONTACT_H

#include "base/arena.h"
#include "rules/explain/explain.h"

/* Unknown details are "" or NULL. */
struct contact {
    const char *party, *name;
    const char *street; /* one or more lines */
    const char *postcode, *city, *country, *email;
    const char *vat, *registration;
    const char *note; /* legal form, payment terms, or why no VAT is charged */
    const char *holder, *iban, *bic, *mandate, *creditor;
    const char *invoice_address, *service_code, *order_number; /* they route an e-invoice */
    const char *late_penalty, *recovery_fee, *discount;        /* a seller's terms of payment */
    bool lost_number; /* a spreadsheet has rounded an identifier, which is therefore blank */
    bool has_language;
    enum rules_language language;
};

/* A copy without NULL and control characters, with line breaks only in street and note. The name
 * defaults to the party, and the account holder to the name. */
struct contact contact_clean(struct arena *a, const struct contact *c);

/* The following take clean contacts. */

/* Street and town on separate lines, and the country unless it is that of `from`. */
const char *contact_address(struct arena *a, const struct contact *c, const struct contact *from);

/* The ISO 3166-1 code of the country; without a country, that of the VAT number. "" if unknown. */
const char *contact_country(struct arena *a, const struct contact *c);

/* The same, but that of `home` if the contact states none. */
const char *contact_country_or(struct arena *a, const struct contact *c,
                               const struct contact *home);

/* "SIREN" or "SIRET" if the registration is just such a French number, or else `otherwise`. */
const char *contact_registration_label(struct arena *a, const struct contact *c,
                                       const char *otherwise);

/* The IBAN in groups of four. */
const char *contact_iban(struct arena *a, const struct contact *c);

/* The lines of `text` that are not empty, joined by `separator`. */
const char *contact_join_lines(struct arena *a, const char *text, const char *separator);

#endif
