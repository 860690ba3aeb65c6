/* Deletes a contract's expired rows, or counts them, once no reader needs them. */
#include "apps/common/yearly/yearly.h"

#include "apps/common/retention/forget.h"
#include "apps/common/retention/hold_events.h"
#include "apps/common/retention/sweep.h"
#include "apps/common/up_to_date.h"
#include "cli/common/profile_options.h"
#include "clients/core/request.h"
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
    *ret = floors.earliest >= floor && outcome.is_complete;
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
    const long long due = json_get_int(table, "due");
    if (json_get_int(table, "open") > 0) {
        yearly_tell(
            y, "notes", c,
            "STILL OPEN counts old rows whose case is undecided, unpaid or still running, or "
            "has changed since the floor. `concordat row forget CONTRACT --dry-run` names "
            "some, with the reason, once the floor has risen");
    }
    /* Care cannot read the recovery contract, so only its funders can tell. */
    if (due > 0 && strcmp(json_get_text_or_null(table, "table"), "overpaid") == 0) {
        yearly_tell(y, "notes", c,
                    "claims with an overpayment %s: %lld. A recovery that has been proposed stays, "
                    "but no other can be proposed afterwards%s",
                    y->is_preview ? "would go" : "have gone", due,
                    y->is_preview ? "; check the table `overpaid` before you agree" : "");
    }
}

static void tell_of_table(struct yearly *y, const struct yearly_contract *c, const json_t *table,
                          const char *repair)
{
    const json_t *fault = json_object_get(table, "fault");
    if (json_object_get(fault, "position") != NULL) {
        yearly_tell(
            y, "problems", c,
            "the sweep of %s stopped at record %lld, by clause %s: %s. To find the row, run "
            "`concordat row forget %s --dry-run` with a profile that reads the table",
            json_get_text_or_null(table, "table"), (long long)json_get_int(fault, "position"),
            json_get_text_or_null(fault, "clause"), json_get_text_or_null(fault, "reason"),
            c->is->name);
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

/* ---- tables without a sweep ---- */

static bool names_signer(const struct rules_event_facts *event, const char *party)
{
    return event->anyone ||
           (event->signer_count == 1 && bytes_equal(event->signers[0], bytes_text(party)));
}

/* Whether there are such tables, and the party could sign all their events. */
static bool may_forget_by_row(const struct rules_program *program, const char *party)
{
    size_t count = 0;
    for (size_t i = 0; i < rules_program_facts(program)->event_count; i++) {
        struct rules_forgetter forgetter;
        struct rules_sweeper sweeper;
        if (!rules_forgetter(program, i, &forgetter) ||
            rules_sweeper(program, forgetter.table, &sweeper)) {
            continue;
        }
        if (!names_signer(forgetter.event, party)) {
            return false;
        }
        count++;
    }
    return count > 0;
}

/* Returns whether the contract has refused the signer. */
static bool tell_of_kept(struct yearly *y, const struct yearly_contract *c, const json_t *tables)
{
    for (size_t i = 0; i < json_array_size(tables); i++) {
        const json_t *kept = json_object_get(json_array_get(tables, i), "kept");
        JSON_EACH (group, kept) {
            if (json_get_bool(group, "needs_upgrade")) {
                yearly_tell(y, "waits", c, "rows stay: %s", json_get_text_or_null(group, "reason"));
            } else if (strcmp(json_get_text_or_null(group, "reason"), FORGET_NOT_CUSTODIAN) == 0) {
                return true;
            }
        }
    }
    return false;
}

static void note_unread_rows(struct yearly *y, const struct yearly_contract *c)
{
    yearly_tell(
        y, "notes", c,
        "%s examined only as far as this profile reads, so expired rows may remain for "
        "other roles' runs. %s",
        sweep_is_supported(law_today(&c->is->law)) ? "the tables without a sweep were"
                                                   : "it has no sweeps, and was",
        sweep_is_supported(law_today(&c->is->law))
            ? "A `keep` in place of their forget_ events ends that"
        : retention_has_template(&c->is->law)
            ? "At feature level 5, `concordat proposal new upgrades TEMPLATE --uses "
              "registry.holds` ends that"
            : "At feature level 5, a version with `include retention(…) with holds` ends that");
}

static err forget_by_row(struct yearly *y, const struct yearly_contract *c, const char *signer,
                         bool *ret_refused)
{
    json_t *tables = json_object_get(c->report, "tables_by_row");
    struct session *s = y->session;
    struct retention_floors floors;
    struct signers keys = {0};
    TRY(retention_read_floors(&c->is->law, NULL, &floors)); /* a preview cannot try a later one */
    const struct forget_request request = {.law = &c->is->law,
                                           .signer = signer,
                                           .keys = y->is_preview ? NULL : &keys,
                                           .floor = floors.latest,
                                           .hold_register =
                                               y->register_has_holds ? y->holds->name : NULL,
                                           .skips_swept = true,
                                           .silent = y->given->json};
    err e = y->is_preview ? err_ok() : signers_add_party(&keys, &s->profile, signer, &s->why);
    e = failed(e) || floors.latest == NO_DAY ? e : forget_expired(&request, tables);
    signers_done(&keys);
    TRY(e);
    *ret_refused = tell_of_kept(y, c, tables);
    if (*ret_refused) {
        json_array_clear(tables);
        return err_ok();
    }
    note_unread_rows(y, c);
    if (y->is_preview && c->floors.at[0].proposed > floors.latest) {
        yearly_tell(y, "notes", c,
                    "without a sweep, a preview counts only up to the present floor");
    }
    return err_ok();
}

/* ---- the step ---- */

static err delete_rows(struct yearly *y, struct yearly_contract *c, const json_t *signers,
                       bool in_header, bool is_ready)
{
    const struct law *law = &c->is->law;
    bool needs_sweeper = sweep_is_supported(law_today(law));
    bool needs_forgetter = true;
    for (size_t i = 0; i < json_array_size(signers); i++) {
        const char *signer = json_string_value(json_array_get(signers, i));
        if (needs_sweeper && (!in_header || sweep_allows(law, signer, y->now_ns))) {
            TRY(sweep(y, c, signer));
            c->would_be_swept = y->is_preview && is_ready;
            c->sweeper = json_string(signer);
            needs_sweeper = false;
        }
        if (needs_forgetter && may_forget_by_row(law_today(law), signer)) {
            TRY(forget_by_row(y, c, signer, &needs_forgetter));
            c->forgetter = needs_forgetter ? NULL : json_string(signer);
        }
    }
    if (needs_sweeper) {
        yearly_tell(y, "notes", c, "no party of this profile may delete its rows");
    }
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
        const json_t *report = y->contracts[i].report;
        const json_t *swept = json_object_get(report, "tables");
        if (survey_reads(c->is, y->contracts[i].is) &&
            (sum_of(swept, "due") > 0 || sum_of(swept, "in_part") > 0 ||
             sum_of(json_object_get(report, "tables_by_row"), "forgotten") > 0)) {
            return true;
        }
    }
    return false;
}

static bool has_kept_rows(const json_t *tables)
{
    for (size_t i = 0; i < json_array_size(tables); i++) {
        if (json_array_size(json_object_get(json_array_get(tables, i), "kept")) > 0) {
            return true;
        }
    }
    return false;
}

static err forget_again(struct yearly *y, const struct yearly_contract *c)
{
    json_t *tables = json_object_get(c->report, "tables_by_row");
    json_auto_t *earlier = json_copy(tables);
    bool is_refused = false;
    json_array_clear(tables);
    const err e = forget_by_row(y, c, json_string_value(c->forgetter), &is_refused);
    for (size_t i = 0; i < json_array_size(tables); i++) {
        json_t *count = json_object_get(json_array_get(tables, i), "forgotten");
        const json_t *before = json_object_get(json_array_get(earlier, i), "forgotten");
        json_integer_set(count, json_integer_value(count) + json_integer_value(before));
    }
    return e;
}

err rows_step_finish(struct yearly *y, struct yearly_contract *c)
{
    if (!y->is_preview && has_source_lost_rows(y, c)) {
        if (c->sweeper != NULL) {
            TRY(sweep(y, c, json_string_value(c->sweeper)));
        }
        if (c->forgetter != NULL && has_kept_rows(json_object_get(c->report, "tables_by_row"))) {
            TRY(forget_again(y, c));
        }
    }
    return c->sweeper != NULL ? tell_of_sweep(y, c) : err_ok();
}
