#include "apps/energy/billing/seller.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "base/require.h"
#include "cli/common/submission.h"
#include "clients/core/state_cache.h"
#include "rules/host/lookup.h"
#include "rules/tools/contract_zone.h"
#include "rules/tools/retention.h"

enum { ROW_JSON_MAX = 1 << 16, DAY_S = 86400, YEAR_MIN = 2000, YEAR_MAX = 2200 };

const char *const SELLER_ITEMS[INVOICE_ITEMS] = {
    [ITEM_ENERGY] = "local",    [ITEM_SURPLUS] = "surplus", [ITEM_ENERGY_FEE] = "fee",
    [ITEM_FIXED_FEE] = "fixed", [ITEM_CHARGE] = "charge",   [ITEM_EXCISE] = "excise"};

/* ---- periods ---- */

bool seller_period_parse(const char *text, struct seller_period *ret)
{
    const size_t size = strlen(text);
    char day[32];
    if (size == 4) {
        ret->months = SELLER_MONTHS_MAX;
        (void)snprintf(day, sizeof day, "%.4s-01-01", text);
    } else if (size == 7 && text[4] == '-' && (text[5] == 'Q' || text[5] == 'q')) {
        ret->months = 3;
        (void)snprintf(day, sizeof day, "%.4s-%02d-01", text, (3 * (text[6] - '1')) + 1);
    } else {
        ret->months = 1;
        (void)snprintf(day, sizeof day, "%.7s-01", text);
    }
    return (size == 4 || size == 7 || strcmp(text, day) == 0) &&
           civil_day_parse(bytes_text(day), &ret->first) == NUM_OK;
}

const char *seller_period_text(struct arena *a, struct seller_period p)
{
    const struct civil_date d = civil_day_split(p.first);
    if (p.months == 3) {
        return arena_printf(a, "%04d-Q%d", d.year, (d.month + 2) / 3);
    }
    if (p.months == 1) {
        return arena_printf(a, "%04d-%02d", d.year, d.month);
    }
    return arena_printf(a, "%04d", d.year);
}

int32_t seller_month(struct seller_period p, int32_t n)
{
    require(n >= 0);
    require(n <= SELLER_MONTHS_MAX);
    return civil_day_month(p.first + (31 * n)); /* overshoots by at most a week in a year */
}

static int32_t month_index(const struct seller *s, int32_t day)
{
    return civil_day_split(day).month - civil_day_split(s->period.first).month;
}

/* ---- rows ---- */

typedef void row_handler(void *ctx, struct table_row *row);

/* month: the first key, or NO_DAY for all rows. */
static err read_rows(struct seller *s, const char *table, int32_t month, row_handler *on_row)
{
    char key[CIVIL_DATE_TEXT_MAX];
    struct table_scan rows = {s->source.newest, table, NULL, ROWS_OPTIONAL, on_row, s};
    if (month != NO_DAY) {
        civil_day_print(month, key);
        rows.prefix = key;
    }
    arena_reset(&s->source.session->arena);
    return source_read(&s->source, &rows);
}

/* NULL if the field is absent. */
static const char *copy_field(struct seller *s, struct table_row *row, const char *name)
{
    if (!field_has(row, name)) {
        return NULL;
    }
    return arena_text(&s->month.arena, bytes_text(field_text(row, name)));
}

static bool is_production(struct table_row *row)
{
    return strcmp(field_text(row, "side"), "made") == 0;
}

static void *lookup_by_field(const struct map *map, struct table_row *row, const char *field)
{
    return map_get(map, bytes_text(field_text(row, field)));
}

/* NULL if the filter excludes the party. */
static struct seller_member *add_member(struct seller *s, const char *party)
{
    struct seller_member *member = map_get(&s->parties, bytes_text(party));
    if (member == NULL && option_selects(&s->filter, party)) {
        member = arena_new(&s->month.arena, 1, sizeof *member);
        member->party = arena_text(&s->month.arena, bytes_text(party));
        (void)map_put(&s->parties, bytes_text(party), member);
        s->members = (struct seller_member **)source_grow(
            &s->month.arena, (void *)s->members, s->member_count, sizeof(struct seller_member *));
        s->members[s->member_count++] = member;
    }
    return member;
}

static void on_point(void *ctx, struct table_row *row)
{
    struct seller *s = ctx;
    struct seller_member *owner = add_member(s, field_text(row, "owner"));
    if (owner == NULL) {
        return;
    }
    struct seller_meter **end = &owner->meters;
    while (*end != NULL) {
        end = &(*end)->next;
    }
    *end = arena_new(&s->month.arena, 1, sizeof **end);
    **end = (struct seller_meter){.name = copy_field(s, row, "meter"),
                                  .made = is_production(row),
                                  .since = field_day(row, "since"),
                                  .until = field_day(row, "until")};
    (void)map_put(&s->meters, bytes_text(field_text(row, "meter")), *end);
}

static struct seller_period period_of(struct table_row *row, const char *start)
{
    const int64_t months = field_int(row, "months");
    struct seller_period period = {field_day(row, start), 1};
    if (months == 3 || months == SELLER_MONTHS_MAX) {
        period.months = (int32_t)months;
    }
    return period;
}

static void on_closed(void *ctx, struct table_row *row)
{
    struct seller *s = ctx;
    const struct seller_period p = period_of(row, "start");
    if (p.months > s->period.months) {
        s->period = p;
    }
    const int32_t index = month_index(s, p.first);
    if (index >= 0) {
        s->closed[index] = p;
    }
}

static void on_document(void *ctx, struct table_row *row)
{
    struct seller *s = ctx;
    struct seller_member *member = add_member(s, field_text(row, "who"));
    if (member == NULL) {
        return;
    }
    const struct seller_period p = period_of(row, "period");
    struct seller_document *d = arena_new(&s->month.arena, 1, sizeof *d);
    d->invoice = (struct invoice){.self_billed = is_production(row),
                                  .draft = s->drafting,
                                  .number = s->drafting ? NULL : copy_field(s, row, "number"),
                                  .corrects = copy_field(s, row, "cites"),
                                  .issued = field_day(row, "issued"),
                                  .due = field_day(row, "due"),
                                  .first = p.first,
                                  .last = seller_month(p, p.months) - 1,
                                  .net = field_money(row, "net"),
                                  .tax = field_money(row, "tax"),
                                  .contract = s->law->name};
    d->revision = field_int(row, "revision");
    d->standing = field_money(row, "standing");
    d->payout = field_money(row, "payout");
    struct seller_document **end = &member->documents;
    for (; *end != NULL; end = &(*end)->next) {
        if ((*end)->invoice.first == p.first && (*end)->invoice.self_billed == is_production(row)) {
            d->previous = *end;
        }
    }
    *end = d;
    s->document_count++;
}

static bool is_newer(struct table_row *row, const struct seller_document *d)
{
    if (field_day(row, "issued") != d->invoice.issued) {
        return field_day(row, "issued") > d->invoice.issued;
    }
    if (field_day(row, "period") != d->invoice.first) {
        return field_day(row, "period") > d->invoice.first;
    }
    return field_int(row, "revision") > d->revision;
}

static void on_any_document(void *ctx, struct table_row *row)
{
    const struct seller *s = ctx;
    const struct seller_member *member = lookup_by_field(&s->parties, row, "who");
    const int64_t charged = (is_production(row) ? -1 : 1) * field_money(row, "gross");
    if (member == NULL || charged <= 0) {
        return;
    }
    for (struct seller_document *d = member->documents; d != NULL; d = d->next) {
        d->charged_later += is_newer(row, d) ? charged : 0;
    }
}

static void on_line(void *ctx, struct table_row *row)
{
    struct seller *s = ctx;
    const struct seller_member *member = lookup_by_field(&s->parties, row, "who");
    if (member == NULL) {
        return;
    }
    struct seller_document *d = member->documents;
    while (d != NULL && (d->invoice.first != field_day(row, "period") ||
                         d->invoice.self_billed != is_production(row) ||
                         d->revision != field_int(row, "revision"))) {
        d = d->next;
    }
    if (d == NULL) {
        return;
    }
    struct invoice_line line = {.item = ITEM_CHARGE,
                                .text = copy_field(s, row, "text"),
                                .meter = copy_field(s, row, "meter"),
                                .first = field_day(row, "first"),
                                .last = field_day(row, "last"),
                                .quantity = field_quantity(row, "energy"),
                                .price = field_price(row, "price"),
                                .net = field_money(row, "net"),
                                .rate = field_rate(row, "rate"),
                                .reverse = field_true(row, "reverse")};
    for (enum invoice_item i = 0; i < INVOICE_ITEMS; i++) {
        if (strcmp(field_text(row, "kind"), SELLER_ITEMS[i]) == 0) {
            line.item = i;
        }
    }
    d->lines = source_grow(&s->month.arena, d->lines, d->line_count, sizeof line);
    d->lines[d->line_count++] = line;
}

static void on_stay(void *ctx, struct table_row *row)
{
    struct seller *s = ctx;
    struct seller_meter *meter = lookup_by_field(&s->meters, row, "meter");
    if (meter != NULL) {
        struct seller_stay *stay = arena_new(&s->month.arena, 1, sizeof *stay);
        *stay =
            (struct seller_stay){field_day(row, "since"), field_day(row, "until"), meter->stays};
        meter->stays = stay;
    }
}

bool seller_meter_takes_part(const struct seller_meter *meter, int32_t day)
{
    const struct seller_stay *stay = meter->stays;
    while (stay != NULL && stay->since > day) {
        stay = stay->earlier;
    }
    return day >= meter->since ? day < meter->until : stay != NULL && day < stay->until;
}

/* Days come in ascending order. */
static void add_day(struct seller_days *days, int32_t day)
{
    days->first = days->count++ == 0 ? day : days->first;
    days->last = day;
}

static void on_daily(void *ctx, struct table_row *row)
{
    const struct seller *s = ctx;
    struct seller_meter *meter = lookup_by_field(&s->meters, row, "meter");
    const int32_t day = field_day(row, "day");
    const int32_t index = month_index(s, day);
    const int32_t offset = day - s->period.first;
    if (meter == NULL || index < 0 || offset < 0 || offset >= SELLER_DAYS_MAX ||
        field_int(row, "slots") <= 0) {
        return;
    }
    meter->months[index].read = true;
    meter->months[index].energy += field_quantity(row, "energy");
    meter->months[index].local += field_quantity(row, "local");
    meter->whole[offset] = field_int(row, "slots") >= source_day_slots(&s->source, day);
    const bool takes_part = seller_meter_takes_part(meter, day);
    if (!takes_part && field_quantity(row, "energy") > 0) {
        add_day(&meter->issues[READING_OUTSIDE], day);
    } else if (takes_part && field_count(row, "substitutes") > 0) {
        add_day(&meter->issues[READING_SUBSTITUTES], day);
    }
}

static void on_batch(void *ctx, struct table_row *row)
{
    struct seller *s = ctx;
    if (strcmp(field_text(row, "way"), "collect") == 0) {
        int32_t *due = arena_new(&s->month.arena, 1, sizeof *due);
        *due = field_day(row, "due");
        (void)map_put(&s->batches, bytes_text(field_text(row, "batch")), due);
    }
}

static void on_bank_item(void *ctx, struct table_row *row)
{
    const struct seller *s = ctx;
    struct seller_member *member = lookup_by_field(&s->parties, row, "who");
    const int32_t *due = lookup_by_field(&s->batches, row, "batch");
    if (member != NULL && due != NULL && strcmp(field_text(row, "state"), "open") == 0) {
        member->debit = field_money(row, "amount");
        member->debit_day = *due;
    }
}

static void on_pending_debit(void *ctx, struct table_row *row)
{
    const struct seller *s = ctx;
    struct seller_member *member = lookup_by_field(&s->parties, row, "who");
    if (member != NULL) {
        member->asked = field_money(row, "amount");
    }
}

/* ---- drafts ---- */

json_t *seller_arguments(struct seller_period period, const char *party)
{
    char first[CIVIL_DATE_TEXT_MAX];
    civil_day_print(period.first, first);
    return json_pack("{ss si ss}", "period", first, "months", period.months, "who", party);
}

static err add_draft_row(struct seller *s, const struct rules_program *p,
                         const struct rules_row_change *c, struct arena *a)
{
    const char *table = arena_text(a, rules_program_table(p, c->table)->name);
    const bool is_line = strcmp(table, "line") == 0;
    struct buf json;
    if (c->removed || (!is_line && strcmp(table, "document") != 0)) {
        return err_ok();
    }
    buf_init_in(&json, a, ROW_JSON_MAX);
    buf_put_text(&json, "{\"key\":");
    TRY(rules_key_print(p, c->key, &json));
    buf_put_text(&json, ",\"row\":");
    TRY(rules_row_print(p, c->table, c->row, &json));
    buf_put_u8(&json, '}');
    const struct table_scan rows = {p, table, NULL, ROWS_VISIBLE, is_line ? on_line : on_document,
                                    s};
    return source_take_row(&s->source, &rows, buf_bytes(&json));
}

/* A draft's amounts depend on no balance, and a member may not read the community's. */
static int64_t no_balance(void *ctx, struct bytes account)
{
    return 0;
}

/* Before the floor a legal hold decides, and no client reads the register of holds. So the node is
 * asked, which then shows no effects, and the draft is computed as if there were no floor. */
static err pass_floor(struct seller *s, const struct law_event *typed)
{
    struct session *session = s->source.session;
    struct simulate_reply *r = NULL;
    struct event event = {.contract = bytes_text(s->law->name),
                          .action = typed->action,
                          .args = typed->args,
                          .has_legal_date = true,
                          .legal_date = typed->legal};
    const struct bytes signer =
        typed->facts->signer_count > 0 ? typed->facts->signers[0] : bytes_text(s->organiser);
    const struct body body = submission_body(session, signer, &event, 1);
    TRY(submission_try(session, &body, typed->facts, &r));
    TRY(r->accepted ? err_ok() : seller_check_retained(s));
    mirror_ignore(s->mirror, RULES_FLOOR_TABLE);
    return err_ok();
}

static err evaluate_closing(struct seller *s, struct law_event *typed, struct arena *a)
{
    struct rules_store store = *mirror_store(s->mirror);
    struct rules_out out;
    TRY(law_type_event(s->law, typed, a));
    TRY(s->period.first < s->floors.earliest ? pass_floor(s, typed) : err_ok());
    struct rules_event event = {.name = typed->action,
                                .signers = typed->facts->signers,
                                .signer_count = typed->facts->signer_count,
                                .now = rules_time_of_ns(clock_system().wall_ns(NULL)),
                                .args = typed->args};
    if (s->month.today <= typed->legal) {
        event.now.seconds = (((int64_t)typed->legal + 1) * DAY_S) + (DAY_S / 2);
    }
    store.balance = no_balance;
    rules_apply(typed->program, &event, &store, a, &out);
    TRY(mirror_failure(s->mirror));
    if (out.end != RULES_ACCEPTED) {
        return err_fail(&s->source.session->why, ERR_DENIED, "clause %s: %s%s",
                        arena_text(a, out.clause), arena_text(a, out.why),
                        rules_fault_name(out.fault));
    }
    s->drafting = true;
    for (size_t i = 0; i < out.row_count; i++) {
        TRY(add_draft_row(s, typed->program, &out.rows[i], a));
    }
    return err_ok();
}

err seller_check_retained(const struct seller *s)
{
    char floor[CIVIL_DATE_TEXT_MAX];
    if (s->period.first >= s->floors.earliest) {
        return err_ok();
    }
    civil_day_print(s->floors.earliest, floor);
    return err_fail(&s->law->session->why, ERR_CONFLICT, "%s retains its invoices only from %s",
                    s->law->name, floor);
}

err seller_draft(struct seller *s, struct seller_period period, const struct seller_member *member)
{
    json_t *args = seller_arguments(period, member->party);
    char *json = json_dumps(args, JSON_COMPACT);
    struct law_event typed = {.action = bytes_text(SELLER_EVENT),
                              .json = session_text(json),
                              .has_legal = true,
                              .legal = seller_month(period, period.months) - 1};
    struct arena a;
    arena_init(&a, RULES_APPLY_ARENA_MAX);
    const err e = evaluate_closing(s, &typed, &a);
    arena_done(&a);
    free(json);
    json_decref(args);
    return e;
}

/* Once a draft needs data that is hidden from the reader, no further one is attempted. */
static err draft_members(struct seller *s, struct seller_period period, bool *hidden)
{
    for (size_t i = 0; i < s->member_count; i++) {
        if (!*hidden) {
            const err e = seller_draft(s, period, s->members[i]);
            *hidden = session_is_hidden(s->source.session, e);
            if (failed(e) && !*hidden) {
                return e;
            }
        }
        s->members[i]->uncompared = *hidden;
    }
    return err_ok();
}

/* The period may have been billed in shorter ones; its open months then count singly. */
static err draft_all(struct seller *s)
{
    TRY(seller_check_retained(s));
    const int32_t effective = rules_program_facts(s->source.in_force)->effective;
    bool divided = false;
    bool hidden = false;
    for (int32_t n = 0; n < s->period.months; n++) {
        if (s->closed[n].months > 0) {
            divided = true;
        }
    }
    for (int32_t n = 0; n < s->period.months;) {
        struct seller_period p = {seller_month(s->period, n), divided ? 1 : s->period.months};
        if (s->closed[n].months > 0) {
            p = s->closed[n];
        }
        n += p.months;
        if (seller_month(p, p.months) > effective) {
            TRY(draft_members(s, p, &hidden));
        }
    }
    return err_ok();
}

/* ---- the period ---- */

static err read_balance(struct seller *s, struct seller_member *member)
{
    const struct rules_store *store = mirror_store(s->mirror);
    const char *place = arena_printf(&s->month.arena, "wallet[\"%s\"]", member->party);
    struct buf key;
    size_t family = 0;
    buf_init_in(&key, &s->month.arena, ROW_JSON_MAX);
    TRY(rules_account_key(s->source.newest, bytes_text(place), &key, &family,
                          &s->source.session->why));
    member->balance = store->balance(store->ctx, buf_bytes(&key));
    return mirror_failure(s->mirror);
}

static void find_gaps(const struct seller *s, struct seller_meter *meter)
{
    const int32_t end = seller_month(s->period, s->period.months);
    const int32_t effective = rules_program_facts(s->source.in_force)->effective;
    for (int32_t day = s->period.first; day < end && day < s->month.today; day++) {
        if (day >= effective && day >= s->floors.latest && seller_meter_takes_part(meter, day) &&
            !meter->whole[day - s->period.first]) {
            add_day(&meter->issues[READING_GAPS], day);
        }
    }
}

err seller_read_energy(struct seller *s)
{
    TRY(read_rows(s, "stay", NO_DAY, on_stay));
    for (int32_t n = 0; n < s->period.months; n++) {
        TRY(read_rows(s, "daily", seller_month(s->period, n), on_daily));
    }
    for (size_t i = 0; i < s->member_count; i++) {
        struct seller_member *member = s->members[i];
        for (struct seller_meter *meter = member->meters; meter != NULL; meter = meter->next) {
            find_gaps(s, meter);
            for (size_t issue = 0; issue < READING_ISSUES; issue++) {
                member->issues[issue] |= meter->issues[issue].count > 0;
            }
        }
    }
    return err_ok();
}

err seller_read(struct seller *s)
{
    TRY(read_rows(s, "closed", s->period.first, on_closed));
    for (int32_t n = 0; n < s->period.months; n++) {
        const int32_t month = seller_month(s->period, n);
        TRY(read_rows(s, "closed", month, on_closed));
        TRY(read_rows(s, "document", month, on_document));
        TRY(read_rows(s, "line", month, on_line));
    }
    if (s->reissuing) {
        TRY(read_rows(s, "document", NO_DAY, on_any_document));
    }
    TRY(seller_read_energy(s));
    TRY(read_rows(s, "bank_batch", NO_DAY, on_batch));
    TRY(read_rows(s, "bank_item", NO_DAY, on_bank_item));
    TRY(read_rows(s, "bank_asked", NO_DAY, on_pending_debit));
    for (size_t i = 0; i < s->member_count; i++) {
        TRY(read_balance(s, s->members[i]));
    }
    return s->period.first < s->floors.earliest && s->document_count > 0 ? err_ok() : draft_all(s);
}

bool seller_supports(const struct law *law)
{
    return rules_program_event_find(law->programs[0], bytes_text(SELLER_EVENT)) != NULL &&
           program_has_field(law->programs[0], "holding", "owner");
}

static int by_party(const void *a, const void *b)
{
    return strcmp((*(const struct seller_member *const *)a)->party,
                  (*(const struct seller_member *const *)b)->party);
}

err seller_open(struct law *law, struct seller_period period, const struct bill_options *options,
                struct seller *ret)
{
    const struct civil_time now = {.seconds = (int64_t)(clock_system().wall_ns(NULL) / NS_PER_S)};
    const int32_t year = civil_day_split(period.first).year;
    *ret = (struct seller){.law = law,
                           .period = period,
                           .filter = options->members,
                           .reissuing = options->reissue,
                           .mirror = mirror_new(law->session, law->programs[0]),
                           .source = {.session = law->session,
                                      .month = &ret->month,
                                      .local = options->local,
                                      .newest = law->programs[0],
                                      .zone = contract_zone(law->programs[0])}};
    if (year < YEAR_MIN || year > YEAR_MAX) {
        return err_fail(&law->session->why, ERR_INVALID, "expected a year from %d to %d", YEAR_MIN,
                        YEAR_MAX);
    }
    bill_init(&ret->month, period.first);
    if (civil_time_day(now, ret->source.zone, &ret->month.today) != NUM_OK) {
        ret->month.today = (int32_t)(now.seconds / DAY_S);
    }
    TRY(law_in_force(law, period.first, &ret->source.in_force));
    TRY(retention_read_floors(law, NULL, &ret->floors));
    TRY(read_rows(ret, "point", NO_DAY, on_point));
    const char *organiser = source_party(&ret->source, "organiser");
    const char *supplier = source_party(&ret->source, "supplier");
    ret->organiser = organiser == NULL ? "" : organiser;
    ret->partial = ret->source.sifted;
    if (supplier != NULL && !ret->partial) {
        (void)add_member(ret, supplier);
    }
    require(ret->member_count == ret->parties.count);
    if (ret->member_count > 1) {
        qsort((void *)ret->members, ret->member_count, sizeof(struct seller_member *), by_party);
    }
    return err_ok();
}

void seller_done(struct seller *s)
{
    mirror_free(s->mirror);
    map_done(&s->parties);
    map_done(&s->meters);
    map_done(&s->batches);
    bill_done(&s->month);
    *s = (struct seller){0};
}
