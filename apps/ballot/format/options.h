/* The projects or candidates of an election, from a spreadsheet. */
#ifndef APPS_BALLOT_FORMAT_OPTIONS_H
#define APPS_BALLOT_FORMAT_OPTIONS_H

#include <jansson.h>

#include "apps/formats/list/further_answers.h"
#include "apps/formats/table/notation.h"
#include "input/findings.h"

/* Folded headings. */
#define BALLOT_HEADINGS_NAME                                                                       \
    ("name|title|project|project name|candidate|option|nom|titre|intitule|projet|"                 \
     "nom du projet|candidat|naam|titel|projectnaam|kandidaat|projekt|projektname|kandidat")

struct ballot_sheet {
    const char *path;
    const char *budget;  /* as typed, such as "50000 EUR"; NULL: each option takes one seat */
    const char *decimal; /* "point", "comma" or NULL */
    struct further_answers further;
};

enum meter_decimal ballot_sheet_decimal(const struct ballot_sheet *sheet);

/* A new object with the arguments `options`, `currency` and, if needed, `budget` and `full_names`
 * of the contract's event `create`. It is incomplete if there are faults. */
json_t *ballot_options_read(const struct ballot_sheet *sheet, struct findings *f);

/* The whole name in a row of the contract's table `option`. */
const char *ballot_option_name(const json_t *option);

#endif
