/* Copies the holds in contracts' own tables into the register. Nothing is deleted while one is
 * left, since the other contracts would overlook it. */
#include "apps/common/yearly/yearly.h"

#include "apps/common/retention/hold_events.h"
#include "apps/common/up_to_date.h"
#include "input/json_access.h"
#include "rules/tools/retention.h"

static bool has_own_holds(const struct surveyed *is)
{
    return !is->is_register && (is->holds.holds > 0 || is->holds.is_hidden);
}

static bool can_share(const struct yearly_contract *holder)
{
    return rules_program_event_find(law_today(&holder->is->law), bytes_text("share_hold")) != NULL;
}

/* Her own run would otherwise look finished, while those of all others wait for her. */
static err check_own_holds_can_be_copied(struct yearly *y, const struct yearly_contract *c)
{
    json_auto_t *custodians = hold_register_parties(y->holds, HOLD_CUSTODIAN);
    json_auto_t *holds = json_array();
    const bool lacks_role = can_share(c) && json_array_size(custodians) == 0;
    const err e = lacks_role ? hold_list_own(&c->is->law, holds) : err_ok();
    for (size_t i = 0; i < json_array_size(holds); i++) {
        if (!json_get_bool(json_array_get(holds, i), "shared")) {
            yearly_tell(y, "waits", c,
                        "this profile's legal holds are not in %s, where it is no "
                        "custodian. " HOLD_SEAT_REMEDY,
                        y->holds->name);
        }
    }
    return e;
}

err holds_step_copy(struct yearly *y, struct yearly_contract *c)
{
    json_t *total = json_object_get(y->report, "holds_copied");
    size_t copied = 0;
    if (!has_own_holds(c->is)) {
        return err_ok();
    }
    TRY(check_own_holds_can_be_copied(y, c));
    const err e = hold_register_copy(y->holds, &c->is->law, y->is_preview, &copied);
    json_integer_set(total, json_integer_value(total) + (json_int_t)copied);
    c->unshared = y->is_preview ? -(int64_t)copied : 0;
    return e;
}

/* A hold may have been placed since the survey, while the user read the preview. */
static err count_holds(struct yearly *y, struct yearly_contract *c)
{
    struct hold_count count = {0};
    if (c->is->is_register || (!c->is->has_retention && !has_own_holds(c->is))) {
        return err_ok();
    }
    const bool was_loaded = c->is->law.count > 0;
    TRY(survey_load(y->session, c->is));
    TRY(retention_count_holds(&c->is->law, &count));
    c->count_is_hidden = count.is_hidden;
    if (count.holds == 0 && !count.is_hidden) {
        c->unshared = 0;
        if (!was_loaded) {
            law_done(&c->is->law);
        }
        return err_ok();
    }
    TRY(retention_read_holds(&c->is->law, y->held));
    /* An empty register shows that a shared hold has been lifted there. */
    c->unshared += count.holds - (y->register_has_holds ? count.shared : 0) + count.is_hidden;
    return err_ok();
}

err holds_step_count(struct yearly *y)
{
    TRY(hold_register_has_holds(y->holds, &y->register_has_holds));
    y->register_has_holds = y->register_has_holds || json_get_int(y->report, "holds_copied") > 0;
    for (struct yearly_contract *c = y->contracts; c < y->contracts + y->survey->count; c++) {
        arena_reset(&y->session->arena);
        TRY(count_holds(y, c));
    }
    return err_ok();
}

/* ---- holds that could be overlooked ---- */

/* `c` is the contract that waits, or NULL. */
static err wait_for_holder(struct yearly *y, const struct yearly_contract *c,
                           const struct yearly_contract *holder)
{
    const char *name = holder->is->name;
    if (holder->count_is_hidden) {
        yearly_tell(y, "waits", c,
                    "this profile cannot read %s/hold_count, so a legal hold there could be "
                    "overlooked. Add `" RULES_RETENTION_ALLOW "` to that contract's read policy "
                    "(`concordat proposal new policy`)",
                    name, "hold_count");
        return err_ok();
    }
    if (!can_share(holder)) {
        char repair[UPGRADE_COMMAND_SIZE];
        TRY(upgrade_command(&holder->is->law, y->holds->name, repair));
        yearly_tell(y, "waits", c,
                    "%s has legal holds (%lld), which cannot be copied into %s until it is "
                    "replaced with %s",
                    name, (long long)holder->unshared, y->holds->name, repair);
        return err_ok();
    }
    json_auto_t *deciders = floors_deciders(&holder->is->law);
    yearly_tell(y, "waits", c,
                "%s has legal holds that are not in %s (%lld). Whoever placed them (ask %s) must "
                "run `concordat retention run` with the key of a custodian of %s, or end them with "
                "`concordat retention lift`",
                name, y->holds->name, (long long)holder->unshared, yearly_join(y, deciders),
                y->holds->name);
    return err_ok();
}

static err wait_for_holders(struct yearly *y, const struct yearly_contract *c, bool *ret_waits)
{
    *ret_waits = false;
    for (size_t i = 0; i < y->survey->count; i++) {
        if (y->contracts[i].unshared > 0) {
            *ret_waits = true;
            TRY(wait_for_holder(y, c, &y->contracts[i]));
        }
    }
    return err_ok();
}

static err wait_for_upgrade(struct yearly *y, const struct yearly_contract *c)
{
    char repair[UPGRADE_COMMAND_SIZE];
    for (const struct surveyed *is = y->survey->at; is < y->survey->at + y->survey->count; is++) {
        if (is->is_register && retention_reads(law_today(&c->is->law), is->name)) {
            yearly_tell(y, "waits", c, "it reads another register; run this with --register %s",
                        is->name);
            return err_ok();
        }
    }
    TRY(upgrade_command(&c->is->law, y->holds->name, repair));
    yearly_tell(y, "waits", c,
                "it does not read %s, so nothing is deleted there. Replace it with %s",
                y->holds->name, repair);
    return err_ok();
}

err holds_step_check(struct yearly *y, struct yearly_contract *c)
{
    return c->reads_register ? wait_for_holders(y, c, &c->waits_for_holds) : wait_for_upgrade(y, c);
}

/* A hold in a contract's own table is a row, which keeps her party open like any other. But a
 * policy may keep that table secret. */
err holds_step_check_closing(struct yearly *y, bool *ret_waits)
{
    TRY(wait_for_holders(y, NULL, ret_waits));
    for (const struct surveyed *is = y->survey->at; is < y->survey->at + y->survey->count; is++) {
        if (is->is_register && strcmp(is->name, y->holds->name) != 0 &&
            (is->holds.holds > 0 || is->holds.is_hidden)) {
            yearly_tell(y, "notes", NULL,
                        "No party is closed while a second register, %s, has holds", is->name);
            *ret_waits = true;
        }
    }
    return err_ok();
}
