#include "apps/formats/list/overlooked.h"

#include <ctype.h>

#include "apps/formats/list/members.h"
#include "apps/formats/list/values.h"

#define VAGUE_ENDS                                                                                 \
    "end|valid until|valid to|leaving date|exit date|left on|ende|enddatum|bis|gultig bis|"        \
    "gueltig bis|ausgetreten|fin|date de fin|jusqu au|date de depart|einde|tot|geldig tot|"        \
    "uitschrijfdatum"

/* Whole headings only: "Grid price" and "Mandate end date" are about something else. */
static const struct {
    const char *names, *headings;
} VAGUE[] = {
    {"price", "tariff|tarif|tarief|unit price|selling price|feed in tariff|verkaufspreis|"
              "vergutung|einspeisevergutung|tarif de vente|verkoopprijs|terugleververgoeding"},
    {"vat rate", "vat|tva|btw|ust|mwst|tax rate|btw percentage"},
    {"since", "start|start date|first day|from|valid from|beginn|startdatum|gultig ab|gueltig ab|"
              "debut|date de debut|begindatum|vanaf|geldig vanaf"},
    {"last day|until", VAGUE_ENDS},
    {"last day",
     "contract end|contract end date|end of contract|end of membership|termination|"
     "termination date|cancellation date|departure|departure date|resiliation|"
     "sortie le|sorti le|parti le|depart le|depart|"
     "date de resiliation|resilie le|fin de contrat|fin du contrat|date de fin de contrat|"
     "fin d adhesion|date de radiation|depart|vertragsende|kundigung|kundigungsdatum|"
     "gekundigt zum|einde contract|einddatum contract|einde lidmaatschap|opzegdatum|"
     "opgezegd per"},
    {"share", HEADINGS_KEY},
};

static bool is_number(struct bytes text)
{
    size_t at = 0;
    while (at < text.size && !isalnum(text.data[at])) { /* a sign, or a currency's symbol */
        at++;
    }
    return at < text.size && isdigit(text.data[at]);
}

bool list_has_numbers(const struct list *l, uint32_t column)
{
    for (size_t i = 0; i < l->count; i++) {
        if (is_number(list_text(&l->rows[i], column))) {
            return true;
        }
    }
    return false;
}

/* "Tarif (ct/kWh)" is "Tarif" with a unit, but "Tarif réseau" is another heading. */
static bool has_heading(const struct list *l, uint32_t column, const char *headings)
{
    const struct bytes heading = list_text(&l->header, column);
    return list_text_is(heading, headings) ||
           list_suffix_is_unit(list_heading_unit(heading, headings), bytes_text("EUR/kWh"));
}

/* A VAT number, which a people list has under the same headings, is far longer than a rate. */
static bool has_short_numbers(const struct list *l, uint32_t column)
{
    enum { RATE_TEXT_MAX = 8 };
    for (size_t i = 0; i < l->count; i++) {
        const struct bytes text = list_text(&l->rows[i], column);
        if (is_number(text) && text.size <= RATE_TEXT_MAX) {
            return true;
        }
    }
    return false;
}

void list_check_overlooked(const struct list *l, uint32_t column, struct bytes name)
{
    const bool is_vat = list_text_is(name, "vat rate");
    for (size_t i = 0; i < sizeof VAGUE / sizeof *VAGUE; i++) {
        if (list_text_is(name, VAGUE[i].names) && has_heading(l, column, VAGUE[i].headings) &&
            (is_vat ? has_short_numbers(l, column) : list_has_numbers(l, column))) {
            find_fault(l->findings, LIST_AT(l, &l->header), list_text(&l->header, column),
                       "this column may change an amount, but its heading is unclear; name it "
                       "'%.*s' if it means that, and otherwise rename or remove it",
                       (int)name.size, (const char *)name.data);
        }
    }
}

void list_check_no_end(const struct list *l, uint32_t column)
{
    if ((has_heading(l, column, VAGUE_ENDS) || has_heading(l, column, HEADINGS_LAST_DAY)) &&
        list_has_numbers(l, column)) {
        find_fault(l->findings, LIST_AT(l, &l->header), list_text(&l->header, column),
                   "a price has no last day; remove this column, and add a row with the price that "
                   "follows");
    }
}
