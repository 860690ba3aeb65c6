#include "apps/common/retention/retention.h"

#include <string.h>

#include "base/require.h"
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
    json_object_set_new(held, field_text(row, "who"), json_true());
}

err retention_read_holds(const struct law *law, json_t *held)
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
    search->on_row(search->ctx, row, texts);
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
        if (is_hidden(&rows)) {
            json_object_set_new(search->hidden, name, json_true());
        }
    }
    return err_ok();
}

err retention_check_not_held(const struct law *law, const char *party)
{
    json_auto_t *held = json_object();
    const err e =
        retention_is_supported(law->programs[0]) ? retention_read_holds(law, held) : err_ok();
    const bool is_held = json_object_get(held, party) != NULL;
    TRY(e);
    return is_held ? err_fail(&law->session->why, ERR_CONFLICT, "%s is under a legal hold in %s",
                              party, law->name)
                   : err_ok();
}
