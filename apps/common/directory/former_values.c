#include "apps/common/directory/former_values.h"

#include "apps/common/directory/commitment.h"

struct columns {
    enum people_column first, last;
};

/* Empty cells of the file say nothing. */
static bool agrees(const struct person *in_file, const struct person *other, struct columns value)
{
    for (enum people_column c = value.first; c <= value.last; c++) {
        if (in_file->cells[c][0] != '\0' && !committed_value_equal(in_file, other, c)) {
            return false;
        }
    }
    return true;
}

static bool is_among(const struct person *in_file, struct index_versions versions,
                     struct columns value)
{
    for (size_t i = 0; i < versions.count; i++) {
        if (!versions.rows[i].abandoned && agrees(in_file, &versions.rows[i].person, value)) {
            return true;
        }
    }
    return false;
}

static void drop_of_person(struct list_index *index, const struct person *stored,
                           struct person *in_file)
{
    for (enum people_column c = PEOPLE_NAME; c < PEOPLE_COLUMNS; c++) {
        const struct columns value = {c, c == PEOPLE_ADDRESS ? PEOPLE_COUNTRY : c};
        if (c != PEOPLE_VISIBLE && !agrees(in_file, stored, value) &&
            is_among(in_file, index_versions(index, stored->cells[PEOPLE_PARTY]), value)) {
            const enum people_column last = c == PEOPLE_IBAN ? PEOPLE_HOLDER : value.last;
            for (enum people_column dropped = c; dropped <= last; dropped++) {
                in_file->cells[dropped] = "";
            }
        }
        c = value.last;
    }
}

void former_values_drop(struct list_index *index, const struct people *stored, struct people *file)
{
    for (struct person *p = file->list; p < file->list + file->count; p++) {
        const struct person *in_force = people_find(stored, p->cells[PEOPLE_PARTY]);
        if (in_force != NULL) {
            drop_of_person(index, in_force, p);
        }
    }
}
