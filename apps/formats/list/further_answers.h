/* What the user has said about a list's further columns; see further_columns.h. */
#ifndef APPS_FORMATS_LIST_FURTHER_ANSWERS_H
#define APPS_FORMATS_LIST_FURTHER_ANSWERS_H

/* The values of the options of these names. Each array ends with NULL, or is NULL. A column is
 * named by its heading, or by its number if the heading is empty or repeated. */
struct further_answers {
    const char *const *ignore_column, *const *status_column;
    const char *const *count_status, *const *skip_status; /* COLUMN=VALUE */
};

#endif
