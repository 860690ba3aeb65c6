/* Target: the conditions of a rows query. Each line of the input is one. */
#include <stdlib.h>
#include <string.h>

#include "base/require.h"
#include "clients/core/conditions.h"
#include "rules/host/row_filter.h"

enum { ARENA_BYTES_MAX = 1 << 26 };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct rows_request q = {0};
    struct errtext why;
    struct arena a;
    arena_init(&a, ARENA_BYTES_MAX);
    char *text = strndup((const char *)data, size);
    require(text != NULL);
    char *rest = NULL;
    for (char *line = strtok_r(text, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        if (!failed(conditions_add(&q, line, &a, &why))) {
            require(q.where_count > 0);
        }
    }
    require(q.where_count <= ROW_CONDITIONS_MAX);
    for (size_t i = 0; i < q.where_count; i++) {
        const struct condition *c = &q.where[i];
        const bool compares = c->test != ROW_ABSENT && c->test != ROW_PRESENT;
        require(c->field.size > 0 && compares == (c->value_count > 0));
        require(c->value_count <= (c->test == ROW_ONE_OF ? ROW_CONDITION_VALUES_MAX : 1));
    }
    free(text);
    arena_done(&a);
    return 0;
}
