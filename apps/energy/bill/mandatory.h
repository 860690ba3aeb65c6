/* Decides which legally required details (enum bill_mention) an invoice lacks. */
#ifndef APPS_ENERGY_BILL_MANDATORY_H
#define APPS_ENERGY_BILL_MANDATORY_H

#include "apps/energy/bill/bill.h"

/* The details that are known of a party. */
struct mandatory_party {
    bool name, address, vat, registration, note;
};

struct mandatory_facts {
    struct mandatory_party seller, buyer;
    bool french_seller;
    bool private_seller;         /* not a business */
    bool taxed, exempt, reverse; /* true of any line */
};

/* Records a line's VAT treatment. */
void mandatory_add_line(struct mandatory_facts *facts, int64_t rate, bool reverse);

/* A bit for each enum bill_mention that is required and absent. */
uint32_t mandatory_missing(const struct mandatory_facts *facts);

#endif
