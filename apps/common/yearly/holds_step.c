/* Makes each legal hold count in every contract, and finds those that could be overlooked. */
#include "apps/common/yearly/yearly.h"

#include "apps/common/retention/hold_events.h"
#include "apps/common/up_to_date.h"
#include "input/json_access.h"
#include "rules/tools/retention.h"

static bool has_own_holds(const struct surveyed *is)
{
    return !is->is_register && (is->holds.holds > 0 || is->holds.is_hidden);
}

static bool can_share(const struct yearly *y, const struct yearly_contract *holder)
{
    return y->holds->found &&
           rules_program_event_find(law_today(&holder->is->law), bytes_text("share_hold")) != NULL;
}

/* Her own run would otherwise look finished, while those of all others wait for her. */
static err check_own_holds_can_be_copied(struct yearly *y, const struct yearly_contract *c)
{
    json_auto_t *custodians = hold_register_parties(y->holds, HOLD_CUSTODIAN);
    json_auto_t *holds = json_array();
    const bool lacks_role = can_share(y, c) && json_array_size(custodians) == 0;
    const err e = lacks_role ? hold_list_own(&c->is->law, holds) : err_ok();
    for (size_t i = 0; i < json_array_size(holds) && !given_has(y->given, "holds-checked"); i++) {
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
    int64_t hidden = 0;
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
    TRY(retention_read_holds(&c->is->law, c->held, &hidden));
    /* An empty register shows that a shared hold has been lifted there. */
    c->unshared += count.holds - (y->register_has_holds ? count.shared : 0) + count.is_hidden;
    c->unshared_hidden = count.is_hidden || hidden > c->unshared ? c->unshared : hidden;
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

json_t *holds_step_seen(const struct yearly *y)
{
    json_t *held = json_object();
    for (size_t i = 0; i < y->survey->count; i++) {
        json_object_update(held, y->contracts[i].held);
    }
    return held;
}

/* ---- holds that could be overlooked ---- */

/* A person whom the profile sees held there, but not here; or NULL. */
static const char *held_only_there(const struct yearly_contract *here,
                                   const struct yearly_contract *there)
{
    for (void *at = json_object_iter(there->held); at != NULL;
         at = json_object_iter_next(there->held, at)) {
        if (json_object_get(here->held, json_object_iter_key(at)) == NULL) {
            return json_object_iter_key(at);
        }
    }
    return NULL;
}

static void wait_for_count(struct yearly *y, const struct yearly_contract *c,
                           const struct yearly_contract *holder)
{
    yearly_tell(y, "waits", c,
                "this profile cannot read %s/hold_count, so a legal hold there could be "
                "overlooked. Add `" RULES_RETENTION_ALLOW "` to that contract's read policy "
                "(`concordat proposal new policy`), or ask its custodians and give --holds-checked",
                holder->is->name, "hold_count");
}

static void wait_for_sharing(struct yearly *y, const struct yearly_contract *c,
                             const struct yearly_contract *holder)
{
    if (holder->count_is_hidden) {
        wait_for_count(y, c, holder);
        return;
    }
    json_auto_t *deciders = floors_deciders(&holder->is->law);
    yearly_tell(y, "waits", c,
                "%s has legal holds that are not in %s (%lld). Whoever placed them (ask %s) must "
                "run `concordat retention run`, with the key of a custodian of %s",
                holder->is->name, y->holds->name, (long long)holder->unshared,
                yearly_join(y, deciders), y->holds->name);
}

static void wait_for_check(struct yearly *y, const struct yearly_contract *c,
                           const struct yearly_contract *holder)
{
    if (holder->count_is_hidden) {
        wait_for_count(y, c, holder);
        return;
    }
    json_auto_t *deciders = floors_deciders(&holder->is->law);
    yearly_tell(y, "waits", c,
                "%s has legal holds that this profile cannot read (%lld). Ask %s whether each is "
                "placed here too, then give --holds-checked",
                holder->is->name, (long long)holder->unshared_hidden, yearly_join(y, deciders));
}

/* A hold that can be shared concerns every contract. Any other was placed in each contract that it
 * concerns, as release 0.4 asks; that is checked for the contracts which its own one reads. */
static bool could_be_overlooked(struct yearly *y, const struct yearly_contract *c,
                                const struct yearly_contract *holder)
{
    const bool is_checked = given_has(y->given, "holds-checked");
    const char *who = held_only_there(c, holder);
    if (holder == c || holder->unshared <= 0) {
        return false;
    }
    if (can_share(y, holder) && !is_checked) {
        wait_for_sharing(y, c, holder);
        return true;
    }
    if (!survey_reads(holder->is, c->is)) {
        return false;
    }
    if (who != NULL) {
        yearly_tell(y, "waits", c,
                    "%s is under a legal hold in %s only. Place one here too: `concordat submit %s "
                    "place_hold --arg who=%s`",
                    who, holder->is->name, c->is->name, who);
    } else if (holder->unshared_hidden > 0 && !is_checked) {
        wait_for_check(y, c, holder);
    }
    return who != NULL || (holder->unshared_hidden > 0 && !is_checked);
}

static err wait_for_upgrade(struct yearly *y, const struct yearly_contract *c)
{
    char repair[UPGRADE_COMMAND_SIZE];
    TRY(upgrade_command(&c->is->law, y->holds->name, repair));
    yearly_tell(y, "waits", c, "it does not read %s, which has legal holds. Replace it with %s",
                y->holds->name, repair);
    return err_ok();
}

/* A register that has holds, but is not the run's; or NULL. */
static const struct surveyed *other_register(const struct yearly *y)
{
    for (const struct surveyed *is = y->survey->at; is < y->survey->at + y->survey->count; is++) {
        if (is->is_register && strcmp(is->name, y->holds->name) != 0 &&
            (is->holds.holds > 0 || is->holds.is_hidden)) {
            return is;
        }
    }
    return NULL;
}

err holds_step_check(struct yearly *y, struct yearly_contract *c)
{
    const bool reads_register = retention_reads(law_today(&c->is->law), y->holds->name);
    const struct surveyed *other = reads_register ? NULL : other_register(y);
    bool waits = other != NULL || (y->register_has_holds && !reads_register);
    if (other != NULL) {
        yearly_tell(y, "waits", c, "%s has legal holds too; run this with --register %s",
                    other->name, other->name);
    } else if (waits) {
        TRY(wait_for_upgrade(y, c));
    }
    for (size_t i = 0; i < y->survey->count; i++) {
        waits = could_be_overlooked(y, c, &y->contracts[i]) || waits;
    }
    c->waits_for_holds = waits;
    return err_ok();
}

bool holds_step_allows_files(struct yearly *y, const struct yearly_contract *c)
{
    if (c->waits_for_holds || c->unshared_hidden <= 0 || given_has(y->given, "holds-checked")) {
        return !c->waits_for_holds;
    }
    if (can_share(y, c) || c->count_is_hidden) {
        wait_for_sharing(y, c, c);
        return false;
    }
    json_auto_t *deciders = floors_deciders(&c->is->law);
    yearly_tell(y, "waits", c,
                "its files stay, because it has legal holds that this profile cannot read (%lld). "
                "Show %s the result of --dry-run --holds-checked, then give --holds-checked",
                (long long)c->unshared_hidden, yearly_join(y, deciders));
    return false;
}

/* A hold in a contract's own table is a row, which keeps her party open like any other. But a
 * policy may keep that table secret. */
bool holds_step_allows_closing(struct yearly *y)
{
    const struct surveyed *other = other_register(y);
    bool allows = other == NULL;
    if (other != NULL) {
        yearly_tell(y, "notes", NULL, "No party is closed while a second register, %s, has holds",
                    other->name);
    }
    for (const struct yearly_contract *c = y->contracts; c < y->contracts + y->survey->count; c++) {
        if (c->unshared > 0 && can_share(y, c) && !given_has(y->given, "holds-checked")) {
            wait_for_sharing(y, NULL, c);
            allows = false;
        }
    }
    return allows;
}
