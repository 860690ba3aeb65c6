#include "apps/care/mapping.h"

#include "base/require.h"

const struct row *list_likely_header(const struct list *l)
{
    const struct row *best = NULL;
    size_t most = 0;
    for (size_t i = 0; i < l->count && i <= LIST_TITLE_ROWS_MAX; i++) {
        size_t filled = 0;
        for (uint32_t column = 0; column < l->rows[i].count; column++) {
            filled += list_text(&l->rows[i], column).size > 0;
        }
        if (filled > most) {
            most = filled;
            best = &l->rows[i];
        }
    }
    return best;
}

json_t *list_mapping_new(const struct row *header)
{
    json_t *headings = json_array();
    for (uint32_t i = 0; i < header->count; i++) {
        const struct bytes text = list_text(header, i);
        json_t *heading = json_stringn((const char *)text.data, text.size);
        json_array_append_new(headings, heading != NULL ? heading : json_string(""));
    }
    return json_pack("{so s{}}", "headings", headings, "columns");
}

void list_mapping_add(json_t *mapping, const char *field, uint32_t column)
{
    require(mapping != NULL);
    json_t *heading = json_array_get(json_object_get(mapping, "headings"), column);
    if (heading != NULL) {
        json_object_set(json_object_get(mapping, "columns"), field, heading);
    }
}
