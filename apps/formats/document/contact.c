#include "apps/formats/document/contact.h"

#include <ctype.h>

#include "apps/formats/bank/sepa.h"
#include "apps/formats/list/list.h"
#include "apps/formats/text/locale.h"
#include "input/plain_text.h"

/* Folded names and the vehicle codes of old postal addresses. Other countries need their code. */
static const struct {
    const char *code, *names;
} COUNTRIES[] = {
    {"AT", "a|aut|austria|autriche|oostenrijk|osterreich|oesterreich"},
    {"BE", "b|bel|belgium|belgique|belgie|belgien"},
    {"CH", "che|switzerland|suisse|zwitserland|schweiz"},
    {"DE", "d|deu|germany|allemagne|duitsland|deutschland"},
    {"ES", "e|esp|spain|espagne|spanje|spanien|espana"},
    {"FR", "f|fra|france|frankrijk|frankreich"},
    {"GB", "uk|gbr|united kingdom|royaume uni"},
    {"GR", "el|grc|greece|grece|griekenland|griechenland"},
    {"IE", "irl|ireland|irlande|ierland|irland"},
    {"IT", "i|ita|italy|italie|italien|italia"},
    {"LU", "l|lux|luxembourg|luxemburg"},
    {"NL", "nld|netherlands|the netherlands|pays bas|nederland|niederlande"},
    {"PT", "p|prt|portugal"},
};

const char *contact_join_lines(struct arena *a, const char *text, const char *separator)
{
    struct buf joined;
    buf_init_in(&joined, a, SIZE_MAX / 2);
    for (text += strspn(text, " \n"); *text != '\0'; text += strspn(text, " \n")) {
        size_t size = strcspn(text, "\n");
        while (text[size - 1] == ' ') {
            size--;
        }
        buf_put_text(&joined, joined.size > 0 ? separator : "");
        buf_put(&joined, text, size);
        text += size;
    }
    return arena_text(a, buf_bytes(&joined));
}

static const char *clean(struct arena *a, const char *text, const char *line_break)
{
    return text == NULL ? "" : contact_join_lines(a, plain_text(a, text), line_break);
}

struct contact contact_clean(struct arena *a, const struct contact *c)
{
    struct contact to = *c;
    const char **const lines[] = {&to.party,        &to.name,
                                  &to.postcode,     &to.city,
                                  &to.country,      &to.email,
                                  &to.vat,          &to.registration,
                                  &to.holder,       &to.iban,
                                  &to.bic,          &to.mandate,
                                  &to.creditor,     &to.invoice_address,
                                  &to.service_code, &to.order_number,
                                  &to.late_penalty, &to.recovery_fee,
                                  &to.discount};
    for (size_t i = 0; i < sizeof lines / sizeof *lines; i++) {
        *lines[i] = clean(a, *lines[i], " ");
    }
    to.street = clean(a, c->street, "\n");
    to.note = clean(a, c->note, "\n");
    if (to.name[0] == '\0') {
        to.name = to.party;
    }
    if (to.holder[0] == '\0') {
        to.holder = to.name;
    }
    return to;
}

const char *contact_country(struct arena *a, const struct contact *c)
{
    const char *text = c->country[0] != '\0' ? c->country : arena_printf(a, "%.2s", c->vat);
    for (size_t i = 0; i < sizeof COUNTRIES / sizeof *COUNTRIES && text[0] != '\0'; i++) {
        if (list_text_is(bytes_text(text), COUNTRIES[i].names)) {
            return COUNTRIES[i].code;
        }
    }
    if (strlen(text) != 2 || !isalpha((uint8_t)text[0]) || !isalpha((uint8_t)text[1])) {
        return "";
    }
    return arena_printf(a, "%c%c", toupper((uint8_t)text[0]), toupper((uint8_t)text[1]));
}

const char *contact_country_or(struct arena *a, const struct contact *c, const struct contact *home)
{
    const char *code = contact_country(a, c);
    return code[0] != '\0' || c->country[0] != '\0' ? code : contact_country(a, home);
}

const char *contact_address(struct arena *a, const struct contact *c, const struct contact *from)
{
    const char *code = contact_country(a, c);
    const bool domestic = strcmp(c->country, from->country) == 0 ||
                          (code[0] != '\0' && strcmp(code, contact_country(a, from)) == 0);
    const char *lines = arena_printf(a, "%s\n%s %s\n%s", c->street, c->postcode, c->city,
                                     domestic ? "" : c->country);
    return contact_join_lines(a, lines, "\n");
}

const char *contact_registration_label(struct arena *a, const struct contact *c,
                                       const char *otherwise)
{
    enum { SIREN_DIGITS = 9, SIRET_DIGITS = 14 };
    size_t digits = 0;
    for (const char *at = c->registration; *at != '\0'; at++) {
        if (isalpha((uint8_t)*at)) {
            return otherwise;
        }
        digits += isdigit((uint8_t)*at) != 0;
    }
    if (strcmp(contact_country(a, c), "FR") != 0) {
        return otherwise;
    }
    if (digits == SIREN_DIGITS) {
        return "SIREN";
    }
    return digits == SIRET_DIGITS ? "SIRET" : otherwise;
}

const char *contact_iban(struct arena *a, const struct contact *c)
{
    char compact[SEPA_ID_SIZE];
    char *grouped = arena_new(a, 2, SEPA_ID_SIZE);
    iban_compact(c->iban, compact);
    for (size_t i = 0, size = 0; compact[i] != '\0'; i++) {
        if (i > 0 && i % 4 == 0) {
            grouped[size++] = ' ';
        }
        grouped[size++] = compact[i];
    }
    return grouped;
}
