#include "apps/common/retention/hold_list.h"

#include <stdio.h>
#include <string.h>

#include "apps/common/retention/hold_events.h"
#include "apps/common/retention/hold_register.h"
#include "apps/common/retention/retention.h"
#include "cli/common/command.h"
#include "clients/core/rows.h"
#include "rules/host/lookup.h"

/* ---- a register ---- */

struct register_rows {
    const struct law *law;
    json_t *holds; /* by "PERSON ROLE" */
};

enum { HOLD_KEY_SIZE = NAME_BYTES_MAX + 32 };

static void hold_key(struct table_row *row, char ret[HOLD_KEY_SIZE])
{
    snprintf(ret, HOLD_KEY_SIZE, "%s %lld", field_text(row, "who"),
             (long long)field_int(row, "role"));
}

static void on_hold(void *ctx, struct table_row *row)
{
    const struct register_rows *r = ctx;
    char role[32];
    char custodian[NAME_BYTES_MAX + 1];
    char key[HOLD_KEY_SIZE];
    snprintf(role, sizeof role, "custodian_%lld", (long long)field_int(row, "role"));
    const struct bytes party = rules_party_in_role(law_today(r->law), bytes_text(role));
    snprintf(custodian, sizeof custodian, "%.*s", (int)party.size,
             party.size > 0 ? (const char *)party.data : "");
    if (profile_key_path(&r->law->session->profile, custodian) == NULL) {
        return;
    }
    hold_key(row, key);
    json_object_set_new(r->holds, key,
                        json_pack("{ss ss ss ss sO* s[]}", "who", field_text(row, "who"), "by",
                                  custodian, "signer", custodian, "since", field_text(row, "since"),
                                  "grounds", json_object_get(row->fields, "grounds"), "inquiries"));
}

static void on_inquiry(void *ctx, struct table_row *row)
{
    const struct register_rows *r = ctx;
    char key[HOLD_KEY_SIZE];
    hold_key(row, key);
    json_t *inquiries = json_object_get(json_object_get(r->holds, key), "inquiries");
    if (inquiries != NULL) {
        json_array_append_new(inquiries, json_deep_copy(row->fields));
    }
}

static err list_register(const struct law *law, json_t *holds)
{
    struct register_rows r = {law, json_object()};
    const struct table_scan placed = {law->programs[0], "hold", NULL, ROWS_VISIBLE, on_hold, &r};
    const struct table_scan asked = {law->programs[0], "inquiry",  NULL,
                                     ROWS_VISIBLE,     on_inquiry, &r};
    json_auto_t *custodians = hold_role_signers(law, HOLD_CUSTODIAN);
    struct rows rows;
    err e = err_ok();
    if (json_array_size(custodians) > 0) {
        e = rows_for_each(law->session, &placed, false, &rows);
        e = failed(e) ? e : rows_for_each(law->session, &asked, false, &rows);
    }
    for (void *at = json_object_iter(r.holds); at != NULL;
         at = json_object_iter_next(r.holds, at)) {
        json_array_append(holds, json_object_iter_value(at));
    }
    json_decref(r.holds);
    return e;
}

/* ---- all contracts ---- */

struct listing {
    const char *only_register;
    json_t *in_contracts, *in_registers;
};

static err list_contract(void *ctx, struct law *law)
{
    const struct listing *l = ctx;
    const bool is_register = hold_register_is(law->programs[0]);
    json_t *holds = is_register ? l->in_registers : l->in_contracts;
    const size_t first = json_array_size(holds);
    if (is_register && (l->only_register == NULL || strcmp(l->only_register, law->name) == 0)) {
        TRY(list_register(law, holds));
    } else if (retention_is_supported(law->programs[0])) {
        TRY(hold_list_own(law, holds));
    }
    for (size_t i = first; i < json_array_size(holds); i++) {
        json_object_update_new(json_array_get(holds, i), json_pack("{ss sb}", "contract", law->name,
                                                                   "register", is_register));
    }
    return err_ok();
}

err hold_list_all(struct session *s, const char *only_register, json_t *holds)
{
    struct hold_register named = {.found = false};
    if (only_register != NULL) {
        TRY(hold_register_find(s, only_register, &named));
    }
    hold_register_done(&named);
    struct listing listing = {only_register, holds, json_array()};
    const err e = hold_each_contract(s, &listing, list_contract);
    json_array_extend(holds, listing.in_registers);
    json_decref(listing.in_registers);
    return e;
}
