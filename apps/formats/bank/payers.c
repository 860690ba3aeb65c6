#include "apps/formats/bank/payers.h"

#include <strings.h>

#include "apps/formats/bank/mandates.h"

bool payers_differ(const struct match *m, const struct movement *a, const struct movement *b)
{
    if (a->who != NULL && b->who != NULL) {
        return strcmp(a->who, b->who) != 0;
    }
    if (mandates_differ(m, a->entry, b->entry)) {
        return true;
    }
    if (a->entry == NULL || b->entry == NULL || a->entry->count + b->entry->count > 2) {
        return false;
    }
    const char *x = m->camt->payments[a->entry->first].iban;
    const char *y = m->camt->payments[b->entry->first].iban;
    return x[0] != '\0' && y[0] != '\0' && strcmp(x, y) != 0;
}

bool payers_agree(const struct match *m, const struct movement *a, const struct movement *b)
{
    if (a->order != NULL && a->order == b->order) {
        return true;
    }
    if (a->entry == NULL || b->entry == NULL) {
        return false;
    }
    const struct camt_payment *x = &m->camt->payments[a->entry->first];
    const struct camt_payment *y = &m->camt->payments[b->entry->first];
    if (x->iban[0] != '\0' && y->iban[0] != '\0') {
        return strcmp(x->iban, y->iban) == 0;
    }
    if (x->name[0] != '\0' && y->name[0] != '\0') {
        return strcasecmp(x->name, y->name) == 0;
    }
    return x->text[0] != '\0' && strcasecmp(x->text, y->text) == 0;
}
