#include "apps/energy/invoice/invoice.h"

#include "apps/energy/bill/mandatory.h"
#include "apps/energy/invoice/exemption.h"
#include "apps/formats/bank/sepa.h"
#include "input/plain_text.h"

enum { RATE_ONE = 1000000 }; /* 100 % */
enum { POSTCODE_DIGITS_MIN = 4 };

const struct contact *invoice_issuer(const struct invoice *in)
{
    if (in->agent != NULL) {
        return in->agent;
    }
    return in->self_billed ? &in->buyer : &in->seller;
}

const struct contact *invoice_recipient(const struct invoice *in)
{
    return in->self_billed ? &in->seller : &in->buyer;
}

struct invoice_days invoice_supply_days(const struct invoice *in)
{
    return in->own.first != 0 ? in->own : (struct invoice_days){in->first, in->last};
}

struct invoice_days invoice_line_days(const struct invoice *in, const struct invoice_line *l)
{
    if (l->own.first == 0) {
        return (struct invoice_days){l->first, l->last};
    }
    const struct invoice_days all = invoice_supply_days(in);
    return l->own.first == all.first && l->own.last == all.last ? (struct invoice_days){0} : l->own;
}

bool invoice_is_third_party(const struct invoice *in)
{
    return in->agent != NULL && strcmp(in->agent->party, in->seller.party) != 0;
}

int64_t invoice_tax_on(int64_t net, int64_t rate)
{
    const int128 exact = (int128)net * rate;
    return (int64_t)((exact + (exact < 0 ? -RATE_ONE : RATE_ONE) / 2) / RATE_ONE);
}

struct invoice_rates invoice_rates(struct arena *a, const struct invoice *in)
{
    struct invoice_rates r = {arena_new(a, in->line_count + 1, sizeof *r.list), 0};
    int64_t *before = arena_new(a, in->line_count + 1, sizeof *before);
    for (size_t i = 0; i < in->line_count; i++) {
        const struct invoice_line *l = &in->lines[i];
        const int64_t rate = l->reverse ? 0 : l->rate;
        size_t k = 0;
        while (k < r.count && (r.list[k].rate != rate || r.list[k].reverse != l->reverse)) {
            k++;
        }
        if (k == r.count) {
            r.list[r.count++] = (struct bill_rate){.rate = rate, .reverse = l->reverse};
        }
        before[k] += l->billed_before ? l->net : 0;
        r.list[k].net += l->net;
        if (in->tax_by_line) {
            r.list[k].tax += l->tax;
        } else {
            r.list[k].tax =
                invoice_tax_on(r.list[k].net - before[k], rate) + invoice_tax_on(before[k], rate);
        }
    }
    return r;
}

bool invoice_adds_up(struct arena *a, const struct invoice *in)
{
    const struct invoice_rates rates = invoice_rates(a, in);
    int64_t net = 0;
    int64_t tax = 0;
    for (size_t i = 0; i < rates.count; i++) {
        net += rates.list[i].net;
        tax += rates.list[i].tax;
    }
    return net == in->net && tax == in->tax && !in->miscalculated;
}

int64_t invoice_payable(const struct invoice *in)
{
    return (in->self_billed ? -1 : 1) * (in->net + in->tax) - in->carried;
}

const char *invoice_settled_with(const struct invoice *in)
{
    if (in->joint.count == 0) {
        return in->settled_with;
    }
    const char *last = in->joint.documents[in->joint.count - 1].number;
    return strcmp(last, in->number) == 0 ? NULL : last;
}

int64_t invoice_requested(const struct invoice *in)
{
    if (invoice_settled_with(in) != NULL || in->unfinished) {
        return 0;
    }
    return in->joint.count > 0 ? in->joint.payable : invoice_payable(in);
}

const char *invoice_reference(struct arena *a, const struct invoice *in)
{
    return in->reference != NULL
               ? in->reference
               : arena_printf(a, "%s %s", invoice_recipient(in)->party, in->number);
}

int32_t invoice_debit_day(const struct invoice *in)
{
    const int32_t day = in->debit_day != 0 ? in->debit_day : in->due;
    return day == NO_DAY ? NO_DAY : sepa_business_day(day);
}

const char *invoice_country(struct arena *a, const struct invoice *in, const struct contact *c)
{
    const struct contact own = contact_clean(a, c);
    const struct contact community = contact_clean(a, invoice_issuer(in));
    return contact_country_or(a, &own, &community);
}

const char *invoice_exemption(const struct locale *locale, const struct invoice *in)
{
    const char *all = "";
    for (const struct invoice_line *l = in->lines; l < in->lines + in->line_count; l++) {
        const char *reason = exemption_applies(l) ? exemption_of_line(locale, in, l) : "";
        if (strstr(all, reason) == NULL) {
            all = arena_printf(locale->arena, "%s%s%s", all, all[0] == '\0' ? "" : "\n", reason);
        }
    }
    return all;
}

const char *invoice_reissue_mark(const struct locale *locale, const struct invoice *in)
{
    return in->replaced_on == 0 ? ""
                                : SAID(locale, LABEL_REISSUED, locale_day(locale, in->replaced_on));
}

/* A street alone is not an address, but one cell may hold all of it. */
static bool has_address(const struct contact *c)
{
    bool has_town = c->city[0] != '\0' || strpbrk(c->street, ",\n") != NULL;
    for (const char *at = c->street; *at != '\0' && !has_town; at++) {
        has_town = strspn(at, "0123456789") >= POSTCODE_DIGITS_MIN;
    }
    return c->street[0] != '\0' && has_town;
}

static struct mandatory_party known_details(const struct contact *c)
{
    return (struct mandatory_party){.name = strcmp(c->name, c->party) != 0,
                                    .address = has_address(c),
                                    .vat = c->vat[0] != '\0',
                                    .registration = c->registration[0] != '\0'};
}

uint32_t invoice_missing(struct arena *a, const struct invoice *in)
{
    const struct contact seller = contact_clean(a, &in->seller);
    const struct contact buyer = contact_clean(a, &in->buyer);
    struct mandatory_facts facts = {.seller = known_details(&seller),
                                    .buyer = known_details(&buyer),
                                    .french_seller =
                                        strcmp(invoice_country(a, in, &seller), "FR") == 0,
                                    .private_seller = exemption_is_private(a, in)};
    /* A national tax number is not enough for a reverse charge. */
    facts.buyer.vat = invoice_vat_id(a, &buyer)[0] != '\0';
    facts.seller.note = true;
    for (const struct invoice_line *l = in->lines; l < in->lines + in->line_count; l++) {
        mandatory_add_line(&facts, l->rate, l->reverse);
        if (exemption_applies(l) &&
            exemption_of_line(&(struct locale){RULES_ENGLISH, a}, in, l)[0] == '\0') {
            facts.seller.note = false;
        }
    }
    return mandatory_missing(&facts);
}

const char *invoice_vat_id(struct arena *a, const struct contact *c)
{
    char *id = arena_new(a, SEPA_ID_SIZE, 1);
    iban_compact(c->vat, id);
    return id[0] >= 'A' && id[1] >= 'A' ? id : "";
}

const char *invoice_kind(const struct locale *locale, const struct invoice *in)
{
    const int64_t gross = in->net + in->tax;
    if (in->self_billed) {
        return locale_word(locale, in->corrects == NULL ? SAY_SELF_BILLED : SAY_SELF_CORRECTION);
    }
    if (gross < 0) {
        return locale_word(locale, SAY_CREDIT_NOTE);
    }
    if (in->corrects == NULL) {
        return locale_word(locale, SAY_INVOICE);
    }
    return locale_word(locale, gross > 0 ? SAY_DEBIT_NOTE : SAY_CORRECTION);
}

const char *invoice_line_name(const struct locale *locale, const struct invoice_line *l)
{
    static const struct translation *const NAMES[INVOICE_ITEMS] = {
        [ITEM_ENERGY] = SAY_LOCAL_ENERGY, [ITEM_SURPLUS] = SAY_SURPLUS, [ITEM_ENERGY_FEE] = SAY_FEE,
        [ITEM_FIXED_FEE] = SAY_FIXED_FEE, [ITEM_CHARGE] = SAY_CHARGE,   [ITEM_EXCISE] = SAY_EXCISE};
    const char *text = l->text == NULL ? "" : l->text;
    const char *name = contact_join_lines(locale->arena, plain_text(locale->arena, text), " ");
    if (name[0] == '\0') {
        name = locale_word(locale, NAMES[l->item]);
    }
    if (l->band != NULL) {
        name = SAID(locale, l->average ? SAY_BAND_AVERAGE : SAY_BAND, name,
                    contact_join_lines(locale->arena, plain_text(locale->arena, l->band), " "));
    }
    return l->billed_before ? SAID(locale, SAY_UNDONE, name) : name;
}
