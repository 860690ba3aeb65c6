#include "apps/common/up_to_date.h"

#include <stdio.h>
#include <string.h>

#include "base/scoped.h"
#include "cli/common/current_level.h"
#include "cli/template/header.h"
#include "rules/host/event_shape.h"
#include "rules/model/civil.h"

static err fetch_dates(struct law *law)
{
    const struct rules_program *last = NULL;
    return law_in_force(law, INT32_MAX, &last);
}

err upgrade_command(struct law *law, const char *hold_register, char ret[UPGRADE_COMMAND_SIZE])
{
    SCOPED(arena) a = arena_empty(TEMPLATE_ARENA_MAX);
    const bool reads = hold_register != NULL;
    struct template_header header;
    char first_day[CIVIL_DATE_TEXT_MAX];
    int32_t first = CIVIL_DAY_MAX;
    TRY(fetch_dates(law));
    for (size_t i = 0; i < law->date_count; i++) {
        first = law->dates[i].effective < first ? law->dates[i].effective : first;
    }
    civil_day_print(first, first_day);
    const bool is_delivered =
        template_header_read(rules_program_facts(law->programs[0])->text, &a, &header) &&
        header.delivered;
    if (is_delivered && template_by_name(header.name) == NULL) {
        snprintf(ret, UPGRADE_COMMAND_SIZE,
                 "the steps in the changelog, since the template %s has no next version",
                 header.name);
    } else if (is_delivered) {
        snprintf(ret, UPGRADE_COMMAND_SIZE,
                 "`concordat proposal new upgrades %s --contract %s%s%s --repair --effective %s`",
                 header.name, law->name, reads ? " --uses registry.holds=" : "",
                 reads ? hold_register : "", first_day);
    } else {
        snprintf(ret, UPGRADE_COMMAND_SIZE,
                 "a new version of its source that says `effective %s`%s (`concordat proposal new "
                 "contract FILE`)",
                 first_day, reads ? " and `include retention(…) with holds`" : "");
    }
    return err_ok();
}

static bool has_event(const struct rules_program *program, const char *name)
{
    return rules_program_event_find(program, bytes_text(name)) != NULL;
}

static bool has_table(const struct rules_program *program, const char *name)
{
    for (size_t i = 0; i < rules_program_facts(program)->table_count; i++) {
        if (bytes_equal(rules_program_table(program, i)->name, bytes_text(name))) {
            return true;
        }
    }
    return false;
}

static bool has_argument(const struct rules_program *program, const char *name)
{
    SCOPED(arena) a = arena_empty(TEMPLATE_ARENA_MAX);
    const char *argument = strchr(name, '.') + 1;
    const struct bytes action = {(const uint8_t *)name, (size_t)(argument - 1 - name)};
    const struct event_argument *arguments = NULL;
    const size_t count = rules_program_event_find(program, action) == NULL
                             ? 0
                             : event_arguments(program, action, &a, &arguments);
    for (size_t i = 0; i < count; i++) {
        if (bytes_equal(arguments[i].name, bytes_text(argument))) {
            return true;
        }
    }
    return false;
}

static err require_each(struct law *law, const struct rules_program *version, const char *kind,
                        const char *const *names,
                        bool (*has)(const struct rules_program *program, const char *name))
{
    char upgrade[UPGRADE_COMMAND_SIZE];
    for (; names != NULL && *names != NULL; names++) {
        if (!has(version, *names)) {
            TRY(upgrade_command(law, NULL, upgrade));
            return err_fail(&law->session->why, ERR_DENIED,
                            "version %llu of %s has no %s '%s', which this command needs; nothing "
                            "was recorded. Upgrade it with %s",
                            (unsigned long long)rules_program_facts(version)->version, law->name,
                            kind, *names, upgrade);
        }
    }
    return err_ok();
}

err up_to_date_require(struct law *law, const struct contract_needs *needs)
{
    TRY(level_require_current(law->session));
    TRY(fetch_dates(law));
    for (size_t i = 0; i < law->date_count; i++) {
        const struct rules_program *version = NULL;
        TRY(law_in_force(law, law->dates[i].effective, &version));
        if (needs->if_table != NULL && !has_table(version, needs->if_table)) {
            continue;
        }
        TRY(require_each(law, version, "event", needs->events, has_event));
        TRY(require_each(law, version, "table", needs->tables, has_table));
        TRY(require_each(law, version, "argument", needs->arguments, has_argument));
    }
    return err_ok();
}
