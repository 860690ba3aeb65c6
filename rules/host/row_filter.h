/* Conditions on the keys and fields of a table's rows, all of which must hold. Pure; any thread. */
#ifndef RULES_HOST_ROW_FILTER_H
#define RULES_HOST_ROW_FILTER_H

#include "rules/rules.h"

enum { ROW_CONDITIONS_MAX = 8, ROW_CONDITION_VALUES_MAX = 100 };

/* As Condition.Test of query.proto. For a list, a comparison holds if it holds for any item. */
enum row_test {
    ROW_ONE_OF = 1,
    ROW_AT_LEAST,
    ROW_AT_MOST,
    ROW_BELOW,
    ROW_ABOVE,
    ROW_PRESENT,
    ROW_ABSENT,
};

/* How well an index of texts would narrow the rows. */
enum row_selectivity { ROW_NO_TEXT, ROW_WORD, ROW_IDENTIFIER };

struct row_condition {
    struct bytes field;
    enum row_test test;
    const struct bytes *texts; /* written as keys are; amounts with their unit */
    size_t count;
    /* Set by row_filter_compile. */
    const struct value *values;
    enum row_selectivity selectivity;
};

struct row_filter {
    struct row_condition conditions[ROW_CONDITIONS_MAX];
    size_t count;
    struct bytes sum; /* a field to add up, or empty. Conditions must then be on dates */
};

/* Reads the texts as values of their fields, into the arena. They stay valid for later versions of
 * the contract. Fails with INVALID and the reason. */
err row_filter_compile(struct row_filter *f, const struct rules_program *program, size_t table,
                       struct arena *a, struct errtext *reterr) ERR_MUST_USE;

/* Whether a row satisfies the filter. It also returns true for a row that does not decode, so that
 * printing it reports the damage. */
bool row_filter_holds(const struct row_filter *f, const struct rules_program *program, size_t table,
                      struct bytes key, struct bytes row);

/* Adds the row's value of the field f->sum, if it has one. Fails with CORRUPT, or with INVALID on
 * overflow. */
err row_filter_add(const struct row_filter *f, const struct rules_program *program, size_t table,
                   struct bytes row, int64_t *total, struct errtext *reterr) ERR_MUST_USE;

#endif
