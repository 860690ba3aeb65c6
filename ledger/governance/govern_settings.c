/* Settings, the zone among them, and measures: what institutions agree on besides contracts, nodes
 * and members (ledger/state/settings.h, ledger/state/days.h, ledger/state/measures.h). */
#include <stdlib.h>

#include "ledger/governance/govern_deed.h"
#include "ledger/state/outcome.h"
#include "ledger/state/settings.h"
#include "rules/model/civil.h"

enum proposal_kind govern_setting_kind(const struct deed *d)
{
    return setting_kind(setting_find(d->args[ARG_NAME]));
}

bool govern_shortens_history(const struct deed *d)
{
    const uint64_t now = d->l->settings.next[SETTING_HISTORY_DAYS].number;
    uint64_t days = 0;
    return d->action == ACTION_SETTING_CHANGE && ledger_level(d->l) >= LEVEL_4 &&
           setting_find(d->args[ARG_NAME]) == SETTING_HISTORY_DAYS &&
           !failed(setting_read(SETTING_HISTORY_DAYS, d->args[ARG_VALUE], &days, NULL)) &&
           days != 0 && (now == 0 || days < now);
}

static const char HAS_IT[] = "it has that value already";

static void zone_check(struct deed *d)
{
    const struct days *days = &d->l->days;
    const char *last = days_zone(days, UINT64_MAX)->zone;
    const char *now = days_zone(days, d->l->apply.head.height)->zone;
    struct civil_zone from = {0};
    struct civil_zone to;
    const enum num_end known = civil_zone_parse(bytes_text(now), &from);
    const uint32_t level = level_of_language(&d->l->levels, d->l->apply.head.height);
    if (known != NUM_OK || civil_zone_parse(d->args[ARG_VALUE], &to) != NUM_OK ||
        civil_zone_level(d->args[ARG_VALUE]) > level) {
        deed_reject(d, "24.2", "zone: one of these is expected: %s", civil_zones_text(level));
    } else if (bytes_equal(d->args[ARG_VALUE], bytes_text(last))) {
        deed_reject(d, "24.3", HAS_IT);
    } else if (abs(to.offset_s - from.offset_s) > ZONE_STEP_MAX_S) {
        deed_reject(d, "24.4",
                    "zone: its clocks are more than %d hours from those of %s, and most of a day "
                    "would be lost: first change to a zone between them",
                    ZONE_STEP_MAX_S / 3600, now);
    }
}

static void number_check(struct deed *d, enum setting setting, uint64_t *ret)
{
    if (failed(setting_read(setting, d->args[ARG_VALUE], ret, &d->why))) {
        d->clause = "24.2";
    } else if (setting == SETTING_CLOSED_BOOKS && *ret == 0 &&
               d->l->settings.next[SETTING_STRICT_READS].number != 0) {
        deed_reject(d, "24.5", "closed_books: strict reads need it; turn strict_reads off first");
    } else if (*ret == d->l->settings.next[setting].number) {
        deed_reject(d, "24.3", HAS_IT);
    } else if (d->request != NULL && govern_shortens_history(d)) {
        deed_reject(d, "24.6",
                    "history_days: a shorter period needs a proposal, so that every institution "
                    "can object; use `concordat proposal new action setting_change`");
    }
}

/* ["setting_change","24",0,"events_max","2048"] */
void govern_setting_change(struct deed *d)
{
    const enum setting setting = setting_find(d->args[ARG_NAME]);
    uint64_t value = 0;
    if (setting >= ledger_settings_count(d->l)) {
        deed_reject(d, "24.1", "args.name: there is no such setting; `concordat %s` shows all",
                    deed_command(d, "setting list", "ledger list-settings"));
    } else if (setting == SETTING_ZONE) {
        zone_check(d);
    } else {
        number_check(d, setting, &value);
    }
    if (d->clause != NULL || d->trial) {
        return;
    }
    if (setting == SETTING_ZONE) {
        zone_put(d->l, d->args[ARG_VALUE]);
    } else {
        setting_put(d->l, setting, value);
    }
    if (setting == SETTING_STRICT_READS && value != 0 &&
        d->l->settings.next[SETTING_CLOSED_BOOKS].number == 0) {
        setting_put(d->l, SETTING_CLOSED_BOOKS, 1);
    }
    buf_put_text(&d->effects, "[[\"setting_change\",\"24\",0,");
    json_put_string(&d->effects, d->args[ARG_NAME]);
    buf_put_u8(&d->effects, ',');
    json_put_string(&d->effects, d->args[ARG_VALUE]);
    buf_put_text(&d->effects, "]]");
}

/* ["measure_add","26",0,"measure CHF to 0.01"] */
void govern_measure_add(struct deed *d)
{
    struct rules_registry *registry = NULL;
    struct errtext why = {{0}};
    const uint32_t level = ledger_level(d->l);
    err e = measures_try(&d->l->measures, d->args[ARG_LINE], level, &registry, &why);
    if (err_is(e, ERR_LIMIT)) {
        deed_reject(d, "26.3", "%.100s, and none ever goes: count in one of them (`concordat %s`)",
                    why.text, deed_command(d, "setting list", "ledger list-settings"));
    } else if (err_is(e, ERR_EXISTS)) {
        deed_reject(d, "26.2",
                    "args.line: %.200s, and stays so since balances rest on it: count in that, or "
                    "choose another name",
                    why.text);
    } else if (failed(e)) {
        deed_reject(d, "26.1",
                    "args.line: %.200s; as 'measure CHF to 0.01': three to eight capital letters, "
                    "%sand how finely it is counted",
                    why.text, level >= LEVEL_4 ? "or m2, m3, km, GJ or kW, " : "");
    } else if (d->trial) {
        rules_registry_free(registry);
    } else {
        measure_put(d->l, d->args[ARG_LINE], registry);
        buf_put_text(&d->effects, "[[\"measure_add\",\"26\",0,");
        json_put_string(&d->effects, d->args[ARG_LINE]);
        buf_put_text(&d->effects, "]]");
    }
}
