#include "apps/energy/billing/line_details.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/energy/invoice/exemption.h"
#include "base/limits.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"
#include "rules/model/program.h"

struct seller_reason {
    int32_t since;
    const char *text;
    const struct seller_reason *earlier;
};

/* A band of a month's supply, as it stands today. */
struct band {
    int64_t energy;
    int128 cost; /* energy times price, exactly */
    const struct band *next;
};

struct band_key {
    char text[(2 * NAME_BYTES_MAX) + 32];
};

/* ---- exemptions ---- */

/* Rows come in order of their day. */
static void add_reason(struct seller *s, const struct seller_reason **latest, struct table_row *row,
                       const char *field)
{
    struct seller_reason *r = arena_new(&s->arena, 1, sizeof *r);
    const char *text = field_has(row, field) ? field_text(row, field) : "";
    *r = (struct seller_reason){field_day(row, "since"), arena_text(&s->arena, bytes_text(text)),
                                *latest};
    *latest = r;
}

static void on_meter_tax(void *ctx, struct table_row *row)
{
    struct seller *s = ctx;
    const struct bytes meter = bytes_text(field_text(row, "meter"));
    const struct seller_reason *latest = map_get(&s->meter_reasons, meter);
    add_reason(s, &latest, row, "exemption");
    (void)map_put(&s->meter_reasons, meter, (void *)latest);
}

static void on_exemption(void *ctx, struct table_row *row)
{
    struct seller *s = ctx;
    add_reason(s, &s->reasons, row, "value");
}

static void on_seller(void *ctx, struct table_row *row)
{
    struct seller *s = ctx;
    add_reason(s, &s->sellers, row, "value");
}

err line_details_read(struct seller *s)
{
    TRY(seller_read_rows(s, "seller", NO_DAY, on_seller));
    TRY(seller_read_rows(s, "meter_tax", NO_DAY, on_meter_tax));
    return seller_read_rows(s, "exemption", NO_DAY, on_exemption);
}

static const struct seller_reason *reason_on(const struct seller_reason *latest, int32_t day)
{
    while (latest != NULL && latest->since > day) {
        latest = latest->earlier;
    }
    return latest;
}

static const char *meter_reason(const struct seller *s, const char *meter, int32_t day)
{
    const struct seller_reason *r = reason_on(map_get(&s->meter_reasons, bytes_text(meter)), day);
    return r == NULL ? "" : r->text;
}

/* The latest of the parameter's rows and of its values in the text applies; a row wins a tie. */
static struct bytes parameter_on(const struct seller *s, const char *name,
                                 const struct seller_reason *rows, int32_t day)
{
    const struct term *term = program_term(s->source.newest, bytes_text(name));
    const struct seller_reason *r = reason_on(rows, day);
    for (size_t i = 0; term != NULL && r != NULL && i < term->count; i++) {
        if (term->values[i].from > r->since && term->values[i].from <= day) {
            r = NULL;
        }
    }
    return r == NULL ? rules_term_text(s->source.newest, bytes_text(name), day)
                     : bytes_text(r->text);
}

bool line_details_producers_sell(const struct seller *s, int32_t month)
{
    return bytes_equal(parameter_on(s, "seller", s->sellers, month), bytes_text("producers"));
}

static const char *reason_of(const struct seller *s, const struct seller_document *d,
                             const struct invoice_line *l, struct arena *a)
{
    if (d->producer == NULL && !d->invoice.self_billed) {
        return arena_text(a, parameter_on(s, "exemption", s->reasons, l->first));
    }
    if (l->meter != NULL) {
        return meter_reason(s, l->meter, l->first);
    }
    /* One line has the surplus of all her meters. */
    const char *reason = "";
    const struct seller_meter *meter = seller_party(s, d->who)->meters;
    for (; meter != NULL && reason[0] == '\0'; meter = meter->next) {
        reason = meter_reason(s, meter->name, l->first);
    }
    return reason;
}

/* ---- averages ---- */

static struct bytes band_key(struct band_key *key, int32_t month, const char *who,
                             const char *meter)
{
    (void)snprintf(key->text, sizeof key->text, "%d %s %s", month, who, meter);
    return bytes_text(key->text);
}

/* It can exceed what field_price accepts. */
static int128 cost_of(struct table_row *row, const json_t *band)
{
    const char *text = json_get_text_or_null(band, "weighted");
    int128 count = 0;
    unsigned decimals = 0;
    if (text == NULL ||
        num_decimal_parse(bytes_of(text, strcspn(text, " ")), &count, &decimals) != NUM_OK ||
        decimals > PRICE_DECIMALS) {
        field_reject(row, "bands");
        return 0;
    }
    return count * num_power10(PRICE_DECIMALS - decimals);
}

void line_details_add_bands(struct seller *s, struct table_row *row)
{
    const json_t *bands = json_object_get(row->fields, "bands");
    struct band *first = NULL;
    struct band_key key;
    JSON_EACH (one, bands) {
        struct band *band = arena_new(&s->arena, 1, sizeof *band);
        *band = (struct band){json_get_int(one, "energy"), cost_of(row, one), first};
        first = band;
    }
    if (first != NULL) {
        (void)map_put(&s->bands,
                      band_key(&key, field_day(row, "period"), field_text(row, "who"),
                               field_text(row, "meter")),
                      first);
    }
}

/* Whichever way the contract rounds. An average is off by up to half its last digit. */
static bool matches_price(const struct invoice_line *l, bool average)
{
    const int128 cent = num_power10(KWH_DECIMALS + PRICE_DECIMALS - EUR_DECIMALS);
    const uint128 error = num_abs(((int128)l->quantity * l->price) - (l->net * cent));
    return l->quantity == 0 || error < (uint128)cent + (average ? num_abs(l->quantity) / 2 : 0);
}

/* After a correction the ledger may no longer have the line's sums. Then only its own figures can
 * show that the price varied. */
static bool is_average(const struct seller *s, const struct seller_document *d,
                       const struct invoice_line *l)
{
    struct band_key key;
    const struct band *band = map_get(&s->bands, band_key(&key, l->first, d->who, l->meter));
    for (; band != NULL; band = band->next) {
        const uint128 error = num_abs(band->cost - ((int128)band->energy * l->price));
        if (band->energy == llabs(l->quantity) && 2 * error <= (uint128)band->energy) {
            return error > 0 || !matches_price(l, false);
        }
    }
    return !matches_price(l, false);
}

void line_details_set(struct seller *s, const struct seller_document *d, struct invoice *in,
                      struct invoice_line *lines)
{
    for (struct invoice_line *l = lines; l < lines + in->line_count; l++) {
        const char *reason = exemption_applies(l) ? reason_of(s, d, l, &s->arena) : "";
        l->exemption = reason[0] == '\0' ? NULL : reason;
        l->average = l->band != NULL && l->meter != NULL && is_average(s, d, l);
        in->miscalculated = in->miscalculated || !matches_price(l, l->average);
    }
}
