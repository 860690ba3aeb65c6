#include "apps/formats/bank/equal_rows.h"

#include "apps/formats/bank/mandates.h"
#include "apps/formats/bank/match_payer.h"
#include "base/require.h"

struct equal_row {
    struct camt_entry *entry;
    const char *payer;            /* by its text or account; NULL: not known */
    const struct movement *known; /* that has its reference; may be NULL */
};

static bool are_equal(const struct camt_entry *a, const struct camt_entry *b)
{
    const size_t stem_size = (size_t)(strrchr(a->spare, '-') - a->spare);
    return strncmp(a->spare, b->spare, stem_size + 1) == 0;
}

static bool is_of_payer(const struct match *m, const struct equal_row *row,
                        const struct movement *known)
{
    if (known == NULL) {
        return false;
    }
    if (row->payer == NULL) {
        return mandates_agree(m, row->entry, known);
    }
    return known->who != NULL && strcmp(row->payer, known->who) == 0;
}

static void exchange(struct equal_row *a, struct equal_row *b)
{
    const struct camt_entry entry = *a->entry;
    const struct movement *known = a->known;
    memcpy(a->entry->ref, b->entry->ref, CAMT_REF_SIZE);
    memcpy(a->entry->spare, b->entry->spare, CAMT_REF_SIZE);
    a->known = b->known;
    memcpy(b->entry->ref, entry.ref, CAMT_REF_SIZE);
    memcpy(b->entry->spare, entry.spare, CAMT_REF_SIZE);
    b->known = known;
}

static void align(struct match *m, struct camt_entry *entries, size_t count)
{
    struct equal_row *rows = arena_new(&m->arena, count, sizeof *rows);
    for (size_t i = 0; i < count; i++) {
        rows[i] =
            (struct equal_row){.entry = &entries[i],
                               .payer = match_payer(m, &m->camt->payments[entries[i].first]).who,
                               .known = duplicates_find(m, entries[i].spare)};
    }
    for (struct equal_row *row = rows; row < rows + count; row++) {
        for (struct equal_row *other = rows;
             other < rows + count && !is_of_payer(m, row, row->known); other++) {
            if (is_of_payer(m, row, other->known) && !is_of_payer(m, other, other->known)) {
                exchange(row, other);
            }
        }
    }
}

void equal_rows_align(struct match *m, const struct camt_statement *table)
{
    require(table->format == CAMT_TABLE && !table->kept);
    struct camt_entry *entries = m->camt->entries;
    const size_t end = table->first + table->count;
    for (size_t first = table->first, next = first; first < end; first = next) {
        /* camt_finish has sorted them by reference. */
        while (next < end && are_equal(&entries[first], &entries[next])) {
            next++;
        }
        if (next - first > 1) {
            align(m, entries + first, next - first);
        }
    }
}
