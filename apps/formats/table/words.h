/* The words of headings, in the languages that people save tables in. A heading is folded first:
 * small letters, no accents, everything else than letters and digits a blank. */
#ifndef APPS_FORMATS_TABLE_WORDS_H
#define APPS_FORMATS_TABLE_WORDS_H

#include "apps/formats/table/decimal.h"
#include "apps/formats/table/notation.h"
#include "apps/formats/table/stated_unit.h"

enum { HEADING_MAX = 160 }; /* longer ones are cut */

/* "Énergie [kWh]" becomes "energie kwh"; returns the text, which is ended by a NUL. */
const char *words_fold(struct bytes text, char ret[HEADING_MAX]);

/* The same text with a blank for each sign of several octets that is no letter (no-break spaces,
 * wide brackets) and for line ends. */
struct bytes words_clean(struct bytes text, char ret[HEADING_MAX]);

/* For a message: on one line, with symbols such as ³ and €, and cut between characters. */
struct bytes words_printable(struct bytes text, char ret[HEADING_MAX]);

/* Whether a folded text has this word, as a whole one. */
bool words_have(const char *folded, const char *word);

/* What kind of column a heading announces. */
enum column_kind {
    COLUMN_OTHER,
    COLUMN_START, /* when a slot begins */
    COLUMN_END,   /* when it ends */
    COLUMN_TIME,  /* one of both */
    COLUMN_METER,
    COLUMN_SIDE,
    COLUMN_UNIT,
    COLUMN_VALUE,
    COLUMN_LEFT_OUT, /* status, quality, sums */
};
enum column_kind words_kind(const char *folded);

/* The direction that a text names ("Afname Nacht", "Production"), or ASK. */
enum meter_side words_side(const char *folded);

/* Returns the unit that a heading names: "c01 (kWh)", "in kWh", "kwh". Returns NULL if it names
 * none or several, and sets *ret_many in the latter case. */
const struct unit *words_unit(struct bytes heading, bool *ret_many);

/* The unit of readings that a statement amounts to: MWh for "in 1000 kWh". May be NULL. */
const struct unit *words_energy_unit(const struct stated_unit *stated);

/* Whether a heading has a French, German or Dutch word: without one, 04/11/2025 may be in April. */
bool words_foreign(const char *folded);

/* The first word of a row that sums others: "Total", "Spaltensumme". */
bool words_sum(const char *folded);

/* An estimate: "E", "Estimado", "L2", "Geschat". */
bool words_estimated(const char *folded);

#endif
