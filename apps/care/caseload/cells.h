/* Reads the cells of a caseload. */
#ifndef APPS_CARE_CASELOAD_CELLS_H
#define APPS_CARE_CASELOAD_CELLS_H

#include "apps/care/caseload/fact.h"
#include "apps/care/caseload/layout.h"

struct cell_reader {
    const struct list *list;
    const struct case_layout *layout;
    const struct case_options *options;
    struct arena *arena; /* of the facts */
};

/* NULL if the cell is empty, or after an error, which is reported at `row`. */
const struct fact *case_cell_read(const struct cell_reader *r, enum case_column column,
                                  const struct row *row, const struct cell *cell);

/* Reports citizen service numbers in a column of numbers, without quoting them. */
void case_cells_check_not_bsn(const struct cell_reader *r, enum case_column column);

#endif
