#include "clients/core/conditions.h"

#include <string.h>

#include "rules/host/row_filter.h"

enum { TEXT_BYTES_MAX = 8192 };

static const char NAME_CHARACTERS[] =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";

static const struct {
    const char *sign;
    enum row_test test;
} SIGNS[] = {
    {">=", ROW_AT_LEAST}, {"<=", ROW_AT_MOST},     {"=", ROW_ONE_OF},           {"<", ROW_BELOW},
    {">", ROW_ABOVE},     {"is null", ROW_ABSENT}, {"is not null", ROW_PRESENT}};

static struct condition *condition_for(struct rows_request *q, struct bytes field,
                                       enum row_test test, struct arena *a)
{
    if (q->where == NULL) {
        q->where = arena_new(a, ROW_CONDITIONS_MAX, sizeof *q->where);
    }
    for (size_t i = 0; i < q->where_count && test == ROW_ONE_OF; i++) {
        if (q->where[i].test == ROW_ONE_OF && bytes_equal(q->where[i].field, field)) {
            return q->where[i].value_count < ROW_CONDITION_VALUES_MAX ? &q->where[i] : NULL;
        }
    }
    if (q->where_count == ROW_CONDITIONS_MAX) {
        return NULL;
    }
    q->where[q->where_count] =
        (struct condition){.field = arena_copy(a, field),
                           .test = test,
                           .values = arena_new(a, ROW_CONDITION_VALUES_MAX, sizeof(struct bytes))};
    return &q->where[q->where_count++];
}

err conditions_add(struct rows_request *q, const char *text, struct arena *a,
                   struct errtext *reterr)
{
    const struct bytes field = bytes_of(text, strspn(text, NAME_CHARACTERS));
    const char *rest = text + field.size + strspn(text + field.size, " ");
    for (size_t i = 0; field.size > 0 && i < sizeof SIGNS / sizeof *SIGNS; i++) {
        const bool compares = SIGNS[i].test != ROW_ABSENT && SIGNS[i].test != ROW_PRESENT;
        const size_t size = strlen(SIGNS[i].sign);
        /* "==" and "<>" would otherwise compare with a value that begins with a sign. */
        if (strncmp(rest, SIGNS[i].sign, size) != 0 ||
            (compares ? rest[size] == '=' || rest[size] == '>' : rest[size] != '\0')) {
            continue;
        }
        struct condition *c =
            strlen(text) > TEXT_BYTES_MAX ? NULL : condition_for(q, field, SIGNS[i].test, a);
        if (c == NULL) {
            return err_fail(reterr, ERR_LIMIT,
                            "a query takes at most %d conditions, with %d values of 8 KiB each",
                            ROW_CONDITIONS_MAX, ROW_CONDITION_VALUES_MAX);
        }
        if (compares) {
            const char *value = rest + size + strspn(rest + size, " ");
            c->values[c->value_count++] = arena_copy(a, bytes_text(value));
        }
        return err_ok();
    }
    return err_fail(reterr, ERR_INVALID,
                    "'%.80s' is no condition; write FIELD=VALUE, the same with <, <=, > or >=, "
                    "'FIELD is null' or 'FIELD is not null'",
                    text);
}
