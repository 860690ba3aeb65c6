/* A community's member list: one row per meter, with a member number and personal data.
 *
 * A member's party is CONTRACT.mNUMBER. Contract names are unique and a number has no dot, so two
 * communities cannot generate the same name, and no mapping has to be stored. */
#ifndef APPS_FORMATS_LIST_MEMBERS_H
#define APPS_FORMATS_LIST_MEMBERS_H

#include "apps/formats/list/list.h"
#include "apps/formats/list/schema.h"
#include "base/limits.h"

/* Folded headings. */
#define HEADINGS_PRICE                                                                             \
    "price|preis|prix|prijs|einspeisepreis|einspeisetarif|prix de vente|prix unitaire|prix ht|"    \
    "prix de vente ht|prix unitaire ht|price excl vat|preis netto|prijs excl btw"
#define HEADINGS_SIDE "side|direction|richtung|energierichtung|sens|richting"
#define HEADINGS_SINCE_DAY_FIRST                                                                   \
    "seit|mitglied seit|beitritt|beitrittsdatum|eintritt|depuis|"                                  \
    "date d entree|date d adhesion|sinds|lid sinds|ingangsdatum"
#define HEADINGS_SINCE ("since|joined|member since|" HEADINGS_SINCE_DAY_FIRST)
#define HEADINGS_LAST_DAY_FIRST                                                                    \
    "austritt|austrittsdatum|mitglied bis|letzter tag|sortie|date de sortie|dernier jour|"         \
    "einddatum|lid tot|laatste dag"
#define HEADINGS_LAST_DAY ("last day|until|member until|end date|" HEADINGS_LAST_DAY_FIRST)
#define HEADINGS_PRICE_SINCE_DAY_FIRST                                                             \
    "preis ab|bezugspreis ab|prix depuis|prix consommateur depuis|prijs vanaf|"                    \
    "afnameprijs vanaf"
#define HEADINGS_PRICE_SINCE ("price since|consumer price since|" HEADINGS_PRICE_SINCE_DAY_FIRST)
#define HEADINGS_CONSUMER_PRICE                                                                    \
    "consumer price|bezugspreis|verbraucherpreis|prix consommateur|prix de consommation|"          \
    "afnameprijs|verbruikersprijs"
/* A plain "Saldo" may be today's balance, and have either sign. */
#define HEADINGS_OPENING_BALANCE                                                                   \
    "opening balance|anfangssaldo|eroffnungssaldo|eroeffnungssaldo|saldovortrag|solde initial|"    \
    "solde d ouverture|beginsaldo|openingssaldo"
#define HEADINGS_OPENING_DAY_FIRST                                                                 \
    "saldo vom|saldo zum|saldodatum|stichtag|date du solde|datum beginsaldo"
#define HEADINGS_OPENING_DAY                                                                       \
    ("opening day|opening date|opening balance date|" HEADINGS_OPENING_DAY_FIRST)
#define HEADINGS_VAT_RATE "vat rate|steuersatz|ust satz|mwst satz|taux de tva|taux tva|btw tarief"
#define HEADINGS_TAX_SINCE_DAY_FIRST "steuer ab|steuern ab|taxe depuis|taxes depuis|belasting vanaf"

#define HEADINGS_KEY_SINCE_DAY_FIRST                                                               \
    "schlussel ab|schluessel ab|aufteilung ab|cle depuis|date de la cle|sleutel vanaf|"            \
    "verdeelsleutel vanaf"
/* A share only with a percent sign: the column may also name the kind of key. */
#define HEADINGS_KEY                                                                               \
    "allocation key|cle de repartition|aufteilungsschlussel|verteilschlussel|verdeelsleutel"
/* Shares of which 1 is everything, as Spain writes them. */
#define HEADINGS_SHARE_FRACTION                                                                    \
    "share fraction|anteil bruchteil|part fraction|aandeel fractie|coeficiente|"                   \
    "coeficiente de reparto"

/* A column for keys, taxes, prices by time or invoice numbers. */
struct member_term {
    const char *name, *headings;
    enum list_kind kind;
    const char *unit;  /* of an amount */
    const char *needs; /* the column without which it is not read, or NULL */
};

enum { MEMBER_TERMS = 13 };

/* A column comes before those that need it, and those whose headings begin its own. */
extern const struct member_term MEMBER_TERM_COLUMNS[MEMBER_TERMS];

/* The column with that heading, which may end in a unit; or NULL. */
const struct member_term *member_term_of(struct bytes heading);

/* NO_COLUMN where the header has none. */
struct member_columns {
    uint32_t number, party, meter, price, side, since, last_day, price_since, vat_rate;
    uint32_t consumer_price, opening_balance, opening_day;
};

struct member_columns member_columns_find(const struct row *header);

/* Says how to convert the list if it is eegfaktura's workbook of members. */
void member_list_explain_eegfaktura(const struct list *l);

/* Too short for a surname, a meter number or an IBAN. */
enum { MEMBER_NUMBER_BYTES_MAX = 12, MEMBER_NUMBER_LETTERS_MAX = 3 };

/* Spells an office's number so that it fits a party name, however a spreadsheet has saved it. False
 * if it has no digit, a dot or a blank, or is too long. */
bool member_number_read(struct bytes text, size_t letters_max, char *ret, size_t ret_size);

struct member_name {
    char text[NAME_BYTES_MAX + 1];
    bool is_role; /* text is a role of the contract's header, such as "organiser" */
};

/* Reads the member number in a column. False after an error, such as a NULL contract. */
bool member_name_read(const struct list *l, const struct row *row, uint32_t column,
                      const char *contract, struct member_name *ret);

/* Extends a member's name to that of the member's meter: CONTRACT.m17.3fa9c1. The suffix is a short
 * hash of name, direction and meter number, so it does not depend on the order of the rows. */
void member_name_add_meter(const struct list *l, const struct row *row,
                           const struct member_columns *columns, struct member_name *name);

/* The same for a given meter number. False if the name gets too long. */
bool member_name_extend(struct member_name *name, bool produces, struct bytes id);

/* The direction that a cell names, or METER_ASK. */
enum meter_side member_side(struct bytes text);

#endif
