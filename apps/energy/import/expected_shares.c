#include "apps/energy/import/expected_shares.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "clients/core/rows.h"
#include "rules/model/civil.h"

enum { MILLIONTHS = 1000000 }; /* a rate has four decimals of a percent */

struct key_part {
    double share; /* of 1 */
    int64_t rank; /* 0: none */
};

/* ---- reading a key ---- */

struct key_search {
    int32_t day;
    struct expected_key found;
};

/* Rows ascend by their first day. */
static void on_key(void *ctx, struct table_row *row)
{
    struct key_search *search = ctx;
    if (field_day(row, "since") <= search->day) {
        search->found = (struct expected_key){.rounds = field_int(row, "rounds"),
                                              .ranks = field_int(row, "ranks"),
                                              .since = field_day(row, "since")};
    }
}

static void on_part(void *ctx, struct table_row *row)
{
    struct expected_key *key = ctx;
    struct key_part *part = mem_new(1, sizeof *part);
    part->share =
        field_has(row, "share") ? (double)field_rate(row, "share") / (double)MILLIONTHS : 0;
    part->rank = field_count(row, "rank");
    free(map_put(&key->parts, bytes_text(field_text(row, "meter")), part));
}

err expected_key_read(const struct law *law, int32_t day, struct expected_key *key)
{
    const struct rules_program *program = law->programs[0];
    struct key_search search = {.day = day};
    const struct table_scan keys = {program,       "allocation_key", NULL,
                                    ROWS_OPTIONAL, on_key,           &search};
    struct rows rows;
    char since[CIVIL_DATE_TEXT_MAX];
    TRY(rows_for_each(law->session, &keys, false, &rows));
    if (!expected_key_is_default(key) && key->since == search.found.since) {
        return err_ok();
    }
    expected_key_done(key);
    *key = search.found;
    if (expected_key_is_default(key)) {
        return err_ok();
    }
    civil_day_print(key->since, since);
    const struct table_scan parts = {program, "key_part", since, ROWS_OPTIONAL, on_part, key};
    TRY(rows_for_each(law->session, &parts, false, &rows));
    key->is_hidden = rows.partial || key->parts.count == 0;
    return err_ok();
}

bool expected_key_is_default(const struct expected_key *key)
{
    return key->rounds == 0 && key->ranks == 0;
}

void expected_key_done(struct expected_key *key)
{
    struct bytes meter;
    void *part = NULL;
    for (size_t at = 0; map_next(&key->parts, &at, &meter, &part);) {
        free(part);
    }
    map_done(&key->parts);
    *key = (struct expected_key){0};
}

/* ---- sharing ---- */

struct claim {
    struct key_part part;
    double lack;
};

/* A meter without a rank comes last, unless the key has shares: then it gets nothing more. */
static struct claim claim_of(const struct expected_key *key, const struct slot_value *v)
{
    const struct key_part *part = map_get(&key->parts, bytes_text(v->party));
    struct claim claim = {.lack = v->inlet->made ? 0 : (double)v->mwh};
    if (part != NULL) {
        claim.part = *part;
    }
    if (claim.part.rank == 0 && key->rounds == 0) {
        claim.part.rank = key->ranks + 1;
    }
    return claim;
}

/* Both return how much they have given. */
static double offer_shares(double left, struct claim *claims, size_t count)
{
    double given = 0;
    for (struct claim *c = claims; c < claims + count; c++) {
        const double taken = c->part.share * left < c->lack ? c->part.share * left : c->lack;
        c->lack -= taken;
        given += taken;
    }
    return given;
}

static double serve_rank(double left, int64_t rank, struct claim *claims, size_t count)
{
    double lack = 0;
    for (const struct claim *c = claims; c < claims + count; c++) {
        lack += c->part.rank == rank ? c->lack : 0;
    }
    const double given = lack < left ? lack : left;
    for (struct claim *c = claims; given > 0 && c < claims + count; c++) {
        c->lack -= c->part.rank == rank ? c->lack * given / lack : 0;
    }
    return given;
}

void expected_shares(const struct expected_key *key, const struct slot_value *values, size_t count,
                     double *ret)
{
    require(!key->is_hidden);
    SCOPED_FREE struct claim *claims = mem_new(count + 1, sizeof *claims);
    double produced = 0;
    for (size_t i = 0; i < count; i++) {
        claims[i] = claim_of(key, &values[i]);
        produced += values[i].inlet->made ? (double)values[i].mwh : 0;
    }
    double left = produced;
    for (int64_t round = 0; round < key->rounds; round++) {
        left -= offer_shares(left, claims, count);
    }
    for (int64_t rank = 1; rank <= key->ranks + 1 && left > 0; rank++) {
        left -= serve_rank(left, rank, claims, count);
    }
    const double supplied = produced > 0 ? (produced - left) / produced : 0;
    for (size_t i = 0; i < count; i++) {
        const double mwh = (double)values[i].mwh;
        ret[i] = values[i].inlet->made ? mwh * supplied : mwh - claims[i].lack;
    }
}
