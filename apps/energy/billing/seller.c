#include "apps/energy/billing/seller.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/energy/billing/line_details.h"
#include "apps/energy/billing/seller_drafts.h"
#include "base/limits.h"
#include "base/require.h"
#include "clients/core/state_cache.h"
#include "rules/host/lookup.h"
#include "rules/tools/contract_zone.h"

enum { KEY_BYTES_MAX = 1 << 16, DAY_S = 86400, YEAR_MIN = 2000, YEAR_MAX = 2200 };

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

err seller_read_rows(struct seller *s, const char *table, int32_t month,
                     void (*on_row)(void *seller, struct table_row *row))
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

static bool is_production(struct table_row *row)
{
    return field_has(row, "side") && strcmp(field_text(row, "side"), "made") == 0;
}

static void *lookup_by_field(const struct map *map, struct table_row *row, const char *field)
{
    return map_get(map, bytes_text(field_text(row, field)));
}

struct seller_member *seller_party(const struct seller *s, const char *party)
{
    return map_get(&s->everybody, bytes_text(party));
}

static struct seller_member *add_party(struct seller *s, const char *party)
{
    struct seller_member *member = seller_party(s, party);
    if (member == NULL) {
        member = arena_new(&s->arena, 1, sizeof *member);
        member->party = arena_text(&s->arena, bytes_text(party));
        (void)map_put(&s->everybody, bytes_text(party), member);
    }
    return member;
}

/* A party whose own rows the reader sees, unlike those who only trade with her. */
static struct seller_member *add_member(struct seller *s, const char *party)
{
    struct seller_member *member = add_party(s, party);
    if (member->is_member) {
        return member;
    }
    member->is_member = true;
    member->selected = option_selects(&s->filter, party);
    if (member->selected) {
        (void)map_put(&s->parties, bytes_text(party), member);
        s->members = (struct seller_member **)source_grow(
            &s->arena, (void *)s->members, s->member_count, sizeof(struct seller_member *));
        s->members[s->member_count++] = member;
    } else {
        member->next_other = s->others;
        s->others = member;
    }
    return member;
}

static void on_point(void *ctx, struct table_row *row)
{
    struct seller *s = ctx;
    struct seller_member *owner = add_member(s, field_text(row, "owner"));
    const char *name = arena_text(&s->arena, bytes_text(field_text(row, "meter")));
    struct seller_meter **end = &owner->meters;
    while (*end != NULL) {
        end = &(*end)->next;
    }
    *end = arena_new(&s->arena, 1, sizeof **end);
    **end = (struct seller_meter){.name = name,
                                  .owner = owner,
                                  .made = is_production(row),
                                  .since = field_day(row, "since"),
                                  .until = field_day(row, "until")};
    (void)map_put(&s->meters, bytes_text(field_text(row, "meter")), *end);
}

struct seller_period seller_period_of(struct table_row *row, const char *start)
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
    const struct seller_period p = seller_period_of(row, "start");
    if (p.months > s->period.months) {
        s->period = p;
    }
    const int32_t index = month_index(s, p.first);
    if (index >= 0) {
        s->closed[index] = p;
    }
}

static void append_document(struct seller_member *member, struct seller_document *d)
{
    struct seller_document **end = &member->documents;
    while (*end != NULL) {
        end = &(*end)->next;
    }
    *end = d;
}

struct seller_document *seller_add_document(struct seller *s, struct table_row *row)
{
    const bool is_sale = field_has(row, "producer");
    const char *who = field_text(row, "who");
    struct seller_member *member = is_sale ? add_party(s, who) : add_member(s, who);
    struct seller_member *producer = is_sale ? add_party(s, field_text(row, "producer")) : NULL;
    if (!member->selected && (producer == NULL || !producer->selected)) {
        return NULL;
    }
    struct seller_document *d = document_rows_add(&s->index, row);
    d->invoice.contract = s->law->name;
    if (!is_sale) {
        d->standing = field_money(row, "standing");
        d->payout = field_money(row, "payout");
        d->ends_closing = true;
    }
    if (member->selected) {
        append_document(member, d);
        s->document_count++;
    }
    if (producer != NULL && producer->selected) {
        *(producer->sales == NULL ? &producer->sales : &producer->last_sale->next_sale) = d;
        producer->last_sale = d;
        producer->sale_count++;
    }
    s->has_documents = true;
    return d;
}

static void on_document(void *ctx, struct table_row *row)
{
    (void)seller_add_document(ctx, row);
}

static void on_sale_standing(void *ctx, struct table_row *row)
{
    const struct seller *s = ctx;
    const struct seller_member *member = lookup_by_field(&s->parties, row, "who");
    const int32_t period = field_day(row, "period");
    const int64_t revision = field_int(row, "revision");
    for (struct seller_document *d = member == NULL ? NULL : member->documents; d != NULL;
         d = d->next) {
        if (d->invoice.first == period && d->revision == revision) {
            d->standing = field_money(row, "standing");
            d->payout = field_money(row, "payout");
            d->ends_closing = field_true(row, "last");
        }
    }
}

/* By revision, so that those of one closing follow each other. Periods are in order already. */
static void order_documents(struct seller_member *member)
{
    struct seller_document *rest = member->documents;
    member->documents = NULL;
    while (rest != NULL) {
        struct seller_document *d = rest;
        struct seller_document **place = &member->documents;
        rest = d->next;
        while (*place != NULL &&
               ((*place)->invoice.first < d->invoice.first || (*place)->revision <= d->revision)) {
            place = &(*place)->next;
        }
        d->next = *place;
        *place = d;
    }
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

void seller_on_line(void *seller, struct table_row *row)
{
    struct seller *s = seller;
    document_rows_add_line(&s->index, row);
}

static void on_stay(void *ctx, struct table_row *row)
{
    struct seller *s = ctx;
    struct seller_meter *meter = lookup_by_field(&s->meters, row, "meter");
    if (meter != NULL) {
        struct seller_stay *stay = arena_new(&s->arena, 1, sizeof *stay);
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
    const bool continues = days->count > 0 && day == days->last + 1;
    days->range_count += !continues;
    if (days->range_count <= SELLER_RANGES_MAX) {
        if (!continues) {
            days->ranges[days->range_count - 1].first = day;
        }
        days->ranges[days->range_count - 1].last = day;
    }
    if (days->count++ == 0) {
        days->first = day;
    }
    days->last = day;
}

static void add_issue(const struct seller *s, struct seller_meter *meter, enum reading_issue issue,
                      int32_t day)
{
    add_day(&meter->issues[issue], day);
    meter->doubted[day - s->period.first] = true;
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
    meter->is_zero[offset] = takes_part && field_quantity(row, "energy") == 0;
    if (!takes_part && field_quantity(row, "energy") > 0) {
        add_issue(s, meter, READING_OUTSIDE, day);
    } else if (takes_part && field_count(row, "substitutes") > 0) {
        add_issue(s, meter, READING_SUBSTITUTES, day);
    }
}

static void on_batch(void *ctx, struct table_row *row)
{
    struct seller *s = ctx;
    if (strcmp(field_text(row, "way"), "collect") == 0) {
        int32_t *due = arena_new(&s->arena, 1, sizeof *due);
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

/* ---- sales ---- */

/* The producer is NULL if the reader does not see whose meter it is. */
static void add_supplier(struct seller *s, struct table_row *row, const char *producer)
{
    struct seller_member *buyer = add_party(s, field_text(row, "who"));
    const int32_t month = field_day(row, "period");
    if (producer == NULL) {
        buyer->has_hidden_supplier = true;
        return;
    }
    struct seller_member *seller = add_party(s, producer);
    if (seller == buyer) {
        return;
    }
    struct seller_supplier **end = &buyer->suppliers;
    while (*end != NULL && strcmp((*end)->producer->party, producer) < 0) {
        end = &(*end)->next;
    }
    if (*end == NULL || (*end)->producer != seller) {
        struct seller_supplier *one = arena_new(&s->arena, 1, sizeof *one);
        *one = (struct seller_supplier){.producer = seller, .next = *end};
        *end = one;
    }
    (*end)->months |= 1U << civil_day_split(month).month;
    seller->sells = s->has_sales = true;
}

static void on_supply(void *ctx, struct table_row *row)
{
    struct seller *s = ctx;
    const struct seller_meter *meter = lookup_by_field(&s->meters, row, "meter");
    line_details_add_bands(s, row);
    if (field_quantity(row, "energy") > 0) {
        add_supplier(s, row, meter == NULL ? NULL : meter->owner->party);
    }
}

/* Her invoice is taken back if she has no energy any more, or is no longer the seller. */
static void on_sale_invoiced(void *ctx, struct table_row *row)
{
    add_supplier(ctx, row, field_text(row, "producer"));
}

err seller_read_suppliers(struct seller *s)
{
    for (int32_t n = 0; n < s->period.months; n++) {
        TRY(seller_read_rows(s, "supply", seller_month(s->period, n), on_supply));
        TRY(seller_read_rows(s, "sale_invoiced", seller_month(s->period, n), on_sale_invoiced));
    }
    return err_ok();
}

static void on_closed_month(void *ret, struct table_row *row)
{
    *(bool *)ret = true;
}

err seller_read_closed(struct seller *s, bool *ret)
{
    char first[CIVIL_DATE_TEXT_MAX];
    civil_day_print(s->period.first, first);
    *ret = false;
    return source_read(&s->source, &(struct table_scan){s->source.newest, "closed", first,
                                                        ROWS_OPTIONAL, on_closed_month, ret});
}

static void on_unsettled(void *ctx, struct table_row *row)
{
    struct seller *s = ctx;
    const int32_t day = field_day(row, "day");
    if (day >= s->period.first && day < seller_month(s->period, s->period.months)) {
        s->unsettled_days++;
    }
}

err seller_read_unsettled(struct seller *s)
{
    s->unsettled_days = 0;
    return seller_read_rows(s, "unsettled", NO_DAY, on_unsettled);
}

err seller_check_settled(struct seller *s)
{
    if (s->unsettled_days == 0) {
        return err_ok();
    }
    return err_fail(&s->law->session->why, ERR_CONFLICT,
                    "%s has %zu day%s not settled yet; run `concordat community settle %s`",
                    seller_period_text(&s->arena, s->period), s->unsettled_days,
                    s->unsettled_days == 1 ? " that is" : "s that are", s->law->name);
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

/* ---- the period ---- */

static err read_balance(struct seller *s, struct seller_member *member)
{
    const struct rules_store *store = state_cache_store(s->mirror);
    const char *place = arena_printf(&s->arena, "wallet[\"%s\"]", member->party);
    struct buf key;
    size_t family = 0;
    buf_init_in(&key, &s->arena, KEY_BYTES_MAX);
    TRY(rules_account_key(s->source.newest, bytes_text(place), &key, &family,
                          &s->source.session->why));
    member->balance = store->balance(store->ctx, buf_bytes(&key));
    return state_cache_failure(s->mirror);
}

static void find_gaps(const struct seller *s, struct seller_meter *meter)
{
    const int32_t end = seller_month(s->period, s->period.months);
    const int32_t effective = rules_program_facts(s->source.in_force)->effective;
    for (int32_t day = s->period.first; day < end && day < s->today; day++) {
        if (day >= effective && day >= s->floors.latest && seller_meter_takes_part(meter, day) &&
            !meter->whole[day - s->period.first]) {
            add_issue(s, meter, READING_GAPS, day);
        }
    }
}

static void find_idle_days(const struct seller *s, struct seller_meter *plant)
{
    int32_t start = 0;
    for (int32_t n = 0; n <= SELLER_DAYS_MAX; n++) {
        if (n < SELLER_DAYS_MAX && plant->is_zero[n]) {
            continue;
        }
        const bool is_long = n - start >= SELLER_IDLE_DAYS_MIN;
        for (int32_t idle = start; is_long && idle < n; idle++) {
            add_issue(s, plant, READING_IDLE, s->period.first + idle);
        }
        start = n + 1;
    }
}

static void find_issues(const struct seller *s, struct seller_member *member)
{
    for (struct seller_meter *meter = member->meters; meter != NULL; meter = meter->next) {
        find_gaps(s, meter);
        if (meter->made) {
            find_idle_days(s, meter);
        }
        for (size_t issue = 0; issue < READING_ISSUES; issue++) {
            member->issues[issue] |= meter->issues[issue].count > 0;
        }
    }
}

err seller_read_energy(struct seller *s)
{
    TRY(seller_read_rows(s, "stay", NO_DAY, on_stay));
    for (int32_t n = 0; n < s->period.months; n++) {
        TRY(seller_read_rows(s, "daily", seller_month(s->period, n), on_daily));
    }
    for (size_t i = 0; i < s->member_count; i++) {
        find_issues(s, s->members[i]);
    }
    for (struct seller_member *other = s->others; other != NULL; other = other->next_other) {
        find_issues(s, other);
    }
    return err_ok();
}

static err read_documents(struct seller *s)
{
    TRY(seller_read_rows(s, "closed", s->period.first, on_closed));
    for (int32_t n = 0; n < s->period.months; n++) {
        const int32_t month = seller_month(s->period, n);
        TRY(seller_read_rows(s, "closed", month, on_closed));
        TRY(seller_read_rows(s, "document", month, on_document));
        TRY(seller_read_rows(s, "line", month, seller_on_line));
        TRY(seller_read_rows(s, "sale_document", month, on_document));
        TRY(seller_read_rows(s, "sale_line", month, seller_on_line));
        TRY(seller_read_rows(s, "sale_standing", month, on_sale_standing));
    }
    if (s->reissuing) {
        TRY(seller_read_rows(s, "document", NO_DAY, on_any_document));
        TRY(seller_read_rows(s, "sale_document", NO_DAY, on_any_document));
    }
    return err_ok();
}

/* A producer reads no buyer's row of `supply`, so only her own meters show that she has sold. */
static bool has_sold_energy(const struct seller *s, const struct seller_member *member)
{
    for (const struct seller_meter *m = member->meters; m != NULL; m = m->next) {
        for (int32_t n = 0; m->made && n < s->period.months; n++) {
            if (m->months[n].local > 0 &&
                line_details_producers_sell(s, seller_month(s->period, n))) {
                return true;
            }
        }
    }
    return false;
}

err seller_read(struct seller *s)
{
    TRY(read_documents(s));
    TRY(seller_read_suppliers(s));
    TRY(seller_read_unsettled(s));
    TRY(line_details_read(s));
    TRY(seller_read_energy(s));
    TRY(seller_read_rows(s, "bank_batch", NO_DAY, on_batch));
    TRY(seller_read_rows(s, "bank_item", NO_DAY, on_bank_item));
    TRY(seller_read_rows(s, "bank_asked", NO_DAY, on_pending_debit));
    for (size_t i = 0; i < s->member_count; i++) {
        TRY(read_balance(s, s->members[i]));
        s->members[i]->sells |= s->partial && has_sold_energy(s, s->members[i]);
        if (s->members[i]->suppliers != NULL || s->members[i]->sells) {
            order_documents(s->members[i]);
        }
    }
    const bool is_remainder = s->period.first < s->floors.earliest && s->has_documents;
    return is_remainder || s->unsettled_days > 0 ? err_ok() : seller_draft_all(s);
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
                           .index = {.arena = &ret->arena},
                           .mirror = state_cache_new(law->session, law->programs[0]),
                           .source = {.session = law->session,
                                      .local = options->local,
                                      .newest = law->programs[0],
                                      .zone = contract_zone(law->programs[0])}};
    if (year < YEAR_MIN || year > YEAR_MAX) {
        return err_fail(&law->session->why, ERR_INVALID, "expected a year from %d to %d", YEAR_MIN,
                        YEAR_MAX);
    }
    arena_init(&ret->arena, BILL_ARENA_MAX);
    if (civil_time_day(now, ret->source.zone, &ret->today) != NUM_OK) {
        ret->today = (int32_t)(now.seconds / DAY_S);
    }
    TRY(law_in_force(law, period.first, &ret->source.in_force));
    TRY(retention_read_floors(law, NULL, &ret->floors));
    TRY(seller_read_rows(ret, "point", NO_DAY, on_point));
    const struct bytes supplier = rules_party_in_role(ret->source.in_force, bytes_text("supplier"));
    ret->organiser =
        arena_text(&ret->arena, rules_party_in_role(ret->source.in_force, bytes_text("organiser")));
    ret->partial = ret->source.filtered;
    if (supplier.size > 0 && !ret->partial) {
        (void)add_member(ret, arena_text(&ret->arena, supplier));
    }
    require(ret->member_count == ret->parties.count);
    if (ret->member_count > 1) {
        qsort((void *)ret->members, ret->member_count, sizeof(struct seller_member *), by_party);
    }
    return err_ok();
}

void seller_done(struct seller *s)
{
    state_cache_free(s->mirror);
    map_done(&s->parties);
    map_done(&s->everybody);
    map_done(&s->meters);
    map_done(&s->meter_reasons);
    map_done(&s->bands);
    document_rows_done(&s->index);
    map_done(&s->batches);
    arena_done(&s->arena);
    *s = (struct seller){0};
}
