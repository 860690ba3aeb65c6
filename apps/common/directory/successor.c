#include "apps/common/directory/successor.h"

#include <strings.h>

#include "apps/common/directory/commitment.h"

/* '*' does not count, because it may stand in a script that runs every month. */
static bool is_confirmed(const char *party, struct option_values same_people)
{
    for (size_t i = 0; i < same_people.count; i++) {
        if (strcasecmp(same_people.items[i], party) == 0) {
            return true;
        }
    }
    return false;
}

static bool has_name(const struct person *p)
{
    return p != NULL && p->cells[PEOPLE_NAME][0] != '\0';
}

void successor_check(const struct person *before, const struct person *after,
                     struct option_values same_people, struct findings *f)
{
    if (!has_name(before) || !has_name(after) ||
        committed_value_equal(before, after, PEOPLE_NAME) ||
        committed_value_equal(before, after, PEOPLE_IBAN)) {
        return;
    }
    const char *party = after->cells[PEOPLE_PARTY];
    if (is_confirmed(party, same_people)) {
        return;
    }
    find_fault(f, after->at.file == NULL ? NULL : &after->at, bytes_text(after->cells[PEOPLE_NAME]),
               "%s is %s, but now gets another name and account. Give a successor her own row and "
               "number, and keep the old row; or confirm with --same-person %s",
               party, before->cells[PEOPLE_NAME], party);
    findings_suggest(f, "same-person", party);
}
