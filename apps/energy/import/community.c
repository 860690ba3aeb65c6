#include "apps/energy/import/community.h"

#include "apps/common/up_to_date.h"
#include "cli/common/current_level.h"
#include "clients/core/row_fields.h"
#include "rules/host/lookup.h"

static const struct contract_needs NEEDS = {
    .events = (const char *const[]){"adjust", "allocate_day", "close_sale", "metering_day",
                                    "set_key", "set_meter_price", "set_meter_tax",
                                    "set_sale_numbers", "set_schedule", "settle_day", NULL},
    .tables = (const char *const[]){"day_curve", "deposit", "unsettled", NULL},
    .arguments =
        (const char *const[]){"close_part.invoiced_gross", "close_sale.invoiced_gross", NULL}};

bool community_is_template(const struct law *law)
{
    return rules_program_event_find(law->programs[0], bytes_text("close_part")) != NULL &&
           program_has_field(law->programs[0], "holding", "owner");
}

bool community_is_predecessor(const struct law *law)
{
    return program_has_field(law->programs[0], "invoiced", "producer") ||
           program_has_field(law->programs[0], "line", "payee");
}

err community_refuse_other(const struct law *law)
{
    struct errtext *why = &law->session->why;
    if (!community_is_predecessor(law)) {
        return err_fail(why, ERR_INVALID, "%s is not made from the community template", law->name);
    }
    return err_fail(why, ERR_INVALID,
                    "%s is not made from the community template. `concordat directory "
                    "list-documents` saves its archived invoices; a bill that was never written "
                    "can be rendered only by release 0.6. To move, follow \"Move from solar to "
                    "community\" in the changelog, which uses `concordat community new` and "
                    "`concordat community import members --balances-from %s`",
                    law->name, law->name);
}

/* Versions 3 and 4 have a term with which they reject `metering_day`. */
static err require_days(struct law *law)
{
    char upgrade[UPGRADE_COMMAND_SIZE];
    for (size_t i = 0; i < law->date_count; i++) {
        const int32_t day = law->dates[i].effective;
        const struct rules_program *version = NULL;
        TRY(law_in_force(law, day, &version));
        const struct bytes term = rules_term_text(version, bytes_text("readings_by"), day);
        if (bytes_equal(term, bytes_text("quarter_hour"))) {
            TRY(upgrade_command(law, NULL, upgrade));
            return err_fail(&law->session->why, ERR_DENIED,
                            "version %llu of %s takes no readings by day, which this command "
                            "needs; nothing was recorded. Upgrade it with %s",
                            (unsigned long long)rules_program_facts(version)->version, law->name,
                            upgrade);
        }
    }
    return err_ok();
}

err community_require_current(struct law *law)
{
    if (!community_is_template(law)) {
        return level_require_current(law->session);
    }
    TRY(up_to_date_require(law, &NEEDS));
    return require_days(law);
}
