#include "apps/common/directory/open_amounts.h"

#include <stdio.h>

#include "apps/common/directory/care_clients.h"
#include "apps/common/retention/hold_events.h"
#include "base/require.h"
#include "cli/common/command.h"
#include "cli/common/submission.h"
#include "clients/core/rows.h"
#include "input/figures.h"
#include "input/json_access.h"
#include "proto/service.h"
#include "rules/host/lookup.h"
#include "rules/model/place.h"

/* ---- balances ---- */

struct balance_search {
    const struct law *law;
    json_t *parties; /* set */
    json_t *found;
    json_t *hidden; /* set of the families that the profile cannot read in full; may be NULL */
    struct bytes family;
    size_t party_key;
};

static void note_balance(const struct balance_search *search, const char *party, struct bytes place,
                         struct bytes amount)
{
    json_object_set_new(search->found, party,
                        json_sprintf("%.*s has a balance of %.*s", (int)place.size,
                                     (const char *)place.data, (int)amount.size,
                                     (const char *)amount.data));
}

static void note_hidden(const struct balance_search *search)
{
    if (search->hidden != NULL) {
        json_object_setn_new(search->hidden, (const char *)search->family.data, search->family.size,
                             json_true());
    }
}

static err read_account(const struct balance_search *search, const char *party)
{
    struct session *s = search->law->session;
    char place[(2 * NAME_BYTES_MAX) + sizeof "[\"\"]"];
    snprintf(place, sizeof place, "%.*s[\"%s\"]", (int)search->family.size,
             (const char *)search->family.data, party);
    const struct balance_request request = {
        .account = {.contract = bytes_text(search->law->name), .place = bytes_text(place)}};
    struct balance_reply *reply = NULL;
    struct bytes answer;
    arena_reset(&s->arena);
    balance_request_encode(&request, &s->request);
    const err e = session_ask(s, METHOD_BALANCE, &answer);
    if (session_is_hidden(s, e)) {
        note_hidden(search);
        return err_ok();
    }
    TRY(e);
    TRY(balance_reply_decode(answer, &s->arena, &reply, &s->why));
    if (reply->quanta != 0) {
        note_balance(search, party, bytes_text(place), reply->amount);
    }
    return err_ok();
}

static void check_listed(const struct balance_search *search, const struct listed_account *account)
{
    struct arena *arena = &search->law->session->arena;
    struct rules_place place;
    if (account->quanta == 0 || !rules_place_read(account->place, arena, &place) ||
        search->party_key >= place.count) {
        return;
    }
    const char *party = arena_text(arena, place.keys[search->party_key]);
    if (json_object_get(search->parties, party) != NULL) {
        note_balance(search, party, account->place, account->amount);
    }
}

/* Her accounts cannot be asked for by name if they have further keys, as vouchers do. */
static err scan_family(const struct balance_search *search)
{
    struct session *s = search->law->session;
    struct accounts_request request = {.contract = bytes_text(search->law->name),
                                       .family = search->family};
    struct accounts_reply *reply = NULL;
    buf_clear(&s->token);
    do {
        struct bytes answer;
        request.page_token = buf_bytes(&s->token);
        accounts_request_encode(&request, &s->request);
        const err e = session_ask(s, METHOD_ACCOUNTS, &answer);
        if (session_is_hidden(s, e)) {
            note_hidden(search);
            return err_ok();
        }
        TRY(e);
        TRY(accounts_reply_decode(answer, &s->arena, &reply, &s->why));
        if (reply->filtered) {
            note_hidden(search);
        }
        for (size_t i = 0; i < reply->account_count; i++) {
            check_listed(search, &reply->accounts[i]);
        }
    } while (session_next_page(s, reply->next_page_token));
    return err_ok();
}

/* Such accounts add up what a meter has produced or received. Nobody settles them, so they would
 * keep every former member forever. */
static bool counts_energy(const struct rules_family_facts *family)
{
    const char *unit = family->measure.unit;
    return strlen(unit) >= 2 && strcmp(unit + strlen(unit) - 2, "Wh") == 0;
}

static err search_family(struct balance_search *search, size_t index)
{
    const struct rules_program *program = law_today(search->law);
    const struct rules_family_facts *family = rules_program_family(program, index);
    search->family = family->name;
    if (counts_energy(family) || !rules_family_party_key(program, index, &search->party_key)) {
        return err_ok();
    }
    if (family->key_count > 1) {
        return scan_family(search);
    }
    for (void *at = json_object_iter(search->parties); at != NULL;
         at = json_object_iter_next(search->parties, at)) {
        TRY(read_account(search, json_object_iter_key(at)));
    }
    return err_ok();
}

static err find_balances(const struct law *law, const json_t *parties, json_t *found,
                         json_t *hidden)
{
    require(!law->is_outline); /* an outline has no accounts, so all would seem settled */
    if (json_array_size(parties) == 0) {
        return err_ok();
    }
    struct balance_search search = {
        .law = law, .parties = json_object(), .found = found, .hidden = hidden};
    for (size_t i = 0; i < json_array_size(parties); i++) {
        json_object_set_new(search.parties, json_string_value(json_array_get(parties, i)),
                            json_true());
    }
    err e = err_ok();
    for (size_t i = 0; i < rules_program_facts(law_today(law))->family_count && !failed(e); i++) {
        e = search_family(&search, i);
    }
    json_decref(search.parties);
    return e;
}

err open_amounts_find_balances(const struct law *law, const json_t *parties, json_t *ret)
{
    return find_balances(law, parties, ret, NULL);
}

static err check_balances(const struct law *law, const char *party, json_t *hidden)
{
    json_auto_t *parties = json_pack("[s]", party);
    json_auto_t *found = json_object();
    err e = find_balances(law, parties, found, hidden);
    const char *balance = json_get_text_or_null(found, party);
    if (!failed(e) && balance != NULL) {
        e = err_fail(&law->session->why, ERR_CONFLICT, "%s", balance);
    }
    return e;
}

/* ---- orders and meters ---- */

struct order_search {
    const char *party;
    struct errtext *why;
    err found;
};

static void check_order(void *context, struct table_row *row)
{
    struct order_search *search = context;
    const char *holder = field_text(row, field_has(row, "holder") ? "holder" : "who");
    if (strcmp(holder, search->party) == 0 && strcmp(field_text(row, "state"), "open") == 0) {
        search->found = err_fail(search->why, ERR_CONFLICT, "%s has an open order of %s in %s",
                                 holder, field_text(row, "amount"), field_text(row, "batch"));
    }
}

static err check_orders(const struct law *law, const char *party, json_t *hidden)
{
    struct session *s = law->session;
    struct errtext order;
    struct order_search search = {party, &order, err_ok()};
    const struct table_scan scan = {.program = law->programs[0],
                                    .table = "bank_item",
                                    .view = ROWS_VISIBLE,
                                    .on_row = check_order,
                                    .ctx = &search};
    struct rows rows;
    if (!program_has_field(scan.program, scan.table, "batch")) {
        return err_ok();
    }
    const err e = rows_for_each(s, &scan, false, &rows);
    if (rows.partial || session_is_hidden(s, e)) {
        json_object_set_new(hidden, scan.table, json_true());
    }
    if (!session_is_hidden(s, e)) {
        TRY(e);
    }
    return failed(search.found) ? err_fail(&s->why, ERR_CONFLICT, "%s", order.text) : err_ok();
}

/* What is hidden from the owner itself is not the owner's to settle, as a member's wallet is not
 * the grid operator's. To refuse that too would stop every erasure from such a list. */
static err judge_hidden(const struct law *law, const char *owner, json_t *hidden)
{
    bool reads = false;
    if (json_object_size(hidden) == 0) {
        return err_ok();
    }
    TRY(submission_reads_as(law->session, bytes_text(law->name), bytes_text(owner), &reads));
    if (!reads) {
        return err_fail(&law->session->why, ERR_DENIED,
                        "nothing was erased: %s may have an open amount of hers, and this profile "
                        "does not read as %s; use one whose certificate names that party "
                        "(`concordat certificate new --party`), or give --force",
                        json_object_iter_key(json_object_iter(hidden)), owner);
    }
    for (void *at = json_object_iter(hidden); at != NULL; at = json_object_iter_next(hidden, at)) {
        report_warning("%s may not read all of %s, so it may miss an amount of hers", owner,
                       json_object_iter_key(at));
    }
    return err_ok();
}

err open_amounts_check(const struct law *law, const char *owner, const char *party)
{
    json_auto_t *hidden = json_object();
    TRY(check_balances(law, party, hidden));
    TRY(check_orders(law, party, hidden));
    return judge_hidden(law, owner, hidden);
}

static err warn_of_balance(void *context, struct law *law)
{
    const char *const *party = (const char *const *)context;
    const err e = check_balances(law, *party, NULL);
    if (err_is(e, ERR_CONFLICT)) {
        report_warning("in %s, %s; settle it before a pruning deletes %s for good", law->name,
                       law->session->why.text, *party);
        return err_ok();
    }
    return e;
}

err open_amounts_warn_of_balances(struct session *s, const char *party)
{
    return hold_each_contract(s, (void *)&party, warn_of_balance);
}

static bool runs_for(const json_t *agreement, const char *party, int32_t today)
{
    int32_t last = NO_DAY;
    if (strcmp(json_get_text(agreement, "holder"), party) != 0 &&
        strcmp(json_get_text(agreement, "caregiver"), party) != 0) {
        return false;
    }
    return civil_day_parse(bytes_text(json_get_text(agreement, "until")), &last) != NUM_OK ||
           last >= today;
}

static err warn_of_agreements(const struct law *law, const char *party, int32_t today)
{
    const struct rows_query query = {
        .request = {.contract = care_agreements_owner(law->programs[0]),
                    .place = bytes_text("agreement"),
                    .page_size = PAGE_SIZE_MAX},
        .view = ROWS_VISIBLE};
    if (query.request.contract.size == 0) {
        return err_ok();
    }
    struct rows rows;
    bool runs = false;
    rows_open(&rows, law->session, &query);
    while (!runs && rows_next(&rows)) {
        runs = runs_for(rows.row.fields, party, today);
    }
    const err e = rows_close(&rows);
    const bool is_hidden = session_is_hidden(law->session, e);
    if (runs) {
        report_warning("%s has a running care agreement, whose letters and payments need her "
                       "details; set its last day",
                       party);
    } else if (is_hidden || rows.partial) {
        report_warning("this profile does not read all care agreements; ask her funder whether "
                       "%s has a running one",
                       party);
    }
    return is_hidden ? err_ok() : e;
}

json_t *meter_need_day(const struct meter_need *need)
{
    return need->correctable_until[0] == '\0' ? NULL : json_string(need->correctable_until);
}

err open_amounts_warn_if_admitted(const struct law *law, const char *party, struct meter_need *ret)
{
    struct meter_needs needs;
    const err e = meter_needs_read(law, &needs);
    const int32_t today = needs.today;
    *ret = meter_needs_of(&needs, party);
    meter_needs_done(&needs);
    TRY(e);
    if (ret->is_admitted) {
        report_warning("%s still has a running meter, and cannot be billed without a name; set "
                       "the meter's last day",
                       party);
    } else if (ret->correctable_until[0] != '\0') {
        report_warning(
            "if the last month of %s is not billed yet, her final invoice needs her "
            "name. So does a correction, and her bills can be corrected until %s. For either, "
            "she would have to be stored again",
            party, ret->correctable_until);
    }
    return warn_of_agreements(law, party, today);
}
