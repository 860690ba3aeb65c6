#include "cli/common/replacement.h"

#include <jansson.h>

#include "cli/common/command.h"
#include "clients/core/contract_fetch.h"
#include "clients/core/rows.h"
#include "rules/host/lookup.h"

static bool is_listed(const char *const *names, struct bytes name)
{
    for (; *names != NULL; names++) {
        if (bytes_equal(bytes_text(*names), name)) {
            return true;
        }
    }
    return false;
}

/* The read itself has succeeded, so what the following two cannot find out counts as absent. */

static bool has_new_value(struct session *s, const struct replaced_form *r, const char *contract)
{
    struct law law;
    int32_t today = 0;
    if (failed(law_ledger_day(s, &today)) || failed(law_load(s, contract, &law))) {
        return false;
    }
    const struct bytes value = rules_term_text(law_today(&law), bytes_text(r->term), today);
    const bool is_new = bytes_equal(value, bytes_text(r->new_value));
    law_done(&law);
    return is_new;
}

static bool has_a_row(struct session *s, const char *contract, const char *const *tables)
{
    for (; *tables != NULL; tables++) {
        const struct rows_query query = {.request = {.contract = bytes_text(contract),
                                                     .place = bytes_text(*tables),
                                                     .page_size = 1},
                                         .view = ROWS_OPTIONAL};
        struct rows rows;
        rows_open(&rows, s, &query);
        const bool found = rows_next(&rows);
        if (!failed(rows_close(&rows)) && found) {
            return true;
        }
    }
    return false;
}

static err check_contract(struct session *s, const struct replaced_form *r,
                          const struct replacement_read *read, const char *contract)
{
    if (!has_new_value(s, r, contract)) {
        return err_ok();
    }
    const bool is_awaited = read->answer == REPLACEMENT_ANSWER_AWAITED;
    const bool in_use = has_a_row(s, contract, r->new_tables);
    if (!in_use && !is_awaited) {
        return err_ok();
    }
    const char *text = arena_printf(
        &s->profile.arena,
        "%s has the setting `%s: %s`, so the %s '%.*s' lacks what is recorded that way; %s, or "
        "create the contract with the settings `terms: {%s: %s}`",
        contract, r->term, r->new_value, read->is_event ? "action" : "table", (int)read->name.size,
        (const char *)read->name.data, r->advice, r->term, r->old_value);
    const bool is_empty = is_awaited ? !has_a_row(s, contract, r->old_tables)
                                     : read->answer == REPLACEMENT_ANSWER_EMPTY;
    if (in_use && is_empty) {
        return err_fail(&s->why, ERR_DENIED, "%s", text);
    }
    (void)complain(EXIT_DONE, "warning: %s", text);
    return err_ok();
}

err replacement_check(struct session *s, const struct replaced_form *r,
                      const struct replacement_read *read)
{
    if (!is_listed(read->is_event ? r->old_events : r->old_tables, read->name)) {
        return err_ok();
    }
    if (read->contract.size > 0) {
        return check_contract(s, r, read, arena_text(&s->profile.arena, read->contract));
    }
    json_auto_t *names = json_array();
    err e = law_list_names(s, names);
    for (size_t i = 0; !failed(e) && i < json_array_size(names); i++) {
        e = check_contract(s, r, read, json_string_value(json_array_get(names, i)));
    }
    return e;
}
