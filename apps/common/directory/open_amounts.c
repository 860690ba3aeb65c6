#include "apps/common/directory/open_amounts.h"

#include <time.h>

#include "apps/common/directory/registry.h"
#include "apps/common/retention/hold_events.h"
#include "cli/common/command.h"
#include "clients/core/rows.h"
#include "input/figures.h"
#include "proto/service.h"
#include "rules/host/lookup.h"

static err check_balance(const struct law *law, const char *place)
{
    struct session *s = law->session;
    const struct balance_request request = {
        .account = {.contract = bytes_text(law->name), .place = bytes_text(place)}};
    struct balance_reply *reply = NULL;
    struct bytes answer;
    balance_request_encode(&request, &s->request);
    const err e = session_ask(s, METHOD_BALANCE, &answer);
    if (failed(e)) {
        return session_is_hidden(s, e) ? err_ok() : e;
    }
    TRY(balance_reply_decode(answer, &s->arena, &reply, &s->why));
    if (reply->quanta == 0 || !bytes_equal(reply->measure, bytes_text("EUR"))) {
        return err_ok();
    }
    return err_fail(&s->why, ERR_CONFLICT, "%s has a balance of %s", place,
                    arena_text(&s->arena, reply->amount));
}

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

err open_amounts_check_balances(const struct law *law, const char *party)
{
    struct session *s = law->session;
    struct rules_lookup lookups[RULES_LOOKUPS_MAX];
    const size_t count = rules_party_lookups(law_today(law), &s->arena, lookups);
    for (size_t i = 0; i < count; i++) {
        if (lookups[i].account) {
            TRY(check_balance(law, arena_printf(&s->arena, "%s\"%s\"]", lookups[i].start, party)));
        }
    }
    return err_ok();
}

err open_amounts_check(const struct law *law, const char *party)
{
    struct session *s = law->session;
    TRY(open_amounts_check_balances(law, party));
    struct errtext order;
    struct order_search search = {party, &order, err_ok()};
    const struct table_scan scan = {.program = law->programs[0],
                                    .table = "bank_item",
                                    .view = ROWS_OPTIONAL,
                                    .on_row = check_order,
                                    .ctx = &search};
    struct rows rows;
    TRY(rows_for_each(s, &scan, false, &rows));
    return failed(search.found) ? err_fail(&s->why, ERR_CONFLICT, "%s", order.text) : err_ok();
}

static err warn_of_balance(void *context, struct law *law)
{
    const char *const *party = (const char *const *)context;
    const err e = open_amounts_check_balances(law, *party);
    if (err_is(e, ERR_CONFLICT)) {
        complain(EXIT_DONE, "warning: in %s, %s; settle it before a pruning deletes %s for good",
                 law->name, law->session->why.text, *party);
        return err_ok();
    }
    return e;
}

err open_amounts_warn_of_balances(struct session *s, const char *party)
{
    return hold_each_contract(s, (void *)&party, warn_of_balance);
}

struct meter_search {
    const char *party, *column;
    int32_t until; /* the day after the last of her meters; NO_DAY: she has none */
};

static void check_meter(void *context, struct table_row *row)
{
    struct meter_search *search = context;
    if (strcmp(field_text(row, search->column), search->party) == 0 &&
        field_day(row, "until") > search->until) {
        search->until = field_day(row, "until");
    }
}

/* As `correctable` in the template `community`. NO_DAY if that has passed, or there is no term. */
static int32_t last_day_of_corrections(const struct law *law, int32_t until, int32_t today)
{
    const int64_t months = rules_term_number(law_today(law), bytes_text("window_months"), today);
    int32_t end = NO_DAY;
    if (months <= 0 || until == NO_DAY || !civil_day_valid(until - 1) ||
        civil_day_add_months(civil_day_month(until - 1), 1 + months, CIVIL_MISSING_DOWN, &end) !=
            NUM_OK) {
        return NO_DAY;
    }
    return today < end ? end - 1 : NO_DAY;
}

json_t *meter_need_day(const struct meter_need *need)
{
    return need->correctable_until[0] == '\0' ? NULL : json_string(need->correctable_until);
}

err open_amounts_warn_if_admitted(const struct law *law, const char *party, struct meter_need *ret)
{
    /* Of the templates `community` and `solar`. */
    static const struct {
        const char *table, *column;
    } METERS[] = {{"point", "owner"}, {"seat", "meter"}};
    const int32_t today = registry_day(law, time(NULL));
    struct meter_search search = {.party = party, .until = NO_DAY};
    for (size_t i = 0; i < sizeof METERS / sizeof *METERS; i++) {
        const struct table_scan scan = {.program = law->programs[0],
                                        .table = METERS[i].table,
                                        .view = ROWS_OPTIONAL,
                                        .on_row = check_meter,
                                        .ctx = &search};
        struct rows rows;
        search.column = METERS[i].column;
        if (program_has_field(scan.program, scan.table, search.column) &&
            program_has_field(scan.program, scan.table, "until") &&
            program_has_field(scan.program, scan.table, "meter")) {
            TRY(rows_for_each(law->session, &scan, false, &rows));
        }
    }
    *ret = (struct meter_need){.is_admitted = search.until > today};
    const int32_t last =
        ret->is_admitted ? NO_DAY : last_day_of_corrections(law, search.until, today);
    if (ret->is_admitted) {
        complain(EXIT_DONE,
                 "warning: %s still has a running meter, and cannot be billed without a name; set "
                 "the meter's last day",
                 party);
    } else if (last != NO_DAY) {
        ret->correctable_until[civil_day_print(last, ret->correctable_until)] = '\0';
        complain(EXIT_DONE,
                 "warning: if the last month of %s is not billed yet, her final invoice needs her "
                 "name. So does a correction, and her bills can be corrected until %s. For either, "
                 "she would have to be stored again",
                 party, ret->correctable_until);
    }
    return err_ok();
}
