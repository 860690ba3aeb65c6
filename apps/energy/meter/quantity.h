/* Which quantity a label names. Utilities export gas, water and heat in the same tables as
 * electricity, often in kWh too, and grid operators export what is left after sharing. Neither is
 * a meter's total electricity, from which a community computes its shares. */
#ifndef APPS_ENERGY_METER_QUANTITY_H
#define APPS_ENERGY_METER_QUANTITY_H

#include "apps/energy/meter/meter.h"
#include "base/bytes.h"

enum quantity {
    QUANTITY_TOTAL,   /* nothing in the label says otherwise */
    QUANTITY_FOREIGN, /* gas, water, heat, reactive energy */
    QUANTITY_PARTIAL, /* the residual or the shared part */
};

/* What a label such as "Autoconsommation" or "Production shared" says. All zero: it names no share
 * and no rest. */
struct share_label {
    enum meter_amount amount;
    enum meter_side side;
    bool side_is_implied; /* by a word that is also used for the other direction */
};

/* The label must say nothing else than the amount, a direction and a unit. */
struct share_label quantity_share_label(struct bytes text);

/* Whether any word of a text names a share or a rest. */
bool quantity_mentions_share(struct bytes text);

/* For the heading of a column of numbers, where one word decides: "Verbrauch Gas Haus 2 (kWh)". */
enum quantity quantity_of_heading(struct bytes text);

/* For any other text, which must say nothing else: "Gaz naturel", but not "Rue du Gaz". */
enum quantity quantity_of_label(struct bytes text);

/* Whether a heading has no word that could narrow it to a part: "Bezug", but not "Bezug EEG". */
bool quantity_is_unqualified(struct bytes text);

/* Whether any word of a text hints at another quantity: "Gas off-peak", "Heating". */
bool quantity_is_doubtful(struct bytes text);

/* Whether a heading announces the quantity of each row: "Type", "Sparte", "Unit". */
bool quantity_is_announced(struct bytes heading);

/* Whether a heading names a total and nothing else: "Verbrauch Gesamt". */
bool quantity_is_total(struct bytes heading);

/* Whether a heading names one period of a time-of-use tariff: "Verbrauch Hochtarif". */
bool quantity_is_tariff(struct bytes heading);

/* Whether a title may name the sharing scheme instead of a part: "Autoconsommation". */
bool quantity_may_be_scheme(struct bytes title);

/* Whether a heading announces names or addresses, in which "Wasser" is no quantity. */
bool quantity_is_name_column(struct bytes heading);

#endif
