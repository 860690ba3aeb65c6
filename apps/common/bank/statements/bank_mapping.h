/* The column mapping of `bank import`: its options, its YAML file and its report. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_MAPPING_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_MAPPING_H

#include "apps/common/bank/tables/bank_tables.h"
#include "apps/formats/bank/columns.h"

/* Each text may be NULL. */
struct bank_mapping {
    const char *path, *save_path;
    const char *const *columns; /* FIELD=HEADING, ended by NULL */
    const char *dates;
};

/* Reads --mapping, then --column and --dates, which override it. INVALID. */
err bank_mapping_load(struct bank_tables *b, const struct bank_mapping *mapping,
                      struct columns *ret) ERR_MUST_USE;

/* After the files were read without faults: writes --save-mapping, or shows a mapping that is not
 * confirmed yet. INVALID if `required` and it is not confirmed. */
err bank_mapping_confirm(struct bank_tables *b, const struct bank_mapping *mapping,
                         const struct columns *c, bool required) ERR_MUST_USE;

/* NULL if no table was read. */
json_t *bank_mapping_json(const struct bank_mapping *mapping, const struct columns *c);

#endif
