#include "apps/common/people/counterparties.h"

#include "clients/core/rows.h"
#include "proto/methods.h"
#include "proto/service.h"
#include "rules/host/row_filter.h"
#include "rules/model/program.h"

struct bytes counterparties_declared(const struct law *law, size_t index)
{
    const struct rules_program *p = law_today(law);
    return index < p->party_count ? p->parties[index]->text : bytes_text("");
}

void counterparties_hash_roles(const struct rules_program *header, struct sha256 *hash)
{
    for (size_t i = 0; i < header->party_count; i++) {
        sha256_add_bytes(hash, header->parties[i]->name);
        sha256_add(hash, "=", 1);
        sha256_add_bytes(hash, header->parties[i]->text);
        sha256_add(hash, "\n", 1);
    }
}

json_t *counterparties_of_header(const struct law *law)
{
    const struct rules_program *p = law_today(law);
    json_t *parties = json_array();
    for (size_t i = 0; i < p->party_count; i++) {
        const struct bytes party = p->parties[i]->text;
        size_t first = 0;
        while (!bytes_equal(p->parties[first]->text, party)) {
            first++;
        }
        if (first == i) {
            json_array_append_new(parties, json_stringn((const char *)party.data, party.size));
        }
    }
    return parties;
}

/* Only the type counts: anybody can write another's party name into a text. */
static bool holds_parties(const struct type *t)
{
    return (t->kind == TYPE_LIST ? t->item : t)->kind == TYPE_PARTY;
}

/* Of other contracts' tables, only care agreements count: funders write them, and officers need a
 * caregiver's name before any claim has it. In a mandate, anybody can name a stranger. */
static bool reveals_names(const struct table *t)
{
    return !t->uses || bytes_equal(t->name, bytes_text("agreement"));
}

static void take_party(struct counterparties_search *search, const json_t *value)
{
    if (json_is_string(value) && search->found(search->ctx, json_string_value(value))) {
        search->missing--;
    }
}

static void take_row(struct counterparties_search *search, const struct table *t,
                     const struct table_row *row)
{
    for (uint32_t i = 0; i < t->row->field_count; i++) {
        const struct field *f = &t->row->fields[i];
        if (!holds_parties(f->type)) {
            continue;
        }
        const json_t *value =
            i < t->key_count
                ? json_array_get(row->keys, i)
                : json_object_getn(row->fields, (const char *)f->name.data, f->name.size);
        take_party(search, value);
        for (size_t k = 0; k < json_array_size(value); k++) {
            take_party(search, json_array_get(value, k));
        }
    }
}

/* From the last row backwards, until a whole page finds nobody new. */
static err search_table(struct law *law, const struct table *t,
                        struct counterparties_search *search)
{
    const struct rows_query query = {
        .request = {.contract = t->owner, .place = t->name, .descending = true},
        .view = ROWS_VISIBLE};
    size_t missing_before_page = search->missing;
    struct rows rows;
    rows_open(&rows, law->session, &query);
    while (search->missing > 0 && rows_next(&rows)) {
        take_row(search, t, &rows.row);
        if (rows_page_ends(&rows)) {
            if (search->missing == missing_before_page) {
                break;
            }
            missing_before_page = search->missing;
        }
    }
    const err e = rows_close(&rows);
    return err_is(e, ERR_DENIED) ? err_ok() : e;
}

err counterparties_find(struct law *law, struct counterparties_search *search)
{
    if (search->missing == 0) {
        return err_ok();
    }
    TRY(law_compile(law));
    const struct rules_program *p = law->programs[0];
    for (size_t i = 0; i < p->table_count; i++) {
        const struct table *t = p->tables[i];
        bool relevant = false;
        for (uint32_t k = 0; k < t->row->field_count && reveals_names(t); k++) {
            relevant = relevant || holds_parties(t->row->fields[k].type);
        }
        if (relevant) {
            TRY(search_table(law, t, search));
        }
    }
    return err_ok();
}

static bool mark_party(void *ctx, const char *party)
{
    const bool is_new = json_is_false(json_object_get(ctx, party));
    if (is_new) {
        json_object_set_new(ctx, party, json_true());
    }
    return is_new;
}

/* Until a page has one of them: a party's further rows, which may be thousands, are not wanted. */
static err mark_by_field(struct law *law, const struct table *t, struct bytes field,
                         json_t *parties, bool *ret_again)
{
    struct bytes values[ROW_CONDITION_VALUES_MAX];
    struct condition where = {.field = field, .test = ROW_ONE_OF, .values = values};
    const char *party;
    const json_t *found;
    json_object_foreach(parties, party, found)
    {
        if (json_is_false(found)) {
            require(where.value_count < ROW_CONDITION_VALUES_MAX);
            values[where.value_count++] = bytes_text(party);
        }
    }
    struct counterparties_search search = {mark_party, parties, where.value_count};
    const struct rows_query query = {.request = {.contract = t->owner,
                                                 .place = t->name,
                                                 .page_size = ROW_CONDITION_VALUES_MAX,
                                                 .where = &where,
                                                 .where_count = 1},
                                     .view = ROWS_VISIBLE};
    struct rows rows;
    *ret_again = false;
    if (search.missing == 0) {
        return err_ok();
    }
    rows_open(&rows, law->session, &query);
    for (size_t count = 1; !*ret_again && rows_next(&rows); count++) {
        take_row(&search, t, &rows.row);
        *ret_again = count % ROW_CONDITION_VALUES_MAX == 0 && search.missing < where.value_count;
    }
    const err e = rows_close(&rows);
    return err_is(e, ERR_DENIED) ? err_ok() : e;
}

err counterparties_among(struct law *law, json_t *parties)
{
    TRY(law_compile(law));
    const struct rules_program *p = law->programs[0];
    for (size_t i = 0; i < p->table_count; i++) {
        const struct table *t = p->tables[i];
        for (uint32_t k = 0; k < t->row->field_count && reveals_names(t); k++) {
            for (bool again = holds_parties(t->row->fields[k].type); again;) {
                TRY(mark_by_field(law, t, t->row->fields[k].name, parties, &again));
            }
        }
    }
    return err_ok();
}
