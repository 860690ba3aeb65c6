#include "apps/common/retention/retention.h"

#include <stdio.h>
#include <string.h>

#include "base/require.h"
#include "base/scoped.h"
#include "cli/template/header.h"
#include "clients/core/rows.h"
#include "input/json_access.h"
#include "rules/model/civil.h"
#include "rules/tools/retention.h"

bool retention_is_supported(const struct rules_program *program)
{
    return rules_retention_kinds(program).count > 0;
}

bool retention_reads(const struct rules_program *program, const char *contract)
{
    for (size_t i = 0; i < rules_program_facts(program)->table_count; i++) {
        if (bytes_equal(rules_program_table(program, i)->owner, bytes_text(contract))) {
            return !bytes_equal(rules_program_facts(program)->contract, bytes_text(contract));
        }
    }
    return false;
}

/* The directory asks whether somebody represents a payee today. */
bool retention_reader_needs_old_rows(const char *reader)
{
    return strcmp(reader, "registry.directory") != 0;
}

static err fetch_dates(struct law *law)
{
    const struct rules_program *last = NULL;
    return law_in_force(law, INT32_MAX, &last);
}

/* The first day after that one on which a version begins, or CIVIL_DAY_MAX. */
static int32_t next_version_day(const struct law *law, int32_t after)
{
    int32_t next = CIVIL_DAY_MAX;
    for (size_t i = 0; i < law->date_count; i++) {
        const int32_t day = law->dates[i].effective;
        if (day > after && day < next) {
            next = day;
        }
    }
    return next;
}

/* Its name, as `proposal new upgrades` takes it. False: it was not made from a template. */
static bool find_template(const struct law *law, char ret[TEMPLATE_NAME_MAX + 1])
{
    SCOPED(arena) a = arena_empty(TEMPLATE_ARENA_MAX);
    struct template_header header;
    const bool found =
        template_header_read(rules_program_facts(law->programs[0])->text, &a, &header);
    snprintf(ret, TEMPLATE_NAME_MAX + 1, "%s",
             found && header.delivered ? header.name : "TEMPLATE");
    return found;
}

bool retention_has_template(const struct law *law)
{
    char name[TEMPLATE_NAME_MAX + 1];
    return find_template(law, name);
}

err retention_governed_from(struct law *law, int32_t *ret)
{
    int32_t last_without = NO_DAY;
    TRY(fetch_dates(law));
    for (size_t i = 0; i < law->date_count; i++) {
        const struct rules_program *program = NULL;
        const int32_t day = law->dates[i].effective;
        TRY(law_in_force(law, day, &program));
        if (!retention_is_supported(program) && day > last_without) {
            last_without = day;
        }
    }
    *ret = last_without == NO_DAY ? CIVIL_DAY_MIN : next_version_day(law, last_without);
    return err_ok();
}

/* ---- rows ---- */

/* Whether the profile may not read all rows of a table that the contract has. */
static bool is_hidden(const struct rows *read)
{
    return read->partial || read->time_ns == 0;
}

struct floor_search {
    const char *kind;
    struct retention_floors found;
    uint32_t count;
};

static void on_floor(void *ctx, struct table_row *row)
{
    struct floor_search *search = ctx;
    struct retention_floors *found = &search->found;
    const int32_t day = field_day(row, "before");
    if (search->kind == NULL || strcmp(field_text(row, "kind"), search->kind) == 0) {
        if (search->count++ == 0 || day < found->earliest) {
            found->earliest = day;
        }
        if (day > found->latest) {
            found->latest = day;
        }
    }
}

err retention_read_floors(const struct law *law, const char *kind, struct retention_floors *ret)
{
    const size_t kinds = rules_retention_kinds(law->programs[0]).count;
    struct floor_search search = {.kind = kind, .found = {NO_DAY, NO_DAY}};
    const struct table_scan scan = {law->programs[0], RULES_FLOOR_TABLE, NULL,
                                    ROWS_OPTIONAL,    on_floor,          &search};
    struct rows rows;
    if (kinds != 0) {
        TRY(rows_for_each(law->session, &scan, false, &rows));
    }
    if (kind == NULL && search.count < kinds) {
        search.found.earliest = NO_DAY;
    }
    *ret = search.found;
    return err_ok();
}

static void on_forgotten(void *cents, struct table_row *row)
{
    *(int64_t *)cents += field_money(row, "received");
}

err retention_add_forgotten(const struct law *law, int64_t *cents, bool *ret_is_hidden)
{
    const struct table_scan scan = {law->programs[0], "forgotten",  NULL,
                                    ROWS_OPTIONAL,    on_forgotten, cents};
    struct rows rows;
    *ret_is_hidden = false;
    if (!retention_is_supported(law->programs[0]) ||
        !program_has_field(law->programs[0], "forgotten", "received")) {
        return err_ok();
    }
    TRY(rows_for_each(law->session, &scan, false, &rows));
    struct retention_floors floors = {NO_DAY, NO_DAY};
    if (is_hidden(&rows)) {
        TRY(retention_read_floors(law, NULL, &floors));
    }
    *ret_is_hidden = floors.latest != NO_DAY;
    return err_ok();
}

static void on_hold(void *held, struct table_row *row)
{
    const char *who = field_text(row, "who");
    json_set_int(held, who, json_get_int(held, who) + 1);
}

static err read_holds(const struct law *law, json_t *held)
{
    const struct table_scan scan = {law->programs[0], "legal_hold", NULL,
                                    ROWS_OPTIONAL,    on_hold,      held};
    struct rows rows;
    return rows_for_each(law->session, &scan, false, &rows);
}

static void on_hold_count(void *ctx, struct table_row *row)
{
    struct hold_count *count = ctx;
    count->holds = field_int(row, "holds");
    count->shared = field_count(row, "shared");
}

err retention_count_holds(const struct law *law, struct hold_count *ret)
{
    const struct table_scan scan = {law->programs[0], "hold_count",  NULL,
                                    ROWS_OPTIONAL,    on_hold_count, ret};
    struct rows rows;
    *ret = (struct hold_count){0};
    TRY(rows_for_each(law->session, &scan, false, &rows));
    ret->time_ns = rows.time_ns;
    ret->is_hidden = is_hidden(&rows) && program_has_field(law->programs[0], "hold_count", "holds");
    return err_ok();
}

err retention_read_holds(const struct law *law, json_t *held, int64_t *ret_hidden)
{
    struct hold_count count;
    TRY(retention_count_holds(law, &count));
    *ret_hidden = count.holds;
    TRY(read_holds(law, held));
    for (void *at = json_object_iter(held); at != NULL; at = json_object_iter_next(held, at)) {
        *ret_hidden -= json_integer_value(json_object_iter_value(at));
    }
    return err_ok();
}

/* A later part of a bank batch, such as "B~0002", also stands for the batch. */
static void add_texts(json_t *texts, json_t *value)
{
    const char *text = json_string_value(value);
    int32_t day = 0;
    if (text != NULL && civil_day_parse(bytes_text(text), &day) != NUM_OK) {
        json_object_setn(texts, text, json_string_length(value), json_true());
        json_object_setn(texts, text, strcspn(text, "~"), json_true());
    }
    for (size_t i = 0; i < json_array_size(value); i++) {
        add_texts(texts, json_array_get(value, i));
    }
    for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at)) {
        add_texts(texts, json_object_iter_value(at));
    }
}

static void on_personal_row(void *ctx, struct table_row *row)
{
    const struct text_search *search = ctx;
    json_t *texts = json_object();
    add_texts(texts, row->json);
    if (search->on_row != NULL) {
        search->on_row(search->ctx, row, texts);
    }
    json_object_update_new(search->texts, texts);
}

static bool holds_cases(const struct rules_program *program, size_t table)
{
    const struct bytes name = rules_program_table(program, table)->name;
    return rules_table_is_personal(program, table) &&
           !bytes_equal(name, bytes_text("legal_hold")) &&
           !bytes_has_prefix(name, bytes_text("swept_"));
}

err retention_read_texts(const struct law *law, struct text_search *search)
{
    require(!law->is_outline); /* an outline has no fields, so no row would name anybody */
    const struct rules_program *program = law->programs[0];
    for (size_t i = 0; i < rules_program_facts(program)->table_count; i++) {
        if (!holds_cases(program, i)) {
            continue;
        }
        const char *name = arena_text(&law->session->arena, rules_program_table(program, i)->name);
        const struct table_scan scan = {program,         name,  NULL, ROWS_OPTIONAL,
                                        on_personal_row, search};
        struct rows rows;
        TRY(rows_for_each(law->session, &scan, false, &rows));
        if (search->hidden != NULL && is_hidden(&rows)) {
            json_object_set_new(search->hidden, name, json_true());
        }
    }
    return err_ok();
}

err retention_check_not_held(const struct law *law, const char *party)
{
    json_auto_t *held = json_object();
    const err e = retention_is_supported(law->programs[0]) ? read_holds(law, held) : err_ok();
    const bool is_held = json_object_get(held, party) != NULL;
    TRY(e);
    return is_held ? err_fail(&law->session->why, ERR_CONFLICT, "%s is under a legal hold in %s",
                              party, law->name)
                   : err_ok();
}

err retention_require_floor(const struct law *law, int32_t floor, bool of_all_kinds)
{
    struct errtext *why = &law->session->why;
    if (!retention_is_supported(law_today(law))) {
        return err_fail(why, ERR_CONFLICT,
                        "%s has no retention period; for a delivered template, upgrade it with "
                        "`concordat proposal new upgrades --repair`, and for a source of your own, "
                        "see `concordat contract new --add retention`",
                        law->name);
    }
    if (floor == NO_DAY) {
        const struct rules_retention_kinds kinds = rules_retention_kinds(law_today(law));
        const struct bytes kind = kinds.words[of_all_kinds ? kinds.count - 1 : 0];
        return err_fail(why, ERR_CONFLICT,
                        "%s retains all %.*s; first raise its floor: `concordat submit %s "
                        "raise_floor --arg kind=%.*s --arg before=YYYY-MM-DD`",
                        law->name, (int)kind.size, (const char *)kind.data, law->name,
                        (int)kind.size, (const char *)kind.data);
    }
    return err_ok();
}

/* ---- the contracts that read it ---- */

static err check_holds(const struct law *law, const struct law *reader, bool hidden_checked)
{
    json_auto_t *here = json_object();
    json_auto_t *there = json_object();
    int64_t hidden = 0;
    err e = read_holds(law, here);
    e = failed(e) ? e : retention_read_holds(reader, there, &hidden);
    for (void *at = json_object_iter(there); at != NULL && !failed(e);
         at = json_object_iter_next(there, at)) {
        const char *who = json_object_iter_key(at);
        if (json_object_get(here, who) == NULL) {
            e = err_fail(&law->session->why, ERR_CONFLICT,
                         "%s is under a legal hold in %s, which reads %s; place one here too: "
                         "`concordat submit %s place_hold --arg who=%s`",
                         who, reader->name, law->name, law->name, who);
        }
    }
    if (!failed(e) && hidden > 0 && !hidden_checked) {
        return err_fail(
            &law->session->why, ERR_CONFLICT,
            "%s reads %s, and has legal holds that this profile cannot read (%lld); "
            "ask its custodians whether each is placed here too, then give --holds-checked",
            reader->name, law->name, (long long)hidden);
    }
    return e;
}

static err check_reader(const struct law *law, const struct law *reader,
                        const struct reader_check *check)
{
    struct retention_floors floors;
    char day[CIVIL_DATE_TEXT_MAX];
    TRY(retention_read_floors(reader, NULL, &floors));
    if (floors.earliest < check->floor) {
        civil_day_print(check->floor, day);
        return err_fail(&law->session->why, ERR_CONFLICT,
                        "%s reads %s, and retains cases from before %s; first raise its floor that "
                        "far and forget them, or give --force if it needs no such row",
                        reader->name, law->name, day);
    }
    struct hold_count count;
    TRY(retention_count_holds(reader, &count));
    return check->shared_holds_count && !count.is_hidden && count.holds == count.shared
               ? err_ok()
               : check_holds(law, reader, check->hidden_holds_checked);
}

err retention_check_readers(const struct law *law, const struct reader_check *check)
{
    json_auto_t *names = json_array();
    err e = law_list_names(law->session, names);
    for (size_t i = 0; i < json_array_size(names) && !failed(e); i++) {
        struct law reader;
        arena_reset(&law->session->arena);
        e = law_load_version(law->session, json_string_value(json_array_get(names, i)), 0, &reader);
        if (!failed(e) && retention_reads(reader.programs[0], law->name) &&
            retention_reader_needs_old_rows(reader.name)) {
            e = check_reader(law, &reader, check);
        }
        law_done(&reader);
    }
    return e;
}
