#include "apps/common/people/people_table.h"

#include "apps/formats/list/members.h"
#include "base/mem.h"
#include "base/require.h"

/* A party has an underscore for the slash in a number such as 17/2. */
static void restore_slashes(char *number)
{
    for (char *at = strchr(number, '_'); at != NULL; at = strchr(at, '_')) {
        *at = '/';
    }
}

const char *people_member_number(const char *contract, const char *party)
{
    char written[MEMBER_NUMBER_BYTES_MAX + 1];
    char read[MEMBER_NUMBER_BYTES_MAX + 1];
    const size_t size = strlen(contract);
    if (strncmp(party, contract, size) != 0 || strncmp(party + size, ".m", 2) != 0) {
        return NULL;
    }
    const char *number = party + size + 2;
    if (strlen(number) >= sizeof written) {
        return NULL;
    }
    memcpy(written, number, strlen(number) + 1);
    restore_slashes(written);
    return member_number_read(bytes_text(written), MEMBER_NUMBER_LETTERS_MAX, read, sizeof read) &&
                   strcmp(read, number) == 0
               ? number
               : NULL;
}

static void set_cell(struct arena *a, struct row *row, uint32_t column, struct bytes text)
{
    require(column != NO_COLUMN);
    const size_t count = column < row->count ? row->count : (size_t)column + 1;
    struct cell *cells = arena_new(a, count, sizeof *cells);
    for (size_t i = 0; i < count; i++) {
        cells[i] = i < row->count ? row->cells[i] : (struct cell){.text = bytes_text("")};
    }
    cells[column] = (struct cell){.text = bytes_text(arena_text(a, text))};
    row->cells = cells;
    row->count = count;
}

/* A row may have cells beyond the last heading. */
uint32_t people_table_add_column(struct people_table *t, struct bytes heading)
{
    size_t column = t->list.header.count;
    for (size_t i = 0; i < t->list.count; i++) {
        if (t->list.rows[i].count > column) {
            column = t->list.rows[i].count;
        }
    }
    set_cell(&t->list.arena, &t->list.header, (uint32_t)column, heading);
    return (uint32_t)column;
}

void people_table_set(struct people_table *t, size_t row, uint32_t column, const char *text)
{
    require(row < t->list.count);
    set_cell(&t->list.arena, &t->list.rows[row], column, bytes_text(text));
}

void people_table_copy(struct people_table *t, size_t from, size_t to, uint32_t column)
{
    require(from < t->list.count && column < t->list.rows[from].count);
    people_table_set(t, to, column, "");
    ((struct cell *)t->list.rows[to].cells)[column] = t->list.rows[from].cells[column];
}

size_t people_table_add_row(struct people_table *t, const char *contract, const char *party)
{
    struct list *l = &t->list;
    const size_t row = l->count++;
    const char *number = t->numbered ? people_member_number(contract, party) : NULL;
    char *cell = arena_text(&l->arena, bytes_text(number != NULL ? number : party));
    if (number != NULL) {
        restore_slashes(cell);
    }
    l->rows = mem_resize(l->rows, l->count, sizeof *l->rows);
    t->parties = (const char **)mem_resize((void *)t->parties, l->count, sizeof *t->parties);
    l->rows[row] = (struct row){.line = (row == 0 ? &l->header : &l->rows[row - 1])->line + 1};
    t->parties[row] = arena_text(&l->arena, bytes_text(party));
    people_table_set(t, row, t->columns[PEOPLE_PARTY], cell);
    return row;
}

static void set_value(struct people_table *t, size_t row, enum people_column c, const char *text)
{
    if (t->columns[c] == NO_COLUMN && text[0] != '\0') {
        const uint32_t number = t->parts.columns[PART_NUMBER];
        if (c == PEOPLE_STREET && t->parts.number_guessed && number != NO_COLUMN) {
            /* "No." would no longer stand beside the street. */
            set_cell(&t->list.arena, &t->list.header, number, bytes_text("house number"));
        }
        t->columns[c] = people_table_add_column(t, people_heading(c));
    }
    if (t->columns[c] != NO_COLUMN) {
        people_table_set(t, row, t->columns[c], text);
    }
}

/* A new name or street goes into one cell, as nothing tells how to split it. The holder can stand
 * in for the name, and the country decides where the house number goes. */
void people_table_set_person(struct people_table *t, size_t row, const struct person *was,
                             const struct person *is)
{
    bool differs[PEOPLE_COLUMNS];
    for (enum people_column c = 0; c < PEOPLE_COLUMNS; c++) {
        differs[c] = strcmp(was->cells[c], is->cells[c]) != 0;
    }
    differs[PEOPLE_NAME] |= differs[PEOPLE_HOLDER];
    differs[PEOPLE_STREET] |= differs[PEOPLE_ADDRESS] || differs[PEOPLE_COUNTRY];
    differs[PEOPLE_ADDRESS] = differs[PEOPLE_STREET];
    for (enum people_part p = 0; p < PEOPLE_PARTS; p++) {
        if (t->parts.columns[p] != NO_COLUMN &&
            differs[p < PART_NUMBER ? PEOPLE_NAME : PEOPLE_STREET]) {
            people_table_set(t, row, t->parts.columns[p], "");
        }
    }
    for (enum people_column c = PEOPLE_NAME; c < PEOPLE_COLUMNS; c++) {
        if (differs[c]) {
            set_value(t, row, c, is->cells[c]);
        }
    }
}

void people_table_keep(struct people_table *t, const struct people *people)
{
    size_t kept = 0;
    for (size_t i = 0; i < t->list.count; i++) {
        if (t->parties[i] == NULL || people_find(people, t->parties[i]) != NULL) {
            t->parties[kept] = t->parties[i];
            t->list.rows[kept++] = t->list.rows[i];
        }
    }
    t->list.count = kept;
}
