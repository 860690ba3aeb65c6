#include "apps/energy/import/member_list.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "apps/energy/import/intake.h"
#include "apps/energy/meter/take.h"
#include "apps/formats/list/schema.h"
#include "apps/formats/table/decimal.h"
#include "base/scoped.h"
#include "clients/core/state_cache.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"
#include "rules/model/civil.h"
#include "rules/tools/contract_zone.h"

/* Whether a field would only get the time of now instead of that of the first admission. */
static bool is_clock(const json_t *arguments, const json_t *value, const json_t *old)
{
    const char *text = json_string_value(value);
    const char *before = json_string_value(old);
    int32_t day = 0;
    int32_t was = 0;
    int32_t today = (int32_t)(clock_system().wall_ns(NULL) / NS_PER_S / 86400);
    const char *name;
    json_t *given;
    json_object_foreach((json_t *)arguments, name, given)
    {
        if (json_equal(given, (json_t *)value)) {
            return false;
        }
    }
    return text != NULL && before != NULL && strlen(text) >= 10 && strlen(before) >= 10 &&
           rules_day_parse(bytes_of(text, 10), &day) &&
           rules_day_parse(bytes_of(before, 10), &was) && day >= today - 1 && day <= today + 1;
}

static json_t *row_json(const struct rules_program *p, size_t table, struct bytes row)
{
    SCOPED(buf) json = buf_empty(1 << 20);
    json_t *object = failed(rules_row_print(p, table, row, &json))
                         ? NULL
                         : json_loadb((const char *)json.data, json.size, 0, NULL);
    return object;
}

/* Whether an accepted event would leave the state as it is. */
static bool changes_nothing(struct list_import *m, const struct rules_store *store,
                            const struct rules_out *out, const json_t *arguments)
{
    bool same = out->posting_count + out->schedule_count + out->emit_count == 0;
    for (size_t i = 0; i < out->row_count && same; i++) {
        const struct rules_row_change *c = &out->rows[i];
        struct bytes before;
        same = !c->removed && store->get(store->ctx, c->key, &before);
        json_auto_t *old = same ? row_json(m->law->programs[0], c->table, before) : NULL;
        json_auto_t *new = same ? row_json(m->law->programs[0], c->table, c->row) : NULL;
        const char *name;
        json_t *value;
        json_object_foreach(new, name, value)
        {
            const json_t *was = json_object_get(old, name);
            same = same && (json_equal(value, was) || is_clock(arguments, value, was));
        }
        same = same && json_object_size(old) == json_object_size(new);
    }
    return same;
}

/* Whether a row that the arguments name is there, with what they say. */
static bool is_there(struct list_import *m, const struct rules_store *store, json_t *arguments)
{
    const struct rules_program *p = m->law->programs[0];
    const struct event_row *places;
    size_t count = event_rows(p, m->event, &m->arena, &places);
    bool there = false;
    for (size_t i = 0; i < count && !there; i++) {
        struct buf text;
        struct buf key;
        struct bytes row;
        size_t table;
        buf_init_in(&text, &m->arena, 1 << 16);
        buf_init_in(&key, &m->arena, 1 << 16);
        buf_put_bytes(&text, places[i].table);
        for (uint32_t k = 0; k < places[i].key_count; k++) {
            const char *name = arena_text(&m->arena, places[i].keys[k]);
            const char *value = json_get_text_or_null(arguments, name);
            buf_printf(&text, "%s\"%s\"", k == 0 ? "[" : ", ", value == NULL ? "" : value);
        }
        buf_put_text(&text, "]");
        if (failed(rules_row_prefix(p, buf_bytes(&text), &key, &table, &m->session->why)) ||
            !store->get(store->ctx, buf_bytes(&key), &row)) {
            continue;
        }
        json_auto_t *fields = row_json(p, table, row);
        const char *name;
        json_t *value;
        there = true;
        json_object_foreach(fields, name, value)
        {
            json_t *given = json_object_get(arguments, name);
            there = there && (given == NULL || json_equal(given, value));
        }
    }
    return there;
}

static bool lacks_more_than_days(const struct list_import *m, const json_t *arguments)
{
    bool lacks = false;
    for (size_t i = 0; i < m->argument_count; i++) {
        const struct event_argument *a = &m->arguments[i];
        lacks |= !bytes_equal(a->type, bytes_text("date")) &&
                 json_object_getn(arguments, (const char *)a->name.data, a->name.size) == NULL;
    }
    return lacks;
}

/* In a table of those that consume, p01 would be a mistake, if an argument that makes it a producer
 * is left out. */
static bool is_abandoned(struct list_import *m, const struct rules_out *out,
                         const json_t *arguments)
{
    const struct intake *list;
    const char *name;
    json_t *value;
    bool produces = false;
    bool used = false;
    json_object_foreach((json_t *)arguments, name, value)
    {
        const char *text = json_string_value(value);
        const char *dot = text == NULL ? NULL : strrchr(text, '.');
        text = dot == NULL ? text : dot + 1; /* without a community's prefix: hill.p01 */
        produces |= text != NULL && text[0] == 'p' && take_own_id(bytes_text(text));
    }
    produces = produces && lacks_more_than_days(m, arguments);
    size_t count = produces ? intake_find(m->law->programs[0], &m->arena, &list) : 0;
    for (size_t i = 0; i < count; i++) {
        for (size_t k = 0; k < list[i].inlet_count; k++) {
            const struct intake_inlet *in = &list[i].inlets[k];
            for (size_t r = 0; r < out->row_count; r++) {
                used |=
                    in->side == INTAKE_USED &&
                    bytes_equal(in->rosters[0].place,
                                rules_program_table(m->law->programs[0], out->rows[r].table)->name);
            }
        }
    }
    return used;
}

/* A new object, in the ledger's notation and units; NULL if they cannot be printed. */
static json_t *typed_arguments(const struct law_event *event)
{
    SCOPED(buf) json = buf_empty(1 << 20);
    json_t *args = rules_args_to_json(event->program, event->action, event->args, &json)
                       ? json_loadb((const char *)json.data, json.size, 0, NULL)
                       : NULL;
    return args;
}

struct bytes member_list_meter(struct list_import *m, const struct import_row *event)
{
    json_auto_t *args = typed_arguments(&event->typed);
    const char *meter = json_get_text_or_null(args, "meter");
    const struct bytes name = arena_copy(&m->arena, session_text(meter));
    return name;
}

static bool report_high_price(struct list_import *m, const struct import_row *event,
                              const json_t *args)
{
    enum { UNITS_PER_EUR = 100000 };
    const json_t *price = json_object_get(args, "price");
    const char *text = json_string_value(price != NULL ? price : json_object_get(args, "excise"));
    const int64_t limit =
        rules_term_number(event->typed.program, bytes_text("highest_price"), event->typed.legal);
    struct decimal d;
    int64_t units = 0;
    bool rounded = false;
    if (text == NULL || limit <= 0 || !decimal_parse(bytes_of(text, strcspn(text, " ")), &d) ||
        d.negative || !decimal_to_mwh(d, UNITS_PER_EUR, &units, &rounded) || units <= limit) {
        return false;
    }
    find_fault(&m->findings, &event->at, bytes_text(text),
               "price outside the statutes, which allow %s EUR/kWh; if this is in cents or "
               "EUR/MWh, convert it or name that unit in the column's heading",
               arena_printf(&m->arena, "%lld.%05lld", (long long)(limit / UNITS_PER_EUR),
                            (long long)(limit % UNITS_PER_EUR)));
    return true;
}

static bool report_mid_month(struct list_import *m, const struct import_row *event,
                             const json_t *args)
{
    const struct bytes since = session_text(json_get_text_or_null(args, "since"));
    const bool is_tax = bytes_equal(event->typed.action, bytes_text("set_meter_tax"));
    const bool is_price = bytes_equal(event->typed.action, bytes_text("correct_price")) ||
                          bytes_equal(event->typed.action, bytes_text("set_meter_price")) ||
                          bytes_equal(event->typed.action, bytes_text("set_time_price"));
    int32_t day = 0;
    if (!(is_tax || is_price) || !rules_day_parse(since, &day) || day == civil_day_month(day)) {
        return false;
    }
    find_fault(&m->findings, &event->at, since,
               "not the first of a month; a month has one price and tax, so enter the first of "
               "this month or the next in '%s'",
               is_tax ? "Tax since" : "Price since");
    return true;
}

void member_list_reject(struct list_import *m, const struct import_row *event,
                        const struct rules_out *out)
{
    json_auto_t *args = typed_arguments(&event->typed);
    if (!report_high_price(m, event, args) && !report_mid_month(m, event, args)) {
        list_import_reject(m, event, out->clause, out->why);
    }
}

static err compare_row(struct list_import *m, struct state_cache *mirror, struct import_row *row,
                       enum member_rejections rejections, struct arena *a)
{
    const struct rules_store *store = state_cache_store(mirror);
    struct rules_out out;
    TRY(state_cache_try(mirror, m->law, &row->typed, a, &out));
    const bool accepted = out.end == RULES_ACCEPTED;
    /* An owner's row says nothing about this meter, and such a contract accepts a repetition. */
    row->there = accepted ? changes_nothing(m, store, &out, row->args)
                          : !list_schema_names_meters(m->facts) && is_there(m, store, row->args);
    m->there += row->there;
    if (row->there) {
        return err_ok();
    }
    row->fails_alone = !accepted;
    if (!accepted && rejections == MEMBER_REPORT_REJECTIONS) {
        member_list_reject(m, row, &out);
    } else if (accepted && is_abandoned(m, &out, row->args)) {
        find_fault(&m->findings, &row->at, bytes_of(NULL, 0),
                   "a point that produces would be admitted among those that consume; fill in "
                   "what the contract wants of producers");
    }
    return err_ok();
}

void member_list_read_people(const struct list_import *m, struct people *ret)
{
    struct findings unused = {0};
    struct stat file;
    *ret = (struct people){0};
    if (stat(m->path, &file) == 0 && S_ISREG(file.st_mode)) {
        people_read(m->path, m->law->name, ret, &unused);
    }
    findings_done(&unused);
}

int32_t member_list_day(struct list_import *m, const struct import_row *row, const json_t *value,
                        int32_t blank)
{
    const struct bytes text = session_text(json_string_value(value));
    int32_t day = blank;
    if (text.size > 0 && !rules_day_parse(text, &day)) {
        find_fault(&m->findings, &row->at, text,
                   "expected a day such as 2027-03-14, or an empty cell");
        return blank;
    }
    return day;
}

const char *member_list_party(struct list_import *m, const struct import_row *row,
                              const char *argument)
{
    const char *given = json_get_text_or_null(row->args, argument);
    char *party = arena_text(&m->arena, session_text(given));
    for (char *at = party; *at != '\0'; at++) {
        *at = (char)tolower((unsigned char)*at);
    }
    return party;
}

/* The contract converts units and gives the notation, so the price passes through an event. */
static json_t *typed_price(const struct rules_program *p, const json_t *cell)
{
    enum { PRICE_ARGS_MAX = 4096 };
    const struct bytes event = bytes_text("correct_price");
    json_auto_t *given = json_pack("{ss ss sO ss}", "meter", "meter", "since", "2000-01-01",
                                   "price", cell, "reason", "");
    SCOPED_FREE char *text = json_dumps(given, JSON_COMPACT);
    struct errtext unused;
    SCOPED(buf) args = buf_empty(PRICE_ARGS_MAX);
    SCOPED(buf) json = buf_empty(PRICE_ARGS_MAX);
    const bool valid =
        !failed(rules_args_from_json(p, event, session_text(text), &args, &unused)) &&
        rules_args_to_json(p, event, buf_bytes(&args), &json);
    json_auto_t *typed = valid ? json_loadb((const char *)json.data, json.size, 0, NULL) : NULL;
    json_t *price = json_incref(json_object_get(typed, "price"));
    return price;
}

json_t *member_list_price(struct list_import *m, const struct import_row *row, const json_t *cell)
{
    if (!json_is_string(cell)) {
        return cell == NULL ? NULL : json_null();
    }
    json_t *price = typed_price(m->law->programs[0], cell);
    if (price == NULL) {
        find_fault(&m->findings, &row->at, bytes_text(json_string_value(cell)),
                   "expected a price such as 0.095 EUR/kWh, with at most 5 decimals");
    }
    return price;
}

bool member_list_millionths(const char *percentage, int64_t *ret)
{
    enum { MILLIONTHS_PER_PERCENT = 10000 };
    const size_t size = strcspn(percentage, " ");
    struct decimal d;
    bool rounded = false;
    return strcmp(percentage + size, " pct") == 0 &&
           decimal_parse(bytes_of(percentage, size), &d) && !d.negative &&
           decimal_to_mwh(d, MILLIONTHS_PER_PERCENT, ret, &rounded) && !rounded;
}

const char *member_list_percentage_text(struct list_import *m, int64_t millionths)
{
    return arena_printf(&m->arena, "%lld.%04lld pct", (long long)(millionths / 10000),
                        (long long)(millionths % 10000));
}

json_t *member_list_percentage(struct list_import *m, const struct import_row *row,
                               const json_t *cell)
{
    int64_t millionths = 0;
    if (!json_is_string(cell)) {
        return cell == NULL ? NULL : json_null();
    }
    if (!member_list_millionths(json_string_value(cell), &millionths) || millionths > 1000000) {
        find_fault(&m->findings, &row->at, bytes_text(json_string_value(cell)),
                   "expected a percentage between 0 and 100, with at most 4 decimals");
        return NULL;
    }
    return json_string(member_list_percentage_text(m, millionths));
}

int64_t member_list_count(struct list_import *m, const struct import_row *row, const char *column)
{
    const json_t *cell = json_object_get(row->extra, column);
    if (cell != NULL && !json_is_null(cell) && json_integer_value(cell) < 1) {
        find_fault(&m->findings, &row->at, session_text(json_string_value(cell)),
                   "a rank, a number of rounds or a first number is a whole number from 1 on");
        return 0;
    }
    return json_integer_value(cell);
}

err member_list_first_day(struct list_import *m, int32_t *ret)
{
    const struct rules_program *earliest = NULL;
    TRY(law_in_force(m->law, CIVIL_DAY_MIN, &earliest));
    *ret = rules_program_facts(earliest)->effective;
    return err_ok();
}

err member_list_today(struct list_import *m, int32_t *ret)
{
    uint64_t now_ns = 0;
    TRY(law_ledger_now(m->session, &now_ns));
    const struct civil_time now = {.seconds = (int64_t)(now_ns / NS_PER_S)};
    if (civil_time_day(now, contract_zone(m->law->programs[0]), ret) != NUM_OK) {
        return law_ledger_day(m->session, ret);
    }
    return err_ok();
}

err member_list_read_all(struct list_import *m, const struct table_scan *scan)
{
    struct rows rows;
    TRY(rows_for_each(m->session, scan, false, &rows));
    if (rows.partial) {
        return err_fail(&m->session->why, ERR_DENIED,
                        "this profile does not read all members; use that of %s", "the organiser");
    }
    return err_ok();
}

err member_list_compare(struct list_import *m, enum member_rejections rejections)
{
    struct state_cache *mirror = state_cache_new(m->session, m->law->programs[0]);
    SCOPED(arena) a = arena_empty(RULES_APPLY_ARENA_MAX);
    err e = err_ok();
    state_cache_set_signer(mirror, m->options.signers.items[0]);
    for (size_t i = 0; i < m->row_count && !failed(e); i++) {
        e = compare_row(m, mirror, &m->rows[i], rejections, &a);
        arena_reset(&a);
    }
    if (state_cache_filtered(mirror)) {
        session_note_filtered("existing members may be taken for new ones; use the profile of the "
                              "party that admits members");
    }
    state_cache_free(mirror);
    return e;
}
