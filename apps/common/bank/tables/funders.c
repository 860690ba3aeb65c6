#include "apps/common/bank/tables/funders.h"

#include "base/require.h"
#include "clients/core/rows.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

bool funders_are_recorded(const struct law *law)
{
    return rules_program_event_find(law_today(law), bytes_text("assign_advance")) != NULL;
}

static struct bytes registers_of(const struct rules_program *p)
{
    for (size_t i = 0; i < rules_program_facts(p)->table_count; i++) {
        if (bytes_equal(rules_program_table(p, i)->name, bytes_text("funder"))) {
            return rules_program_table(p, i)->owner;
        }
    }
    return bytes_of(NULL, 0);
}

/* Maps each row's party to that field, or to itself if the field is absent. */
static err read_register(const struct law *law, const char *table, const char *field, json_t *ret)
{
    const struct rows_query query = {
        .request = {.contract = registers_of(law_today(law)), .place = bytes_text(table)},
        .view = ROWS_ALL,
        .remedy = "the delivered read policy of care-office opens it to everybody"};
    struct rows rows;
    rows_open(&rows, law->session, &query);
    while (rows_next(&rows)) {
        json_t *party = json_array_get(rows.row.keys, 0);
        json_t *value = json_object_get(rows.row.fields, field);
        json_object_set(ret, json_string_value(party), value == NULL ? party : value);
    }
    return rows_close(&rows);
}

static json_t *party_in(const struct law *law, const char *role)
{
    const struct bytes party = rules_party_in_role(law_today(law), session_text(role));
    return json_stringn((const char *)party.data, party.size);
}

/* A role counts before a seat, and a seat before a merger. */
static void add_seats(const struct law *law, json_t *seats, json_t *successors)
{
    static const char *const ROLES[] = {"office", "city"};
    json_auto_t *in_role = json_object();
    const char *party = NULL;
    json_t *value = NULL;
    json_object_foreach(seats, party, value)
    {
        json_object_set_new(in_role, party, party_in(law, json_string_value(value)));
    }
    for (size_t i = 0; i < sizeof ROLES / sizeof *ROLES; i++) {
        json_t *holder = party_in(law, ROLES[i]);
        json_object_set_new(in_role, json_string_value(holder), holder);
    }
    json_object_foreach(successors, party, value)
    {
        json_t *seated = json_object_get(in_role, json_string_value(value));
        if (seated != NULL) {
            json_object_iter_set(successors, json_object_key_to_iter(party), seated);
        }
    }
    json_object_update(successors, in_role);
}

err funders_read(const struct law *law, struct funders *ret)
{
    require(funders_are_recorded(law));
    *ret = (struct funders){.successors = json_object()};
    TRY(read_register(law, "funder", "followed_by", ret->successors));
    ret->any_admitted = json_object_size(ret->successors) > 0;
    json_auto_t *seats = json_object();
    const err e = read_register(law, "seat", "role", seats);
    add_seats(law, seats, ret->successors);
    return e;
}

const char *funders_successor(const struct funders *f, const char *party)
{
    return json_get_text_or_null(f->successors, party);
}

void funders_done(struct funders *f)
{
    json_decref(f->successors);
    *f = (struct funders){0};
}
