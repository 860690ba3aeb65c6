/* Finds the parties or bills that a contract knows (bank_tables.h). */
#include <stdlib.h>

#include "apps/common/bank/tables/bank_tables.h"
#include "apps/common/people/counterparties.h"
#include "base/compare.h"
#include "base/limits.h"
#include "base/mem.h"
#include "proto/service.h"
#include "rules/host/lookup.h"

enum { GROWTH = 1024 };

static struct bytes bytes_in(const json_t *value)
{
    return session_text(json_string_value(value));
}

struct search {
    struct map found;
    struct bank_name_columns columns; /* of the table being read */
};

static void add_known(struct bank_tables *b, struct search *s, struct bytes who)
{
    if (who.size > 0 && map_put(&s->found, who, b) == NULL) {
        if (b->known_count % GROWTH == 0) {
            b->known = mem_resize(b->known, b->known_count + GROWTH, sizeof *b->known);
        }
        b->known[b->known_count++] = arena_text(&b->arena, who);
    }
}

static void add_recorded(struct bank_tables *b, struct search *s, struct bytes who)
{
    map_put(&b->recorded, who, b);
    add_known(b, s, who);
}

static err take_names(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    struct search *s = ctx;
    for (size_t i = 0; i < BANK_NAME_KEYS_MAX; i++) {
        if (s->columns.keys[i]) {
            add_recorded(b, s, bytes_in(json_array_get(key, i)));
        }
    }
    for (size_t i = 0; i < s->columns.field_count; i++) {
        add_recorded(b, s, bytes_in(json_object_get(row, s->columns.fields[i])));
    }
    return err_ok();
}

/* Whether the table is searched for names; if so, it sets the columns. */
static bool find_names(struct bank_tables *b, const struct rules_table_facts *t, struct search *s)
{
    return bytes_equal(t->owner, bytes_text(b->law.name)) &&
           !bytes_equal(t->name, bytes_text("bank_entry")) &&
           !bytes_equal(t->name, bytes_text("receipt")) &&
           bank_schema_name_columns(&b->schema, t->name, &b->arena, &s->columns);
}

/* Those of the people list, and those with a role in the contract. */
static void add_parties(struct bank_tables *b, const struct holders *holders, struct search *s)
{
    for (size_t i = 0; i < holders->source.people.count; i++) {
        add_known(b, s, bytes_text(holders->list[i].party));
    }
    for (size_t i = 0; counterparties_declared(&b->law, i).size > 0; i++) {
        add_known(b, s, counterparties_declared(&b->law, i));
    }
}

static err read_table(struct bank_tables *b, const char *table, bool all, struct search *s)
{
    const err e = all || b->schema.who_is_party ? bank_tables_each_row(b, table, take_names, s)
                                                : bank_window_each_unpaid_bill(b, take_names, s);
    b->has_closed_table |= err_is(e, ERR_DENIED);
    return err_is(e, ERR_DENIED) ? err_ok() : e; /* closed to who keeps the money */
}

static err read_tables(struct bank_tables *b, bool all, struct search *s)
{
    const struct rules_program *p = b->law.programs[0];
    /* Other text keys of a tax contract, such as the taxed object, are not bills. */
    const bool only_bills = bank_schema_has_bills(&b->schema);
    for (size_t i = 0; i < rules_program_facts(p)->table_count; i++) {
        const struct rules_table_facts *t = rules_program_table(p, i);
        const bool wanted = only_bills ? bytes_equal(t->name, bytes_text("bill"))
                                       : all || bank_schema_is_roster(&b->schema, t->name);
        if (wanted && find_names(b, t, s)) {
            TRY(read_table(b, arena_text(&b->arena, t->name), all, s));
        }
    }
    return err_ok();
}

/* `place` is FAMILY[PARTY]. */
static struct bytes party_of(struct bytes place, struct bytes family)
{
    const size_t start = family.size + 1 + (place.data[family.size + 1] == '"');
    return bytes_of(place.data + start, place.size - 2 * start + family.size);
}

/* DENIED: this profile may not list them all. */
static err read_accounts(struct bank_tables *b, struct bytes family, struct search *s)
{
    struct session *session = &b->session;
    buf_clear(&session->token);
    for (bool more = true; more;) {
        const struct accounts_request q = {.contract = bytes_text(b->law.name),
                                           .family = family,
                                           .page_token = buf_bytes(&session->token)};
        struct accounts_reply *r = NULL;
        struct bytes answer;
        accounts_request_encode(&q, &session->request);
        TRY(session_ask(session, METHOD_ACCOUNTS, &answer));
        TRY(accounts_reply_decode(answer, &session->arena, &r, &session->why));
        if (r->filtered) {
            return err_fail(&session->why, ERR_DENIED, "some accounts are hidden");
        }
        for (size_t i = 0; i < r->account_count; i++) {
            if (r->accounts[i].place.size > family.size + strlen("[]")) {
                add_recorded(b, s, party_of(r->accounts[i].place, family));
            }
        }
        more = session_next_page(session, r->next_page_token);
    }
    return err_ok();
}

static err read_current(struct bank_tables *b, struct search *s)
{
    size_t families = 0;
    for (size_t i = 0; b->schema.who_is_party; i++) {
        const struct bytes family = bank_schema_party_family(&b->schema, i);
        if (family.size == 0) {
            break;
        }
        TRY(read_accounts(b, family, s));
        families++;
    }
    if (families == 0 && !bank_schema_has_bills(&b->schema)) {
        return err_fail(&b->session.why, ERR_DENIED, "only the tables name them");
    }
    return read_tables(b, false, s);
}

err bank_tables_read_known(struct bank_tables *b, const struct holders *holders, bool all)
{
    struct search s;
    err e = err_ok();
    map_init(&s.found, 0, 0);
    b->known_count = 0;
    b->knows_all = all || !b->window.is_set;
    if (b->schema.who_is_party) {
        add_parties(b, holders, &s);
    }
    if (!b->knows_all) {
        e = read_current(b, &s);
        b->knows_all = err_is(e, ERR_DENIED);
    }
    if (b->knows_all) {
        e = read_tables(b, true, &s);
    }
    if (b->known_count > 1) {
        qsort(b->known, b->known_count, sizeof *b->known, compare_texts);
    }
    map_done(&s.found);
    return e;
}

/* ---- payers with credit ---- */

enum { CREDITS_PER_PAGE = ROW_CONDITION_VALUES_MAX, CREDITED_BILLS_MAX = 1000 };

static err take_bill(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    add_known(b, ctx, bytes_in(json_array_get(key, 0)));
    return err_ok();
}

/* Replaces *token by that of the next page, which is empty after the last. */
static err read_credits(struct bank_tables *b, struct bytes *token, struct search *s)
{
    struct session *session = &b->session;
    const struct accounts_request q = {.contract = bytes_text(b->law.name),
                                       .family = bytes_text("excess"),
                                       .page_size = CREDITS_PER_PAGE,
                                       .page_token = *token};
    struct accounts_reply *r = NULL;
    struct bytes answer;
    struct bytes payers[CREDITS_PER_PAGE];
    size_t count = 0;
    accounts_request_encode(&q, &session->request);
    TRY(session_ask(session, METHOD_ACCOUNTS, &answer));
    TRY(accounts_reply_decode(answer, &session->arena, &r, &session->why));
    for (size_t i = 0; i < r->account_count && count < CREDITS_PER_PAGE; i++) {
        if (r->accounts[i].quanta > 0 && r->accounts[i].place.size > q.family.size + strlen("[]")) {
            payers[count++] = arena_copy(&b->arena, party_of(r->accounts[i].place, q.family));
        }
    }
    *token = arena_copy(&b->arena, r->next_page_token);
    struct rows_request bills = bank_tables_rows_of(b->law.name, "bill");
    bills.where = &(struct condition){bytes_text("payer"), ROW_ONE_OF, payers, count};
    bills.where_count = 1;
    return count == 0 ? err_ok() : bank_tables_query(b, bills, take_bill, s);
}

err bank_tables_read_credited(struct bank_tables *b)
{
    struct search s;
    struct bytes token = {0};
    err e;
    map_init(&s.found, 0, 0);
    b->known_count = 0;
    do {
        e = read_credits(b, &token, &s);
    } while (!failed(e) && token.size > 0 && b->known_count < CREDITED_BILLS_MAX);
    map_done(&s.found);
    return err_is(e, ERR_DENIED) || err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}
