/* Deletes a contract's expired rows, or counts them, once no reader needs them. */
#include "apps/common/yearly/yearly.h"

#include "apps/common/retention/hold_events.h"
#include "apps/common/retention/sweep.h"
#include "apps/common/up_to_date.h"
#include "cli/common/profile_options.h"
#include "input/json_access.h"
#include "rules/tools/retention.h"

/* ---- readers ---- */

static void wait_for_reader(struct yearly *y, const struct yearly_contract *c,
                            const struct yearly_contract *reader, int32_t floor)
{
    char day[CIVIL_DATE_TEXT_MAX];
    civil_day_print(floor, day);
    if (!reader->is->has_retention) {
        yearly_tell(y, "waits", c,
                    "%s reads it, and has no retention period. Upgrade that, or give "
                    "--ignore-reader %s if it needs no old row",
                    reader->is->name, reader->is->name);
        return;
    }
    if (!reader->reads_register) {
        yearly_tell(y, "waits", c,
                    "%s reads it, and keeps its own cases until it reads %s. Upgrade that, or give "
                    "--ignore-reader %s if it needs no old row",
                    reader->is->name, y->holds->name, reader->is->name);
        return;
    }
    json_auto_t *deciders = floors_deciders(&reader->is->law);
    yearly_tell(y, "waits", c,
                "%s reads it, and must first delete its own cases from before %s. That is for %s, "
                "with `concordat retention run`",
                reader->is->name, day, yearly_join(y, deciders));
}

static err is_reader_ready(const struct yearly *y, const struct yearly_contract *reader,
                           int32_t floor, bool *ret)
{
    const struct law *law = &reader->is->law;
    struct retention_floors floors = yearly_floors(&reader->floors);
    struct sweep_outcome outcome = {.is_complete = true};
    if (!y->is_preview) {
        TRY(retention_read_floors(law, NULL, &floors));
    }
    if (floors.earliest >= floor && !reader->would_be_swept && sweep_is_supported(law_today(law))) {
        TRY(sweep_read_outcome(law, floor, NULL, &outcome));
    }
    *ret = reader->reads_register && floors.earliest >= floor && outcome.is_complete;
    return err_ok();
}

static bool reads_directly(const struct surveyed *reader, const struct surveyed *read)
{
    return survey_reads(reader, read) && (retention_reads(law_today(&reader->law), read->name) ||
                                          retention_reads(reader->law.programs[0], read->name));
}

static err check_readers(struct yearly *y, const struct yearly_contract *c, bool *ret_ready)
{
    const int32_t floor = yearly_floors(&c->floors).latest;
    *ret_ready = floor != NO_DAY;
    for (size_t i = 0; i < y->survey->count && floor != NO_DAY; i++) {
        const struct yearly_contract *reader = &y->contracts[i];
        bool is_ready = true;
        if (reads_directly(reader->is, c->is) && !yearly_ignores_reader(y->given, reader->is)) {
            TRY(is_reader_ready(y, reader, floor, &is_ready));
        }
        if (!is_ready) {
            wait_for_reader(y, c, reader, floor);
            *ret_ready = false;
        }
    }
    return err_ok();
}

/* ---- sweeps ---- */

static void note_counts(struct yearly *y, const struct yearly_contract *c, const json_t *table)
{
    if (json_get_int(table, "open") > 0) {
        yearly_tell(
            y, "notes", c,
            "STILL OPEN counts old rows whose case is undecided, unpaid or still running, or "
            "has changed since the floor. Once the floor has risen, `concordat submit CONTRACT "
            "forget_TABLE --dry-run` with a row's keys says why it stays");
    }
}

static void tell_of_table(struct yearly *y, const struct yearly_contract *c, const json_t *table,
                          const char *repair)
{
    const json_t *fault = json_object_get(table, "fault");
    if (json_object_get(fault, "position") != NULL) {
        yearly_tell(
            y, "problems", c,
            "the sweep of %s stopped at record %lld, by clause %s: %s. To find the row, try each "
            "old one with `concordat submit %s forget_%s --dry-run`",
            json_get_text_or_null(table, "table"), (long long)json_get_int(fault, "position"),
            json_get_text_or_null(fault, "clause"), json_get_text_or_null(fault, "reason"),
            c->is->name, json_get_text_or_null(table, "table"));
    } else if (fault != NULL) {
        yearly_tell(y, "problems", c, "the sweep of %s stopped: %s",
                    json_get_text_or_null(table, "table"), json_get_text_or_null(fault, "reason"));
    }
    if (json_get_bool(table, "contested")) {
        yearly_tell(y, "waits", c, "another institution's run is sweeping it; let that end");
    }
    if (json_get_int(table, "older") > 0) {
        yearly_tell(
            y, "waits", c,
            "rows stay that a version without retention could accept again. Replace it with %s",
            repair);
    }
}

static err sweep(struct yearly *y, const struct yearly_contract *c, const char *signer)
{
    int32_t governed_from = NO_DAY;
    TRY(retention_governed_from(&c->is->law, &governed_from));
    const struct sweep_request request = {.law = &c->is->law,
                                          .signer = signer,
                                          .floors = &c->floors,
                                          .governed_from = governed_from,
                                          .deletes = !y->is_preview,
                                          .silent = y->given->json};
    return sweep_contract(&request, json_object_get(c->report, "tables"));
}

static err tell_of_sweep(struct yearly *y, const struct yearly_contract *c)
{
    const json_t *tables = json_object_get(c->report, "tables");
    char repair[UPGRADE_COMMAND_SIZE];
    TRY(upgrade_command(&c->is->law, NULL, repair));
    for (size_t i = 0; i < json_array_size(tables); i++) {
        tell_of_table(y, c, json_array_get(tables, i), repair);
        note_counts(y, c, json_array_get(tables, i));
    }
    return err_ok();
}

/* ---- the step ---- */

/* An event forget_TABLE that is written by hand has none. */
static void wait_for_missing_sweeps(struct yearly *y, const struct yearly_contract *c)
{
    const struct rules_program *program = law_today(&c->is->law);
    for (size_t i = 0; i < rules_program_facts(program)->event_count; i++) {
        struct rules_forgetter forgetter;
        struct rules_sweeper sweeper;
        if (rules_forgetter(program, i, &forgetter) &&
            !rules_sweeper(program, forgetter.table, &sweeper)) {
            yearly_tell(y, "waits", c,
                        "the table %.*s has no sweep, so its rows stay. Deploy a version with a "
                        "`keep` in place of its forget_ event",
                        BYTES_ARG(rules_program_table(program, forgetter.table)->name));
        }
    }
}

static err delete_rows(struct yearly *y, struct yearly_contract *c, const json_t *signers,
                       bool in_header, bool is_ready)
{
    const struct law *law = &c->is->law;
    wait_for_missing_sweeps(y, c);
    if (!sweep_is_supported(law_today(law))) {
        return err_ok();
    }
    JSON_EACH (party, signers) {
        const char *signer = json_string_value(party);
        if (!in_header || sweep_allows(law, signer, y->now_ns)) {
            TRY(sweep(y, c, signer));
            c->would_be_swept = y->is_preview && is_ready;
            c->sweeper = json_string(signer);
            return err_ok();
        }
    }
    yearly_tell(y, "notes", c, "no party of this profile may delete its rows");
    return err_ok();
}

err rows_step(struct yearly *y, struct yearly_contract *c)
{
    bool is_ready = false;
    if (!c->waits_for_holds) {
        TRY(check_readers(y, c, &is_ready));
    }
    if (!is_ready && !y->is_preview) {
        return err_ok();
    }
    json_auto_t *signers = hold_header_signers(&c->is->law);
    const bool in_header = json_array_size(signers) > 0;
    if (!in_header) {
        json_array_append_new(signers, json_string(profile_only_party(&y->session->profile)));
    }
    return delete_rows(y, c, signers, in_header, is_ready);
}

/* ---- rows that have waited for those of another contract ----
 *
 * Readers go first, because they need their sources' rows. But a reader's row may also stay as long
 * as its source's, as a recovery does while the claim is overpaid. */

static json_int_t sum_of(const json_t *tables, const char *count)
{
    json_int_t sum = 0;
    for (size_t i = 0; i < json_array_size(tables); i++) {
        sum += json_get_int(json_array_get(tables, i), count);
    }
    return sum;
}

static bool has_source_lost_rows(const struct yearly *y, const struct yearly_contract *c)
{
    for (size_t i = 0; i < y->survey->count; i++) {
        const json_t *swept = json_object_get(y->contracts[i].report, "tables");
        if (survey_reads(c->is, y->contracts[i].is) &&
            (sum_of(swept, "due") > 0 || sum_of(swept, "in_part") > 0)) {
            return true;
        }
    }
    return false;
}

err rows_step_finish(struct yearly *y, struct yearly_contract *c)
{
    if (c->sweeper == NULL) {
        return err_ok();
    }
    if (!y->is_preview && has_source_lost_rows(y, c)) {
        TRY(sweep(y, c, json_string_value(c->sweeper)));
    }
    return tell_of_sweep(y, c);
}
