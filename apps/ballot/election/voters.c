#include "apps/ballot/election/voters.h"

#include <ctype.h>
#include <stdlib.h>
#include <utf8proc.h>

#include "apps/common/people/contacts.h"
#include "apps/common/people/people_table.h"
#include "apps/formats/list/members.h"
#include "apps/formats/table/number.h"
#include "base/scoped.h"

enum { KEY_BYTES_MAX = 1 << 20 };

bool ballot_is_voter(const struct person *p)
{
    return !p->is_role && strcmp(p->cells[PEOPLE_PARTY], "organiser") != 0;
}

/* Appends a cell without case, accents, spaces and punctuation. */
static void put_folded(struct buf *key, const char *cell)
{
    utf8proc_uint8_t *folded = NULL;
    const utf8proc_ssize_t size =
        utf8proc_map((const utf8proc_uint8_t *)cell, 0, &folded,
                     UTF8PROC_NULLTERM | UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT | UTF8PROC_CASEFOLD |
                         UTF8PROC_STRIPMARK);
    for (utf8proc_ssize_t i = 0; i < size; i++) {
        if (folded[i] >= 0x80 || isalnum(folded[i])) {
            buf_put_u8(key, folded[i]);
        }
    }
    free(folded);
}

/* A member has a row for each meter. Relatives who share name and address need distinct names, or
 * they could not tell their letters apart either. */
static void find_doubles(const struct people *people, struct findings *f)
{
    struct map seen;
    SCOPED(buf) key = buf_empty(KEY_BYTES_MAX);
    map_init(&seen, 0, 0);
    for (size_t i = 0; i < people->count; i++) {
        struct person *p = &people->list[i];
        if (!ballot_is_voter(p)) {
            continue;
        }
        if (p->repeated_at > 0) {
            find_note(f, &(struct place){.file = p->at.file, .line = p->repeated_at},
                      bytes_text(p->cells[PEOPLE_NAME]),
                      "this member number is listed twice, and gets one code");
        }
        buf_clear(&key);
        for (enum people_column c = PEOPLE_NAME; c <= PEOPLE_CITY; c++) {
            put_folded(&key, p->cells[c]);
        }
        if (p->cells[PEOPLE_NAME][0] != '\0' && map_put(&seen, buf_bytes(&key), p) != NULL) {
            find_fault(f, &p->at, bytes_text(p->cells[PEOPLE_NAME]),
                       "an earlier voter has this name and address; delete one row, or tell two "
                       "people apart in their names");
        }
    }
    map_done(&seen);
}

/* A row with only a number would make a code that belongs to nobody. A list without any names is
 * meant that way, as for letters that are handed out. */
static void find_nameless(const struct people *people, struct findings *f)
{
    bool has_names = false;
    for (size_t i = 0; i < people->count; i++) {
        const struct person *p = &people->list[i];
        has_names |= ballot_is_voter(p) && p->cells[PEOPLE_NAME][0] != '\0';
    }
    for (size_t i = 0; has_names && i < people->count; i++) {
        const struct person *p = &people->list[i];
        if (ballot_is_voter(p) && p->cells[PEOPLE_NAME][0] == '\0') {
            find_fault(f, &p->at, bytes_text(p->cells[PEOPLE_PARTY]),
                       "this voter has no name; enter it, or delete the row");
        }
    }
}

struct last_days {
    const struct list *list;
    uint32_t column;
    enum meter_dates order;
    int32_t opening_day; /* of the vote */
};

enum membership { MEMBERSHIP_LASTS, MEMBERSHIP_ENDED, MEMBERSHIP_UNCLEAR };

static enum membership membership_of(const struct last_days *d, const struct row *row)
{
    char text[CIVIL_DATE_TEXT_MAX];
    int32_t day = 0;
    if (number_blank(list_text(row, d->column))) {
        return MEMBERSHIP_LASTS;
    }
    if (!list_date(d->list, &row->cells[d->column], d->order, text) ||
        civil_day_parse(bytes_text(text), &day) != NUM_OK) {
        return MEMBERSHIP_UNCLEAR;
    }
    return day < d->opening_day ? MEMBERSHIP_ENDED : MEMBERSHIP_LASTS;
}

static struct last_days last_days_of(const struct list *l, int32_t opening_day)
{
    const uint32_t column = row_find(&l->header, HEADINGS_LAST_DAY);
    const bool day_first = list_text_is(list_text(&l->header, column), HEADINGS_LAST_DAY_FIRST);
    struct list_notation notation = {0};
    list_notation_infer(l, column, day_first, &notation);
    return (struct last_days){l, column, notation.dates, opening_day};
}

/* A member list keeps the rows of former members. The statutes say whether they vote, so the
 * registrar must decide. A member stays while any of her rows does. */
static void find_former_members(const struct people *people, const struct people_table *t,
                                int32_t opening_day, struct findings *f)
{
    const struct last_days days = last_days_of(&t->list, opening_day);
    struct map staying;
    map_init(&staying, 0, 0);
    for (size_t i = 0; i < t->list.count; i++) {
        if (t->parties[i] != NULL && membership_of(&days, &t->list.rows[i]) == MEMBERSHIP_LASTS) {
            (void)map_put(&staying, bytes_text(t->parties[i]), &staying);
        }
    }
    for (size_t i = 0; i < t->list.count; i++) {
        const struct row *row = &t->list.rows[i];
        if (t->parties[i] == NULL || map_get(&staying, bytes_text(t->parties[i])) != NULL) {
            continue;
        }
        const struct person *p = people_find(people, t->parties[i]);
        if (!ballot_is_voter(p)) {
            continue;
        }
        const struct bytes name = bytes_text(p->cells[PEOPLE_NAME]);
        if (membership_of(&days, row) == MEMBERSHIP_ENDED) {
            find_fault(f, LIST_AT(&t->list, row), name,
                       "this member's last day is before the vote; delete her row, or empty the "
                       "cell if she may vote");
        } else {
            find_fault(
                f, LIST_AT(&t->list, row), name,
                "this member's last day is not a clear date; write YYYY-MM-DD, or empty the cell");
        }
    }
    map_done(&staying);
}

void ballot_voters_read(const char *path, const char *contract, int32_t opening_day,
                        struct people *ret, struct findings *f)
{
    struct people_table table;
    people_read_table(path, contract, ret, &table, f);
    contacts_check(ret, f);
    find_doubles(ret, f);
    find_nameless(ret, f);
    if (table.parties != NULL) {
        list_check_not_cut_off(&table.list);
        find_former_members(ret, &table, opening_day, f);
    }
    list_done(&table.list);
    free((void *)table.parties);
}
