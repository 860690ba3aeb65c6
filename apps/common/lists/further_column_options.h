/* The options that answer for a list's further columns. */
#ifndef APPS_COMMON_LISTS_FURTHER_COLUMN_OPTIONS_H
#define APPS_COMMON_LISTS_FURTHER_COLUMN_OPTIONS_H

#include "apps/formats/list/further_answers.h"
#include "cli/common/option_values.h"

/* clang-format off */
#define FURTHER_COLUMN_OPTIONS                                                                     \
    {"ignore-column", "HEADING", "do not read this column, which changes nothing", true},          \
    {"status-column", "HEADING", "this column says which rows count; lists its values", true},     \
    {"count-status", "HEADING=VALUE", "rows with this value count", true},                         \
    {"skip-status", "HEADING=VALUE", "rows with this value are not read", true}
/* clang-format on */

struct further_column_options {
    struct option_values ignore_column, status_column, count_status, skip_status;
};

static inline struct further_column_options further_column_options_read(const struct given *g)
{
    return (struct further_column_options){.ignore_column = given_all(g, "ignore-column"),
                                           .status_column = given_all(g, "status-column"),
                                           .count_status = given_all(g, "count-status"),
                                           .skip_status = given_all(g, "skip-status")};
}

/* The result refers to the options. */
static inline struct further_answers further_column_answers(const struct further_column_options *o)
{
    return (struct further_answers){.ignore_column = o->ignore_column.items,
                                    .status_column = o->status_column.items,
                                    .count_status = o->count_status.items,
                                    .skip_status = o->skip_status.items};
}

#endif
