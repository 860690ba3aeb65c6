/* The French profile. BR-FR numbers are rules of AFNOR XP Z12-012, version 1.4.
 *
 * A SIREN (9 digits) identifies a legal entity, and a SIRET (5 more) one of its establishments. */
#include <ctype.h>

#include "apps/energy/invoice/profile.h"
#include "apps/formats/document/mail.h"
#include "base/require.h"

enum { SIREN_SIZE = 9, SIRET_SIZE = 14, VAT_HEAD_SIZE = 4, NUMBER_MAX = 35, ADDRESS_MAX = 125 };

#define LA_POSTE_SIREN "356000000"
#define DIGITS "0123456789"
#define ALPHANUMERIC DIGITS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

/* ---- parties ---- */

struct party {
    struct contact contact;    /* clean */
    const char *siren, *siret; /* or NULL */
    bool domestic, business;
};

/* Finds "999 001 001" in "RCS Lyon 999 001 001", but not in an association's "W691234567". */
static const char *find_siren_or_siret(struct arena *a, const char *text)
{
    for (const char *at = text + strcspn(text, DIGITS); *at != '\0'; at += strcspn(at, DIGITS)) {
        const bool begins_word = at == text || !isalpha((uint8_t)at[-1]);
        char *digits = arena_new(a, strlen(at) + 1, 1);
        size_t count = 0;
        /* Spreadsheets group digits by no-break spaces, whose bytes are not ASCII. */
        for (; *at != '\0' && (strchr(DIGITS " .-", *at) != NULL || (uint8_t)*at >= 0x80); at++) {
            if (isdigit((uint8_t)*at)) {
                digits[count++] = *at;
            }
        }
        if (begins_word && (count == SIREN_SIZE || count == SIRET_SIZE)) {
            return digits;
        }
    }
    return NULL;
}

/* Such as a SIRET that lacks a digit. */
static bool has_unreadable_number(struct arena *a, const char *text)
{
    bool has_number = false;
    for (const char *at = text; *at != '\0'; at++) {
        has_number |= isdigit((uint8_t)*at) && (at == text || !isalnum((uint8_t)at[-1]));
    }
    return has_number && find_siren_or_siret(a, text) == NULL;
}

/* The Luhn algorithm of ISO/IEC 7812-1. */
static bool has_check_digit(const char *digits)
{
    unsigned sum = 0;
    for (size_t i = 0, size = strlen(digits); i < size; i++) {
        const unsigned value = (unsigned)(digits[i] - '0') * ((size - i) % 2 == 0 ? 2 : 1);
        sum += (value / 10) + (value % 10);
    }
    return sum % 10 == 0;
}

/* La Poste has more establishments than that rule leaves numbers for. */
static bool is_mistyped(const struct party *p)
{
    return p->siren != NULL &&
           (!has_check_digit(p->siren) || (p->siret != NULL && !has_check_digit(p->siret) &&
                                           strcmp(p->siren, LA_POSTE_SIREN) != 0));
}

static struct party party_of(struct arena *a, const struct invoice *in, const struct contact *c)
{
    struct party p = {.contact = contact_clean(a, c),
                      .domestic = strcmp(invoice_country(a, in, c), "FR") == 0};
    const char *vat_id = invoice_vat_id(a, &p.contact);
    const char *digits = find_siren_or_siret(a, p.contact.registration);
    p.business = p.contact.vat[0] != '\0' || p.contact.registration[0] != '\0';
    /* A French VAT identifier ends with the SIREN. */
    if (digits == NULL && strncmp(vat_id, "FR", 2) == 0 &&
        strlen(vat_id) == VAT_HEAD_SIZE + SIREN_SIZE) {
        digits = find_siren_or_siret(a, vat_id + VAT_HEAD_SIZE);
    }
    if (digits != NULL && p.domestic) {
        p.siren = arena_text(a, bytes_of(digits, SIREN_SIZE));
        p.siret = strlen(digits) == SIRET_SIZE ? digits : NULL;
    }
    return p;
}

/* INSEE reserves these numbers for the state, local authorities and their establishments. */
static bool is_public(const struct party *p)
{
    return p->siren != NULL && (p->siren[0] == '1' || p->siren[0] == '2');
}

/* Her line in the national directory, or NULL. Public bodies are listed by establishment. */
static const char *address_of(struct arena *a, const struct party *p)
{
    const char *service = p->contact.service_code;
    if (p->siren != NULL && p->contact.invoice_address[0] != '\0') {
        return p->contact.invoice_address;
    }
    if (p->siret != NULL && service[0] != '\0') {
        return arena_printf(a, "%s_%s_%s", p->siren, p->siret, service);
    }
    return p->siret != NULL && is_public(p) ? arena_printf(a, "%s_%s", p->siren, p->siret)
                                            : p->siren;
}

static struct party_ids identify(struct arena *a, const struct invoice *in, const struct contact *c)
{
    const struct party p = party_of(a, in, c);
    return (struct party_ids){.legal = {"0002", p.siren},
                              .site = {"0009", p.siret},
                              .address = {"0225", address_of(a, &p)}};
}

/* ---- the document ---- */

/* BR-FR-08. Electricity is goods, and fees are for services. */
static const char *billing_mode(const struct invoice *in)
{
    bool goods = false;
    bool services = in->general; /* its lines may be either */
    for (const struct invoice_line *l = in->lines; l < in->lines + in->line_count; l++) {
        const bool is_energy =
            l->item == ITEM_ENERGY || l->item == ITEM_SURPLUS || l->item == ITEM_EXCISE;
        goods |= is_energy;
        services |= !is_energy;
    }
    if (goods && services) {
        return "M1";
    }
    return goods ? "B1" : "S1";
}

/* BR-FR-20: whether the platform delivers the document, only reports it, or does neither. */
static const char *treatment(const struct party *seller, const struct party *buyer)
{
    if (!seller->business) {
        return "OUTOFSCOPE";
    }
    if (buyer->business) {
        return buyer->domestic ? "B2B" : "B2BINT";
    }
    return buyer->domestic ? "B2C" : "B2CINT";
}

static void add_note(struct profile_notes *notes, struct profile_note note)
{
    require(notes->count < PROFILE_NOTES_MAX);
    notes->list[notes->count++] = note;
}

static const char *term(const struct locale *locale, const struct translation *label,
                        const char *own, const struct translation *usual)
{
    const char *text = own[0] != '\0' ? own : locale_word(locale, usual);
    return arena_printf(locale->arena, "%s%s",
                        SAID(locale, LABEL_PAIR, locale_word(locale, label), text),
                        text[strlen(text) - 1] == '.' ? "" : ".");
}

/* BR-FR-05 wants the three terms in every e-invoice. Fee and penalties apply only between
 * businesses (Code de commerce L441-9, L441-10 and D441-5) and to public buyers (Code de la
 * commande publique R2192-31 and R2192-35); otherwise Code civil 1231-6 does. */
static struct profile_notes notes(const struct locale *locale, const struct invoice *in)
{
    const struct party seller = party_of(locale->arena, in, &in->seller);
    const struct party buyer = party_of(locale->arena, in, &in->buyer);
    const struct contact *own = &seller.contact;
    const bool commercial = seller.business && buyer.business;
    const char *fee = term(locale, SAY_RECOVERY_FEE, "", SAY_NO_TERM);
    const char *penalty = term(locale, SAY_LATE_PENALTY, "", SAY_PENALTY_CIVIL);
    if (commercial && is_public(&buyer)) {
        fee = term(locale, SAY_RECOVERY_FEE, "", SAY_RECOVERY_FEE_LEGAL);
        penalty = term(locale, SAY_LATE_PENALTY, "", SAY_PENALTY_PUBLIC);
    } else if (commercial) {
        fee = term(locale, SAY_RECOVERY_FEE, own->recovery_fee, SAY_RECOVERY_FEE_LEGAL);
        penalty = term(locale, SAY_LATE_PENALTY, own->late_penalty, SAY_PENALTY_COMMERCIAL);
    }
    const char *discount = term(locale, SAY_DISCOUNT, own->discount, SAY_NO_DISCOUNT);
    struct profile_notes all = {.count = 0};
    add_note(&all, (struct profile_note){"PMD", penalty, commercial});
    add_note(&all, (struct profile_note){"PMT", fee, commercial});
    add_note(&all, (struct profile_note){"AAB", discount, commercial || own->discount[0] != '\0'});
    add_note(&all, (struct profile_note){"BAR", treatment(&seller, &buyer), false});
    /* Only the extended profile has an element for an invoicing agent. The letter names her. */
    if (invoice_is_third_party(in)) {
        const char *agent = contact_clean(locale->arena, in->agent).name;
        add_note(&all, (struct profile_note){"DCL", SAID(locale, SAY_ISSUED_FOR, agent), false});
    }
    return all;
}

static const char *exemption_code(const char *category, const char *reason)
{
    if (strcmp(category, "AE") == 0) {
        return "VATEX-EU-AE";
    }
    if (strcmp(category, "O") == 0) {
        return "VATEX-EU-O";
    }
    /* A small business must cite this article of the Code général des impôts. */
    const bool is_small = strstr(reason, "293 B") != NULL || strstr(reason, "293B") != NULL ||
                          strstr(reason, "293\u00a0B") != NULL;
    return is_small ? "VATEX-FR-FRANCHISE" : NULL;
}

/* ---- gaps ---- */

static void add_gap(struct profile_gaps *gaps, bool applies, const char *where, const char *remedy)
{
    if (applies) {
        require(gaps->count < PROFILE_GAPS_MAX);
        gaps->list[gaps->count++] = (struct profile_gap){remedy, where};
    }
}

static bool consists_of(const char *text, const char *characters, size_t size_max)
{
    return strlen(text) <= size_max && text[strspn(text, characters)] == '\0';
}

/* BR-FR-10 to -13, -21 to -23 and -25. */
static void check_party(struct arena *a, const struct party *p, struct profile_gaps *gaps)
{
    const char *who = p->contact.party;
    const char *address = address_of(a, p);
    const bool lacks_siren = p->domestic && p->business && p->siren == NULL;
    add_gap(gaps, lacks_siren, who, "a business needs its SIREN or SIRET in the column 'register'");
    add_gap(gaps, p->siren != NULL && has_unreadable_number(a, p->contact.registration), who,
            "the column 'register' has no readable SIREN (9 digits) or SIRET (14), so only the "
            "SIREN of the VAT number is used; correct the cell, and format it as text");
    add_gap(gaps, is_mistyped(p), who,
            "the SIREN or SIRET has a wrong check digit; compare it with the register");
    add_gap(gaps, !lacks_siren && address == NULL && !mail_address_valid(p->contact.email), who,
            "a party without a SIREN needs an address in the column 'email'");
    add_gap(gaps,
            address != NULL && (strncmp(address, p->siren, SIREN_SIZE) != 0 ||
                                !consists_of(address, ALPHANUMERIC "+-_.", ADDRESS_MAX)),
            who,
            "the column 'e-invoice address' must begin with the SIREN, and it and 'service code' "
            "may have only letters, digits and + - _ .");
}

/* BR-FR-01 and -02. */
static bool is_permitted(const char *number)
{
    return number == NULL || consists_of(number, ALPHANUMERIC "+-_/", NUMBER_MAX);
}

static struct profile_gaps gaps(struct arena *a, const struct invoice *in)
{
    const struct party seller = party_of(a, in, &in->seller);
    const struct party buyer = party_of(a, in, &in->buyer);
    struct profile_gaps all = {.count = 0};
    check_party(a, &seller, &all);
    check_party(a, &buyer, &all);
    add_gap(&all,
            buyer.siret == NULL && (is_public(&buyer) || buyer.contact.service_code[0] != '\0'),
            buyer.contact.party,
            "a public buyer, or one with a service code, needs the 14 digits of its SIRET in the "
            "column 'register'");
    add_gap(&all, !seller.business, seller.contact.party,
            "a seller needs her SIREN in the column 'register'; if she is a private person "
            "without one, send her documents by e-mail or post");
    add_gap(&all, !is_permitted(in->number), in->number,
            "a number may have 35 letters, digits and + - _ /; it cannot change, but later "
            "documents can get another prefix");
    add_gap(&all, !is_permitted(in->corrects), in->number,
            "it cites an earlier number that is too long or has other characters than letters, "
            "digits and + - _ /; ask the platform how to enter that");
    add_gap(&all, in->net + in->tax < 0 && in->corrects_issued == 0, in->number, /* BR-FR-CO-05 */
            "a credit note must cite an invoice that is written with it; enter the invoice's "
            "number and date on the platform");
    return all;
}

const struct invoice_profile PROFILE_FRANCE = {
    .country = "FR",
    .quantity_decimals = 4,   /* BR-FR-DEC-02 */
    .debit_note_code = "380", /* BR-FR-04 has no debit note: it is an invoice that cites another */
    .dates_cited = true,      /* BR-FR-CO-05 */
    .process = billing_mode,
    .notes = notes,
    .identify = identify,
    .exemption_code = exemption_code,
    .gaps = gaps};
