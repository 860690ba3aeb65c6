/* Names and addresses that a list of people spreads over several columns: first and last name,
 * street and house number. They are joined into the cells of people.h. */
#ifndef APPS_COMMON_PEOPLE_PEOPLE_PARTS_H
#define APPS_COMMON_PEOPLE_PEOPLE_PARTS_H

#include "apps/common/people/people.h"
#include "apps/formats/table/table.h"

enum people_part {
    PART_FIRST_NAME,
    PART_INITIALS,
    PART_MIDDLE_NAME,
    PART_PARTICLE, /* "van der" */
    PART_LAST_NAME,
    PART_COMPANY,
    PART_NUMBER,
    PART_NUMBER_SUFFIX, /* "bis", "A" */
    PART_SECOND_LINE,
    PEOPLE_PARTS,
};

struct people_parts {
    uint32_t columns[PEOPLE_PARTS]; /* NO_COLUMN: the list has none */
    bool number_guessed;            /* its heading is only "No." */
    bool french;                    /* the address headings are */
};

/* Finds the parts in the heading row, given its main columns. Returns how many there are. */
size_t people_parts_find(const struct row *heading, const uint32_t columns[PEOPLE_COLUMNS],
                         struct people_parts *ret);

/* Completes the name and address of a person from that person's row. An unused name gets a
 * notice. */
void people_parts_join(const struct people_parts *parts, const struct row *row, struct arena *a,
                       struct person *to, struct findings *f);

#endif
