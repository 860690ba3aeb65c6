#include "apps/common/letters/details.h"

#include "apps/common/people/contacts.h"
#include "apps/formats/text/locale.h"
#include "cli/common/show.h"
#include "input/json_access.h"

struct details details_part(struct details d, const char *name)
{
    if (!d.restoring && json_object_get(d.object, name) == NULL) {
        json_object_set_new(d.object, name, json_object());
    }
    return (struct details){json_object_get(d.object, name), d.restoring};
}

void details_text(struct details d, const char *name, const char **text)
{
    if (d.restoring) {
        *text = json_get_text_or_null(d.object, name);
    } else if (*text != NULL && **text != '\0') {
        json_object_set_new(d.object, name, show_text(bytes_text(*text)));
    }
}

void details_number(struct details d, const char *name, int64_t *number)
{
    if (d.restoring) {
        *number = json_get_int(d.object, name);
    } else {
        json_set_int(d.object, name, *number);
    }
}

void details_day(struct details d, const char *name, int32_t *day)
{
    int64_t number = *day;
    details_number(d, name, &number);
    *day = (int32_t)number;
}

void details_language(struct details d, enum rules_language *language)
{
    const char *tag = locale_tag(&(struct locale){*language, NULL});
    details_text(d, "language", &tag);
    if (tag != NULL) {
        (void)contacts_language(tag, language);
    }
}

void details_contact(struct details d, const char *name, struct contact *contact)
{
    const struct details part = details_part(d, name);
    const char *party = contact->party;
    details_text(part, "party", &party);
    if (party != NULL) {
        contact->party = party;
    }
    details_text(part, "name", &contact->name);
    details_text(part, "street", &contact->street);
    details_text(part, "postcode", &contact->postcode);
    details_text(part, "city", &contact->city);
    details_text(part, "country", &contact->country);
    details_text(part, "email", &contact->email);
    details_text(part, "vat", &contact->vat);
    details_text(part, "register", &contact->registration);
    details_text(part, "note", &contact->note);
    details_text(part, "holder", &contact->holder);
    details_text(part, "iban", &contact->iban);
    details_text(part, "bic", &contact->bic);
    details_text(part, "mandate", &contact->mandate);
    details_text(part, "creditor", &contact->creditor);
    details_text(part, "invoice_address", &contact->invoice_address);
    details_text(part, "service_code", &contact->service_code);
    details_text(part, "order_number", &contact->order_number);
    details_text(part, "late_penalty", &contact->late_penalty);
    details_text(part, "recovery_fee", &contact->recovery_fee);
    details_text(part, "discount", &contact->discount);
    if (d.restoring) {
        contact->has_language = json_object_get(part.object, "language") != NULL;
    }
    if (contact->has_language) {
        details_language(part, &contact->language);
    }
}
