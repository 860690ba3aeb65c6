#include "apps/energy/import/member_taxes.h"

#include "apps/energy/import/dated_values.h"
#include "apps/energy/import/member_list.h"
#include "apps/formats/table/number.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

static bool produces(const struct import_row *row)
{
    return json_object_get(row->args, "price") != NULL;
}

/* ---- rates in the list ---- */

/* `by_owner` gets each member's one rate, or false if her rows state several. */
static void collect_rates(struct list_import *m, json_t *by_meter, json_t *by_owner)
{
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        const json_t *cell = produces(row) ? json_object_get(row->args, "vat_rate") : NULL;
        json_t *rate = member_list_percentage(m, row, cell);
        if (rate == NULL) {
            continue;
        }
        const char *meter = member_list_party(m, row, "meter");
        const char *owner = member_list_party(m, row, "owner");
        const json_t *of_meter = json_object_get(by_meter, meter);
        const json_t *of_owner = json_object_get(by_owner, owner);
        if (of_meter != NULL && !json_equal(of_meter, rate)) {
            find_fault(&m->findings, &row->at, session_text(json_string_value(cell)),
                       "an earlier row of this meter has another VAT rate; give all its rows the "
                       "latest one");
        }
        json_object_set(by_owner, owner,
                        of_owner == NULL || json_equal(of_owner, rate) ? rate : json_false());
        json_object_set_new(by_meter, meter, rate);
    }
}

struct preparation {
    struct list_import *import;
    json_t *rates, *owners_rates, *recorded;
};

static void on_point(void *ctx, struct table_row *row)
{
    json_object_set_new(ctx, field_text(row, "meter"), json_true());
}

static err prepare_row(struct preparation *p, struct import_row *row)
{
    struct list_import *m = p->import;
    const char *meter = member_list_party(m, row, "meter");
    const char *owner = member_list_party(m, row, "owner");
    json_t *owners_rate = json_object_get(p->owners_rates, owner);
    if (json_is_false(owners_rate) && json_get_text_or_null(p->rates, meter) == NULL) {
        find_fault(&m->findings, &row->at, bytes_text(owner),
                   "this member's other meters have different VAT rates; state this one's too");
    } else if (owners_rate != NULL && json_get_text_or_null(p->rates, meter) == NULL) {
        json_object_set(p->rates, meter, owners_rate);
    }
    const char *rate = json_get_text_or_null(p->rates, meter);
    if (rate == NULL) {
        return err_ok();
    }
    if (json_get_text_or_null(row->extra, "tax_since") != NULL &&
        json_object_get(p->recorded, meter) != NULL) {
        return list_import_omit(m, row, "vat_rate"); /* it would apply from the coming month */
    }
    return json_get_text_or_null(row->args, "vat_rate") == NULL
               ? list_import_put(m, row, "vat_rate", rate)
               : err_ok();
}

static err prepare_rows(struct preparation *p)
{
    struct list_import *m = p->import;
    const struct table_scan scan = {m->law->programs[0], "point",  NULL,
                                    ROWS_OPTIONAL,       on_point, p->recorded};
    struct rows rows;
    collect_rates(m, p->rates, p->owners_rates);
    if (json_object_size(p->rates) == 0) {
        return err_ok();
    }
    TRY(rows_for_each(m->session, &scan, false, &rows));
    for (struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        if (produces(row)) {
            TRY(prepare_row(p, row));
        }
    }
    return err_ok();
}

err member_taxes_prepare(struct list_import *m, json_t *rates)
{
    struct preparation p = {
        .import = m, .rates = rates, .owners_rates = json_object(), .recorded = json_object()};
    const err e = prepare_rows(&p);
    json_decref(p.owners_rates);
    json_decref(p.recorded);
    return e;
}

/* ---- the dated value ---- */

static void read_row(struct list_import *m, const struct import_row *row, const json_t *rates,
                     json_t *cells)
{
    dated_value_copy(rates, member_list_party(m, row, "meter"), cells, "vat_rate");
    json_object_set(cells, "vat_exemption", json_object_get(row->extra, "vat_exemption"));
    json_object_set_new(cells, "excise",
                        member_list_price(m, row, json_object_get(row->extra, "excise")));
}

/* The contract's `rate_of`: the member's own rate, or the producers' general one. */
static err read_owners_rate(const struct dated_meter *meter, enum member_state state, int32_t day,
                            json_t *value)
{
    struct list_import *m = meter->trial->import;
    const struct rules_program *in_force = NULL;
    const char *general = NULL;
    json_t *rows = NULL;
    TRY(law_in_force(m->law, day, &in_force));
    TRY(member_trial_parameter(meter->trial, in_force, "producer_vat", day, &general));
    TRY(member_trial_rows(meter->trial, state, &rows, "taxation[\"%s\", \"made\"]", meter->owner));
    const json_t *own = member_rows_on(rows, day);
    if (own != NULL && !json_is_boolean(json_object_get(own, "general"))) {
        dated_value_copy(own, "rate", value, "vat_rate");
    } else {
        const int64_t in_text = rules_term_number(in_force, bytes_text("producer_vat"), day);
        if (general == NULL) {
            general = member_list_percentage_text(m, in_text);
        }
        json_set_text(value, "vat_rate", general);
    }
    json_decref(rows);
    return err_ok();
}

/* An excise of 0 and an empty reason are the same as none. */
static err normalize(const struct dated_meter *meter, int32_t day, json_t *value)
{
    const char *excise = json_get_text_or_null(value, "excise");
    if (excise != NULL && excise[strspn(excise, "0.")] == ' ') {
        json_object_del(value, "excise");
    }
    if (number_blank(session_text(json_get_text_or_null(value, "vat_exemption")))) {
        json_object_del(value, "vat_exemption");
    }
    return err_ok();
}

static err read_value(const struct dated_meter *meter, enum member_state state, int32_t day,
                      const json_t *row, json_t *value)
{
    dated_value_copy(row, "rate", value, "vat_rate");
    if (json_get_text_or_null(value, "vat_rate") == NULL) {
        TRY(read_owners_rate(meter, state, day, value));
    }
    dated_value_copy(row, "exemption", value, "vat_exemption");
    dated_value_copy(row, "excise", value, "excise");
    return normalize(meter, day, value);
}

/* The event replaces the whole row. A meter that follows its owner's rate goes on doing so. */
static err make_event(const struct dated_meter *meter, int32_t day, const json_t *value,
                      struct member_event *event)
{
    json_t *rows = NULL;
    TRY(member_trial_rows(meter->trial, MEMBER_PLANNED, &rows, "meter_tax[\"%s\"]", meter->meter));
    const bool has_own_rate = json_get_text_or_null(member_rows_on(rows, day), "rate") != NULL;
    json_decref(rows);
    json_auto_t *owners = json_object();
    const err e = read_owners_rate(meter, MEMBER_PLANNED, day, owners);
    if (has_own_rate ||
        !json_equal(json_object_get(owners, "vat_rate"), json_object_get(value, "vat_rate"))) {
        dated_value_copy(value, "vat_rate", event->args, "rate");
    }
    dated_value_copy(value, "vat_exemption", event->args, "why_exempt");
    dated_value_copy(value, "excise", event->args, "excise");
    event->name = "set_meter_tax";
    return e;
}

static const struct dated_kind TAXES = {.table = "meter_tax",
                                        .since = "tax_since",
                                        .of_producers = true,
                                        .shared = "vat_rate",
                                        .for_one_seller = {"excise"},
                                        .read_row = read_row,
                                        .read_value = read_value,
                                        .normalize = normalize,
                                        .make_event = make_event};

/* ---- doubtful cells ---- */

/* Whether the plan changes a tax of the meter after that day, and nothing else of its price. */
static bool changes_only_tax_after(const json_t *changes, const char *meter, const char *day)
{
    bool tax = false;
    bool price = false;
    JSON_EACH (change, changes) {
        const char *field = json_get_text_or_null(change, "field");
        const char *since = json_get_text_or_null(change, "since");
        if (since == NULL ||
            !bytes_equal(session_text(json_get_text_or_null(change, "meter")), bytes_text(meter))) {
            continue;
        }
        const bool is_tax = strncmp(field, "vat_", 4) == 0 || strcmp(field, "excise") == 0;
        tax |= is_tax && strcmp(since, day) > 0;
        price |= !is_tax && strcmp(field, "days") != 0;
    }
    return tax && !price;
}

static void check_tax_day(struct list_import *m, const struct import_row *row,
                          const json_t *changes, int32_t today)
{
    const char *listed = json_get_text_or_null(row->extra, "price_since");
    int32_t day = 0;
    if (json_get_text_or_null(row->extra, "tax_since") == NULL &&
        rules_day_parse(session_text(listed), &day) && day < today &&
        changes_only_tax_after(changes, member_list_party(m, row, "meter"), listed)) {
        find_warning(&m->findings, &row->at, bytes_text(listed),
                     "'Price since' does not date a tax, so earlier months keep theirs; to correct "
                     "them, enter this day in 'Tax since'");
    }
}

/* `seller` is NULL if the list has no names. */
static err check_rate(struct member_trial *t, const struct import_row *row, const char *rate,
                      const struct person *seller)
{
    enum { ONE_PERCENT = 10000 };
    struct list_import *m = t->import;
    const struct dated_meter meter = {.trial = t,
                                      .meter = member_list_party(m, row, "meter"),
                                      .owner = member_list_party(m, row, "owner")};
    int64_t millionths = 0;
    bool producers_sell = false;
    json_t *latest = NULL;
    (void)member_list_millionths(rate, &millionths);
    TRY(dated_values_producers_sell(t, CIVIL_DAY_MAX, &producers_sell));
    TRY(dated_value_on(&meter, &TAXES, MEMBER_PLANNED, CIVIL_DAY_MAX, &latest));
    const bool has_reason = json_get_text_or_null(latest, "vat_exemption") != NULL;
    json_decref(latest);
    if (millionths > 0 && millionths < ONE_PERCENT) {
        find_fault(&m->findings, &row->at, bytes_text(rate),
                   "this VAT rate is below 1 percent; for 20 percent, write 20");
    }
    if (millionths > 0 && json_get_text_or_null(row->extra, "vat_exemption") != NULL) {
        find_fault(&m->findings, &row->at, bytes_text(rate),
                   "this meter has a reason for an exemption, but VAT is charged; enter the rate "
                   "0, or empty 'VAT exemption'");
    }
    if (millionths > 0 && seller != NULL && seller->cells[PEOPLE_VAT][0] == '\0') {
        find_warning(&m->findings, &row->at, bytes_text(rate),
                     "a producer who charges VAT needs a VAT number; enter it, or the rate 0");
    }
    if (millionths == 0 && producers_sell && !has_reason &&
        (seller == NULL || seller->cells[PEOPLE_NOTE][0] == '\0')) {
        find_warning(&m->findings, &row->at, bytes_text(rate),
                     "an invoice without VAT must give the reason; enter it in 'VAT exemption'");
    }
    return err_ok();
}

static err check_doubtful(struct member_trial *t, const json_t *rates, const json_t *changes)
{
    struct list_import *m = t->import;
    struct people people = {0};
    int32_t today = 0;
    err e = member_list_today(m, &today);
    if (json_object_size(rates) > 0) {
        member_list_read_people(m, &people);
    }
    for (size_t i = 0; i < m->row_count - m->derived && !failed(e); i++) {
        const struct import_row *row = &m->rows[i];
        const char *rate = json_get_text_or_null(rates, member_list_party(m, row, "meter"));
        const char *owner = member_list_party(m, row, "owner");
        const struct person *seller = people.count > 0 ? people_find(&people, owner) : NULL;
        const bool is_named = seller != NULL && seller->cells[PEOPLE_NAME][0] != '\0';
        check_tax_day(m, row, changes, today);
        if (produces(row) && rate != NULL) {
            e = check_rate(t, row, rate, is_named ? seller : NULL);
        }
    }
    people_done(&people);
    return e;
}

err member_taxes_plan(struct member_trial *t, const json_t *rates, json_t *changes)
{
    struct list_import *m = t->import;
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count - m->derived; row++) {
        if (!produces(row) && (json_get_text_or_null(row->extra, "vat_exemption") != NULL ||
                               json_get_text_or_null(row->extra, "excise") != NULL)) {
            find_warning(&m->findings, &row->at, bytes_of(NULL, 0),
                         "an exemption and an excise belong to the selling meter, so they are not "
                         "used in a consumer's row");
        }
    }
    TRY(dated_values_plan(t, &TAXES, rates, changes));
    return m->findings.fault_count > 0 ? err_ok() : check_doubtful(t, rates, changes);
}
