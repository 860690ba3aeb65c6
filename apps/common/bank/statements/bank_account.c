#include "apps/common/bank/statements/bank_account.h"

#include <stdlib.h>

#include "apps/common/bank/orders/bank_rejections.h"
#include "apps/common/bank/statements/bank_mentions.h"
#include "apps/common/bank/statements/bank_origins.h"
#include "apps/common/bank/tables/bank_advances.h"
#include "apps/common/bank/tables/bank_floor.h"
#include "apps/common/people/counterparties.h"
#include "apps/common/retention/retention.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "cli/governance/pauses.h"
#include "clients/core/rows.h"
#include "proto/service.h"

/* ---- reading ---- */

static const char *qualified(struct bank_account *a, size_t contract, const char *who)
{
    return a->count == 1
               ? who
               : arena_printf(&a->tables->arena, "%s/%s", a->tables[contract].law.name, who);
}

err bank_account_forward(struct bank_account *a, size_t contract, err e)
{
    if (failed(e) && contract > 0) {
        a->tables->session.why = a->tables[contract].session.why;
    }
    return e;
}

/* `contract`, unless NULL, qualifies each `who`. */
static void append_bookings(struct bank_bookings *all, struct bank_tables *from,
                            const char *contract)
{
    all->list = mem_resize(all->list, all->count + from->booking_count + 1, sizeof *all->list);
    for (size_t i = 0; i < from->booking_count; i++) {
        struct match_booking *k = &all->list[all->count++];
        *k = from->bookings[i];
        if (contract != NULL) {
            k->who = arena_printf(&from->arena, "%s/%s", contract, k->who);
        }
    }
}

struct line_account *bank_account_lines_of(struct bank_account *a, const char *iban)
{
    const char *id = bank_lines_account_id(iban, &a->tables->arena);
    struct line_account *account = bank_lines_find_account(&a->lines, id);
    if (account == NULL) {
        account = bank_lines_add_account(&a->lines, a->tables, 0, id);
        account->floor = a->floors[0];
    }
    return account;
}

err bank_account_read_waiting(struct bank_account *a)
{
    for (size_t i = 0; i < a->count; i++) {
        struct bank_tables *b = &a->tables[i];
        struct retention_floors floors;
        TRY(bank_account_forward(a, i, bank_floor_read(b, &floors)));
        a->floors[i] = floors.latest == NO_DAY ? CIVIL_DAY_MIN : floors.latest;
        if (!a->orders_only) {
            TRY(bank_account_forward(a, i, bank_lines_read_accounts(&a->lines, b, i)));
            TRY(bank_account_forward(a, i, bank_lines_read_waiting(&a->lines, b, i)));
        }
    }
    for (size_t i = 0; i < a->lines.account_count; i++) {
        a->lines.accounts[i]->floor = a->floors[a->lines.accounts[i]->contract];
    }
    a->own = bank_account_lines_of(a, a->iban);
    return err_ok();
}

static err read_bookings(struct bank_account *a, int32_t lines_since)
{
    for (size_t i = 0; i < a->count; i++) {
        struct bank_tables *b = &a->tables[i];
        TRY(bank_account_forward(a, i, bank_tables_read_bookings(b)));
        bank_origins_mark(a, b, b->law.name, lines_since);
        append_bookings(&a->bookings, b, a->count == 1 ? NULL : b->law.name);
    }
    return err_ok();
}

static bool signs_bookings(const struct law *law, const char *party)
{
    const struct rules_event_facts *e =
        rules_program_event_find(law_today(law), bytes_text("bank_received"));
    return e != NULL && e->signer_count == 1 && bytes_equal(e->signers[0], session_text(party));
}

/* Costs much less than compiling the contract, and excludes those of other parties. */
static err check_bookings_readable(struct session *s, const char *contract)
{
    const struct rows_query query = {.request = {.contract = bytes_text(contract),
                                                 .place = bytes_text("bank_entry"),
                                                 .page_size = 1},
                                     .view = ROWS_ALL,
                                     .remedy = "it is left out"};
    struct rows rows;
    rows_open(&rows, s, &query);
    (void)rows_next(&rows);
    return rows_close(&rows);
}

/* A paused contract can book nothing, so another takes its account over. */
static err check_not_held_by(struct bank_account *a, const char *contract, const char **ret_holder)
{
    struct bank_tables *b = a->tables;
    struct contract_info info;
    bool holds = false;
    TRY(bank_lines_is_held_by(b, contract, a->own->id, &holds));
    if (holds && a->own->revision[0] == '\0') {
        TRY(pause_ask(&b->session, bytes_text(contract), &info));
        *ret_holder = info.paused_since_s == 0 ? contract : *ret_holder;
    }
    return err_ok();
}

static err read_other(struct bank_account *a, const char *contract, int32_t lines_since,
                      const char **ret_holder)
{
    struct bank_tables *b = a->tables;
    struct law law;
    TRY(check_bookings_readable(&b->session, contract));
    TRY(law_load(&b->session, contract, &law));
    const bool same_signer = signs_bookings(&law, bank_tables_signer(b, "bank_received"));
    const bool recovers = bank_schema_has_recoveries(law_today(&law));
    const bool has_lines =
        rules_program_event_find(law.programs[0], bytes_text("bank_record")) != NULL;
    law_done(&law);
    if (!same_signer) {
        return err_ok();
    }
    if (has_lines) {
        TRY(check_not_held_by(a, contract, ret_holder));
    }
    TRY(bank_tables_read_bookings_of(b, contract));
    bank_origins_mark(a, b, contract, lines_since);
    append_bookings(&a->elsewhere, b, contract);
    json_array_append_new(a->others, json_string(contract));
    return recovers ? bank_documents_add_outside(b, contract, &a->outside) : err_ok();
}

err bank_list_contracts(struct session *s, json_t *ret)
{
    buf_clear(&s->token);
    for (bool more = true; more;) {
        const struct list_contracts_request q = {.page_size = PAGE_SIZE_MAX,
                                                 .page_token = buf_bytes(&s->token)};
        struct list_contracts_reply *r = NULL;
        struct bytes answer;
        list_contracts_request_encode(&q, &s->request);
        TRY(session_ask(s, METHOD_LIST_CONTRACTS, &answer));
        TRY(list_contracts_reply_decode(answer, &s->arena, &r, &s->why));
        for (size_t i = 0; i < r->contract_count; i++) {
            json_object_set_new(ret, arena_text(&s->arena, r->contracts[i].name), json_null());
        }
        more = session_next_page(s, r->next_page_token);
    }
    return err_ok();
}

/* A contract that this profile cannot read cannot be imported into with it either. */
static err read_elsewhere(struct bank_account *a, int32_t lines_since)
{
    const char *holder = NULL;
    json_auto_t *names = json_object();
    err e = bank_list_contracts(&a->tables->session, names);
    for (size_t i = 0; i < a->count; i++) {
        json_object_del(names, a->tables[i].law.name);
    }
    for (void *at = json_object_iter(names); at != NULL && !failed(e);
         at = json_object_iter_next(names, at)) {
        e = read_other(a, json_object_iter_key(at), lines_since, &holder);
        if (err_is(e, ERR_DENIED) || err_is(e, ERR_INVALID)) {
            e = err_ok();
        }
    }
    if (!failed(e) && holder != NULL && a->own->is_changed) {
        return err_fail(&a->tables->session.why, ERR_INVALID,
                        "%s records the statements of the account %s; add --with %s", holder,
                        a->iban, holder);
    }
    return e;
}

static void find_offices(struct bank_tables *b, struct match_contract *c)
{
    while (counterparties_declared(&b->law, c->office_count).size > 0) {
        c->office_count++;
    }
    const char **offices =
        (const char **)arena_new(&b->arena, c->office_count + 1, sizeof *offices);
    for (size_t i = 0; i < c->office_count; i++) {
        offices[i] = arena_text(&b->arena, counterparties_declared(&b->law, i));
    }
    c->offices = offices;
}

static const struct holders *holders_of(const struct bank_account *a, size_t index)
{
    const struct bank_tables *b = &a->tables[index];
    return b->holders.source.found ? &b->holders : &a->tables->holders;
}

static err read_known(struct bank_account *a, size_t index, bool all)
{
    struct bank_tables *b = &a->tables[index];
    struct match_contract *c = &a->contracts[index];
    TRY(bank_account_forward(a, index, bank_tables_read_known(b, holders_of(a, index), all)));
    c->known = b->known;
    c->known_count = b->known_count;
    c->recorded = b->filtered || b->has_closed_table ? NULL : &b->recorded;
    return err_ok();
}

static err read_all_known(struct bank_account *a)
{
    for (size_t i = 0; i < a->count; i++) {
        if (!a->tables[i].knows_all) {
            TRY(read_known(a, i, true));
        }
    }
    return err_ok();
}

static err read_documents(struct bank_account *a, size_t index, bool all)
{
    struct bank_documents *documents = &a->documents[index];
    free(documents->list);
    TRY(bank_account_forward(a, index, bank_documents_read(&a->tables[index], all, documents)));
    a->contracts[index].documents = documents->list;
    a->contracts[index].document_count = documents->count;
    return err_ok();
}

static err read_contract(struct bank_account *a, size_t index)
{
    struct bank_tables *b = &a->tables[index];
    const struct holders *holders = holders_of(a, index);
    if (b->own != NULL && strcmp(b->own->iban, a->tables->own->iban) != 0) {
        return err_fail(&a->tables->session.why, ERR_INVALID,
                        "%s has the bank account %s, not %s; import its statements separately",
                        b->law.name, b->own->iban, a->tables->own->iban);
    }
    a->contracts[index] = (struct match_contract){.name = b->law.name,
                                                  .holders = holders->list,
                                                  .holder_count = holders->source.people.count,
                                                  .holders_pay = b->schema.who_is_party};
    TRY(bank_account_forward(a, index, bank_tables_read_orders(b)));
    TRY(bank_account_forward(a, index, bank_rejections_read(b)));
    if (a->orders_only) {
        return err_ok();
    }
    TRY(read_known(a, index, false));
    TRY(read_documents(a, index, false));
    if (bank_schema_books_own(law_today(&b->law)) && b->schema.who_is_party) {
        find_offices(b, &a->contracts[index]);
    }
    return bank_account_forward(a, index, bank_advances_read_funders(b, &a->contracts[index]));
}

/* All contracts get the same window, because their bookings are compared with each other. */
static err set_windows(struct bank_account *a, struct bank_mentions *mentions)
{
    for (size_t i = 0; i < a->count; i++) {
        TRY(bank_account_forward(a, i, bank_mentions_add_batches(mentions, &a->tables[i])));
    }
    const int32_t start = bank_mentions_window_start(mentions);
    for (size_t i = 0; i < a->count; i++) {
        bank_window_set(&a->tables[i], start);
    }
    return err_ok();
}

/* A transfer may pay an old invoice or a paid bill. Among several contracts, it goes to the one
 * whose tables name the payer. */
static err read_what_transfers_need(struct bank_account *a, const struct bank_mentions *mentions)
{
    const struct bank_transfers transfers =
        bank_mentions_transfers(mentions, a->contracts, a->count);
    if (a->count > 1 && transfers.any) {
        TRY(read_all_known(a));
    }
    for (size_t i = 0; i < a->count && transfers.has_unknown_number; i++) {
        const struct bank_tables *b = &a->tables[i];
        if (!b->schema.who_is_party && !b->knows_all) {
            TRY(read_known(a, i, true));
        } else if (b->schema.who_is_party && b->window.is_set) {
            TRY(read_documents(a, i, true));
        }
    }
    return err_ok();
}

static err read_contracts(struct bank_account *a, struct bank_mentions *mentions)
{
    TRY(set_windows(a, mentions));
    for (size_t i = 0; i < a->count; i++) {
        TRY(read_contract(a, i));
    }
    return read_what_transfers_need(a, mentions);
}

/* a->count if no contract books the office's own money. */
static size_t own_money_contract(const struct bank_account *a)
{
    size_t i = 0;
    while (i < a->count && !bank_schema_books_own(law_today(&a->tables[i].law))) {
        i++;
    }
    return i;
}

const char *bank_account_own_money_hint(struct bank_account *a)
{
    static const char HINT[] = "for the office's own money, WHO is @funding, @treasury or @fees";
    if (own_money_contract(a) == a->count) {
        return NULL;
    }
    return a->contracts[own_money_contract(a)].funder_count == 0
               ? HINT
               : arena_printf(&a->tables->arena, "%s; for a funder's advance, @funding:FUNDER",
                              HINT);
}

err bank_account_read(struct bank_account *a, struct match *m)
{
    size_t order_count = 0;
    struct bank_mentions mentions;
    require(a->count > 0 && a->count <= MATCH_CONTRACTS_MAX);
    bank_mentions_init(&mentions, m, a->camt);
    const err e = read_contracts(a, &mentions);
    bank_mentions_done(&mentions);
    TRY(e);
    for (size_t i = 0; i < a->count; i++) {
        order_count += a->tables[i].order_count;
    }
    a->others = json_array();
    if (!a->orders_only) {
        TRY(read_elsewhere(a, m->lines_since));
        TRY(read_bookings(a, m->lines_since));
    }
    m->orders = arena_new(&a->tables->arena, order_count + 1, sizeof *m->orders);
    for (size_t i = 0; i < a->count; i++) {
        for (size_t k = 0; k < a->tables[i].order_count; k++) {
            struct match_order *o = &m->orders[m->order_count++];
            *o = a->tables[i].orders[k];
            o->who = qualified(a, i, o->who);
        }
    }
    m->bookings = a->bookings.list;
    m->booking_count = a->bookings.count;
    m->elsewhere = a->elsewhere.list;
    m->elsewhere_count = a->elsewhere.count;
    m->outside.documents = a->outside.list;
    m->outside.document_count = a->outside.count;
    m->contracts = a->contracts;
    m->contract_count = a->count;
    return err_ok();
}

/* ---- names ---- */

static bool is_purpose(const char *who)
{
    return strcmp(who, "@funding") == 0 || strcmp(who, "@treasury") == 0 ||
           strcmp(who, "@fees") == 0;
}

static bool knows(const struct bank_tables *b, const char *who)
{
    bool known = is_purpose(who) && bank_schema_books_own(law_today(&b->law));
    for (size_t i = 0; i < b->known_count && !known; i++) {
        known = strcmp(b->known[i], who) == 0;
    }
    return known;
}

/* Removes the prefix CONTRACT/ and returns that contract; a->count if there is none. */
static size_t cut_contract(const struct bank_account *a, const char **who)
{
    const struct bytes prefix = bytes_of(*who, strcspn(*who, "/"));
    for (size_t i = 0; i < a->count && (*who)[prefix.size] == '/'; i++) {
        if (bytes_equal(prefix, bytes_text(a->tables[i].law.name)) && !knows(&a->tables[i], *who)) {
            *who += prefix.size + 1;
            return i;
        }
    }
    return a->count;
}

static bool needs_all_known(const struct bank_account *a, const char *who)
{
    return !is_purpose(who) && (a->count > 1 || !knows(a->tables, who));
}

static err resolve(struct bank_account *a, const char **who, bool takes_first)
{
    struct errtext *why = &a->tables->session.why;
    const char *name = *who;
    const char *found = NULL;
    if (needs_all_known(a, name)) {
        TRY(read_all_known(a));
    }
    const size_t named = cut_contract(a, &name);
    for (size_t i = 0; i < a->count; i++) {
        if ((named < a->count && named != i) || !knows(&a->tables[i], name)) {
            continue;
        }
        if (found == NULL) {
            found = qualified(a, i, name);
        } else if (!takes_first && !is_purpose(name)) {
            return err_fail(why, ERR_INVALID,
                            "'%s' is ambiguous: write %s or %s; nothing was booked", name, found,
                            qualified(a, i, name));
        }
    }
    if (found == NULL && is_purpose(name)) {
        return err_fail(why, ERR_INVALID,
                        "%s cannot book %s, because it has no event bank_own; name a party instead",
                        a->tables[named < a->count ? named : 0].law.name, name);
    }
    if (found == NULL) {
        return err_fail(why, ERR_INVALID,
                        "neither the list nor the contract knows '%s'; nothing was booked", *who);
    }
    *who = found;
    return err_ok();
}

/* `name` is *who without the contract `named`, which may be a->count. */
static err resolve_advance(struct bank_account *a, const char **who, size_t named, const char *name)
{
    const size_t index = named < a->count ? named : 0;
    const struct match_contract *c = &a->contracts[index];
    const char *funder = bank_advance_funder(name);
    for (size_t i = 0; i < c->funder_count; i++) {
        if (strcmp(c->funders[i].party, funder) == 0) {
            *who = qualified(a, index, c->funders[i].advance);
            return err_ok();
        }
    }
    if (c->funder_count == 0) {
        return err_fail(&a->tables->session.why, ERR_INVALID,
                        "%s cannot book %s, because it has no funders; give @funding alone",
                        c->name, name);
    }
    return err_fail(&a->tables->session.why, ERR_INVALID,
                    "'%s' is not a funder of %s; nothing was booked", funder, c->name);
}

err bank_account_resolve(struct bank_account *a, const char **who)
{
    const char *name = *who;
    const size_t named = strstr(name, BANK_FUNDING ":") == NULL ? a->count : cut_contract(a, &name);
    return bank_advance_funder(name) != NULL ? resolve_advance(a, who, named, name)
                                             : resolve(a, who, false);
}

err bank_account_resolve_fees(struct bank_account *a, const char **who)
{
    struct bank_tables *b = a->tables;
    const bool is_office =
        strcmp(*who, b->own->party) == 0 ||
        bytes_equal(bytes_text(*who), session_text(bank_tables_signer(b, "bank_paid")));
    if (is_office && (own_money_contract(a) < a->count || !b->schema.who_is_party)) {
        *who = "@fees";
    }
    return resolve(a, who, true);
}

void bank_account_done(struct bank_account *a)
{
    for (size_t i = 0; i < a->count; i++) {
        free(a->documents[i].list);
    }
    free(a->bookings.list);
    free(a->elsewhere.list);
    free(a->outside.list);
    json_decref(a->others);
    bank_lines_done(&a->lines);
}
