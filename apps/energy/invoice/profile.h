/* What the seller's country requires of an invoice beyond EN 16931. Each country with such rules
 * has one struct, in a file of its own. Results are in the arena. */
#ifndef APPS_ENERGY_INVOICE_PROFILE_H
#define APPS_ENERGY_INVOICE_PROFILE_H

#include "apps/energy/invoice/invoice.h"

enum { PROFILE_NOTES_MAX = 5, PROFILE_GAPS_MAX = 16 };

/* The scheme is a code of ISO 6523 or of the EAS list. */
struct scheme_id {
    const char *scheme, *id; /* a NULL id is unknown */
};

struct party_ids {
    struct scheme_id legal;   /* in a register */
    struct scheme_id site;    /* of one establishment; it replaces the party's name in the ledger */
    struct scheme_id address; /* for e-invoices; it replaces the e-mail address */
};

struct profile_notes {
    struct profile_note {
        const char *subject; /* UNTDID 4451 */
        const char *text;
        bool printed; /* the readable document must have it too */
    } list[PROFILE_NOTES_MAX];
    size_t count;
};

/* Why a platform would reject an e-invoice. */
struct profile_gaps {
    struct profile_gap {
        const char *remedy; /* a constant */
        const char *where;  /* a party, or the document's number */
    } list[PROFILE_GAPS_MAX];
    size_t count;
};

struct invoice_profile {
    const char *country;         /* NULL: EN 16931 alone, which has none of the functions */
    uint32_t quantity_decimals;  /* at most */
    const char *debit_note_code; /* UNTDID 1001 */
    bool dates_cited;            /* a correction gives the day of the corrected document */
    const char *(*process)(const struct invoice *in); /* BT-23 */
    struct profile_notes (*notes)(const struct locale *locale, const struct invoice *in);
    struct party_ids (*identify)(struct arena *a, const struct invoice *in,
                                 const struct contact *c);
    const char *(*exemption_code)(const char *category, const char *reason); /* BT-121, or NULL */
    struct profile_gaps (*gaps)(struct arena *a, const struct invoice *in);
};

extern const struct invoice_profile PROFILE_FRANCE;

/* Never NULL. */
const struct invoice_profile *profile_of_invoice(struct arena *a, const struct invoice *in);

struct profile_notes profile_notes(const struct locale *locale, const struct invoice *in);

/* The notes that are printed, as one paragraph, or "". */
const char *profile_printed_notes(const struct locale *locale, const struct invoice *in);

#endif
