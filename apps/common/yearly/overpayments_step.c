/* Tells a care contract which of its overpayments are recovered.
 *
 * It keeps the others, and cannot read the recovery contract, which reads it. A decided recovery
 * stays there until it is paid or written off. Only the payer reads the rows of all funders. */
#include "apps/common/yearly/yearly.h"

#include "apps/common/retention/hold_events.h"
#include "cli/common/profile_options.h"
#include "clients/core/rows.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

struct closing {
    struct yearly *y;
    struct surveyed *care;
    json_t *claims;    /* by a recovery's reference: the claim that it asks back */
    json_t *decided;   /* by claim: the cents of its decided recoveries */
    json_t *recovered; /* by claim: the amount of an open overpayment that they cover */
};

static void on_asked(void *ctx, struct table_row *row)
{
    const struct closing *c = ctx;
    json_set_text(c->claims, field_text(row, "ref"), field_text(row, "matter"));
}

static void on_recovery(void *ctx, struct table_row *row)
{
    const struct closing *c = ctx;
    const char *claim = json_get_text_or_null(c->claims, field_text(row, "ref"));
    if (claim != NULL && strcmp(field_text(row, "status"), "decided") == 0) {
        json_set_int(c->decided, claim,
                     json_get_int(c->decided, claim) + field_money(row, "amount"));
    }
}

static void on_overpaid(void *ctx, struct table_row *row)
{
    const struct closing *c = ctx;
    const char *claim = field_text(row, "id");
    const int64_t amount = field_money(row, "amount");
    const int64_t closed = field_has(row, "closed") ? field_money(row, "closed") : 0;
    if (closed < amount && amount <= json_get_int(c->decided, claim)) {
        json_set_text(c->recovered, claim, field_text(row, "amount"));
    }
}

static err scan(struct closing *c, const struct surveyed *contract, const char *table,
                void (*on_row)(void *ctx, struct table_row *row))
{
    const struct table_scan rows_of = {.program = law_today(&contract->law),
                                       .table = table,
                                       .view = ROWS_OPTIONAL,
                                       .on_row = on_row,
                                       .ctx = c};
    struct rows rows;
    return rows_for_each(c->y->session, &rows_of, false, &rows);
}

static bool has_event(const struct surveyed *contract, const char *name)
{
    return rules_program_event_find(law_today(&contract->law), bytes_text(name)) != NULL;
}

static err read_recoveries(struct closing *c)
{
    const struct survey *survey = c->y->survey;
    for (struct surveyed *is = survey->at; is < survey->at + survey->count; is++) {
        if (!survey_reads(is, c->care)) {
            continue;
        }
        TRY(survey_load(c->y->session, is));
        if (has_event(is, "follow_correction")) {
            json_object_clear(c->claims);
            TRY(scan(c, is, "asked", on_asked));
            TRY(scan(c, is, "recovery", on_recovery));
        }
    }
    return err_ok();
}

static err close_recovered(struct closing *c, const char *payer)
{
    TRY(read_recoveries(c));
    TRY(scan(c, c->care, "overpaid", on_overpaid));
    const char *claim;
    json_t *amount;
    json_object_foreach(c->recovered, claim, amount)
    {
        arena_reset(&c->y->session->arena);
        const struct hold_event event = {.law = &c->care->law,
                                         .signer = payer,
                                         .action = "close_overpayment",
                                         .arguments =
                                             json_pack("{ss sO}", "id", claim, "amount", amount)};
        TRY(hold_event_submit(event, NULL));
    }
    return err_ok();
}

err overpayments_step(struct yearly *y, struct yearly_contract *c)
{
    if (y->is_preview || !has_event(c->is, "close_overpayment")) {
        return err_ok();
    }
    struct profile *profile = &y->session->profile;
    const char *payer = arena_text(
        &profile->arena, rules_party_in_role(law_today(&c->is->law), bytes_text("payer")));
    if (profile_key_path(profile, payer) == NULL) {
        return err_ok();
    }
    json_auto_t *claims = json_object();
    json_auto_t *decided = json_object();
    json_auto_t *recovered = json_object();
    struct closing closing = {
        .y = y, .care = c->is, .claims = claims, .decided = decided, .recovered = recovered};
    return close_recovered(&closing, payer);
}
