#include "apps/energy/import/member_keys.h"

#include "apps/common/retention/retention.h"
#include "apps/energy/import/member_list.h"
#include "apps/energy/import/membership.h"
#include "apps/formats/text/day_text.h"
#include "base/map.h"
#include "input/json_access.h"

enum { WHOLE_MILLIONTHS = 1000000, KEY_PARTS_MAX = 300 }; /* the limits of `set_key` */

/* What a consuming meter's row says. A cell is null if blank, and NULL without its column. */
struct listed_part {
    struct place at;
    const char *meter;
    int32_t since;
    json_t *share, *rank;
    int64_t rounds; /* 0: blank */
};

struct key {
    int32_t since;  /* NO_DAY: the default key */
    json_t *parts;  /* owned: {share, rank} by meter, without empty ones */
    int64_t rounds; /* 0 without shares */
};

struct keying {
    struct member_trial *trial;
    struct list_import *import;
    json_t *changes;
    json_t *points;         /* the consuming meters after the import, in the order of their names */
    struct map memberships; /* of those, by meter */
    json_t *numbers;        /* by meter */
    json_t *shares;         /* holds those of `listed` */
    struct listed_part *listed; /* ascending by day */
    size_t listed_count;
    struct key intended;   /* on the last planned day, with the parts that wait for their meters */
    int32_t earliest;      /* for which keys are recorded and retained */
    int32_t first_changed; /* or today */
};

static int32_t day_of(const json_t *row, const char *field)
{
    int32_t day = CIVIL_DAY_MAX;
    return rules_day_parse(session_text(json_get_text_or_null(row, field)), &day) ? day
                                                                                  : CIVIL_DAY_MAX;
}

static int64_t millionths_of(const json_t *part)
{
    const char *share = json_get_text_or_null(part, "share");
    int64_t millionths = 0;
    return share != NULL && member_list_millionths(share, &millionths) ? millionths : 0;
}

/* ---- meters ---- */

static struct span span_of(const json_t *point)
{
    return (struct span){day_of(point, "since"), day_of(point, "until")};
}

static err read_meters(struct keying *k)
{
    struct arena *arena = &k->import->arena;
    json_t *stays = NULL;
    TRY(member_trial_rows(k->trial, MEMBER_PLANNED, &k->points, "point[\"used\"]"));
    JSON_EACH (point, k->points) {
        struct membership *membership = arena_new(arena, 1, sizeof *membership);
        *membership =
            (struct membership){.arena = arena, .admitted = true, .current = span_of(point)};
        (void)map_put(&k->memberships, bytes_text(member_row_key(point)), membership);
    }
    TRY(member_trial_rows(k->trial, MEMBER_PLANNED, &stays, "stay"));
    JSON_EACH (stay, stays) {
        const char *meter = json_string_value(json_array_get(json_object_get(stay, "keys"), 0));
        struct membership *membership = map_get(&k->memberships, bytes_text(meter));
        if (membership != NULL) {
            membership_set_row(membership,
                               (struct span){member_row_day(stay), day_of(stay, "until")});
        }
    }
    json_decref(stays);
    return err_ok();
}

/* The first day from `day` on when a consuming meter takes part, or CIVIL_DAY_MAX. */
static int32_t takes_part_from(const struct keying *k, const char *meter, int32_t day)
{
    const struct spans days = membership_days(map_get(&k->memberships, bytes_text(meter)));
    for (size_t i = 0; i < days.count; i++) {
        if (days.items[i].until > day) {
            return days.items[i].since > day ? days.items[i].since : day;
        }
    }
    return CIVIL_DAY_MAX;
}

/* ---- the list ---- */

static void add_part(struct keying *k, struct listed_part part)
{
    size_t at = k->listed_count++;
    for (; at > 0 && k->listed[at - 1].since > part.since; at--) {
        k->listed[at] = k->listed[at - 1];
    }
    k->listed[at] = part;
    for (; at > 0 && k->listed[at - 1].since == part.since; at--) {
        const struct listed_part *other = &k->listed[at - 1];
        if (part.rounds > 0 && other->rounds > 0 && part.rounds != other->rounds) {
            find_fault(
                &k->import->findings, &part.at, bytes_of(NULL, 0),
                "an earlier row has other rounds for this day; a key has one number of them");
            return;
        }
        if (strcmp(part.meter, other->meter) == 0 &&
            ((part.share != NULL && !json_equal(part.share, other->share)) ||
             (part.rank != NULL && !json_equal(part.rank, other->rank)))) {
            find_fault(&k->import->findings, &part.at, bytes_text(part.meter),
                       "an earlier row of this meter has another share or rank for this day");
        }
    }
}

/* Whether the row states a part without a day. */
static bool read_row(struct keying *k, const struct import_row *row)
{
    struct list_import *m = k->import;
    const struct listed_part part = {
        .at = row->at,
        .meter = member_list_party(m, row, "meter"),
        .since = member_list_day(m, row, json_object_get(row->extra, "key_since"), NO_DAY),
        .share = member_list_percentage(m, row, json_object_get(row->extra, "share")),
        .rank = json_object_get(row->extra, "rank"),
        .rounds = member_list_count(m, row, "rounds")};
    const bool has_part = member_list_count(m, row, "rank") > 0 || json_is_string(part.share);
    json_array_append_new(k->shares, part.share);
    json_object_set(k->numbers, part.meter, json_object_get(row->extra, "number"));
    if (json_object_get(row->args, "price") != NULL) {
        if (has_part) {
            find_warning(&m->findings, &row->at, bytes_of(NULL, 0),
                         "a key divides among consuming meters, so a producer's share or rank is "
                         "not used");
        }
        return false;
    }
    if (part.since != NO_DAY) {
        add_part(k, part);
    }
    const bool has_days = json_object_get(row->extra, "key_since") != NULL;
    return part.since == NO_DAY && (has_part || (part.rounds > 0 && !has_days));
}

static void read_rows(struct keying *k)
{
    struct list_import *m = k->import;
    const struct import_row *undated = NULL;
    k->listed = arena_new(&m->arena, m->row_count, sizeof *k->listed);
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count - m->derived; row++) {
        if (read_row(k, row) && undated == NULL) {
            undated = row;
        }
    }
    if (undated != NULL && k->listed_count > 0) {
        find_fault(&m->findings, &undated->at, bytes_of(NULL, 0),
                   "this share or rank has no day, unlike others; fill in 'Key since' in every row "
                   "that has one, or give --arg key_since=YYYY-MM-DD");
    } else if (undated != NULL) {
        find_fault(&m->findings, &undated->at, bytes_of(NULL, 0),
                   "a key needs its first day; fill in 'Key "
                   "since', or give --arg key_since=YYYY-MM-DD");
    }
}

/* ---- keys ---- */

static void put_cell(json_t *parts, const char *meter, const char *column, json_t *cell)
{
    if (cell == NULL) {
        return;
    }
    if (json_object_get(parts, meter) == NULL) {
        json_object_set_new(parts, meter, json_object());
    }
    json_t *part = json_object_get(parts, meter);
    if (json_is_null(cell)) {
        json_object_del(part, column);
    } else {
        json_object_set(part, column, cell);
    }
}

/* Drops empty parts and those of meters that have left, and orders the others as an event must. */
static void normalize(const struct keying *k, int32_t day, struct key *key)
{
    json_t *parts = json_object();
    bool has_shares = false;
    JSON_EACH (point, k->points) {
        json_t *part = json_object_get(key->parts, member_row_key(point));
        if (json_object_size(part) > 0 && day_of(point, "until") > day) {
            json_object_set(parts, member_row_key(point), part);
            has_shares |= json_object_get(part, "share") != NULL;
        }
    }
    json_decref(key->parts);
    key->parts = parts;
    key->rounds = has_shares && key->rounds == 0 ? 1 : key->rounds * has_shares;
}

/* Also finds the first day of the next key, or CIVIL_DAY_MAX. The caller frees the parts. */
static err read_key(struct keying *k, int32_t day, struct key *ret, int32_t *ret_next)
{
    json_t *rows = NULL;
    TRY(member_trial_rows(k->trial, MEMBER_PLANNED, &rows, "allocation_key"));
    const json_t *head = member_rows_on(rows, day);
    struct key key = {.since = head == NULL ? NO_DAY : member_row_day(head),
                      .rounds = json_get_int(head, "rounds")};
    *ret_next = CIVIL_DAY_MAX;
    for (size_t i = json_array_size(rows); i > 0 && json_array_get(rows, i - 1) != head; i--) {
        *ret_next = member_row_day(json_array_get(rows, i - 1));
    }
    json_decref(rows);
    rows = NULL;
    if (key.since != NO_DAY) {
        TRY(member_trial_rows(k->trial, MEMBER_PLANNED, &rows, "key_part[%s]",
                              day_to_text(&k->import->arena, key.since)));
    }
    key.parts = json_object();
    JSON_EACH (row, rows) {
        put_cell(key.parts, member_row_key(row), "share", json_object_get(row, "share"));
        put_cell(key.parts, member_row_key(row), "rank", json_object_get(row, "rank"));
    }
    json_decref(rows);
    normalize(k, day, &key);
    *ret = key;
    return err_ok();
}

static int64_t total_of(const struct key *key)
{
    const char *meter = NULL;
    json_t *part = NULL;
    int64_t total = 0;
    json_object_foreach(key->parts, meter, part)
    {
        total += millionths_of(part);
    }
    return total;
}

static bool fits_contract(const struct key *key)
{
    return total_of(key) <= WHOLE_MILLIONTHS && json_object_size(key->parts) <= KEY_PARTS_MAX;
}

/* The contract counts every part of a key, also those of two tenants of one meter. This leaves the
 * parts of the meters that take part on that day, and returns the first day of any other. */
static int32_t drop_absent(const struct keying *k, int32_t day, struct key *key)
{
    int32_t arrival = CIVIL_DAY_MAX;
    const char *meter = NULL;
    json_t *part = NULL;
    void *next = NULL;
    json_object_foreach_safe(key->parts, next, meter, part)
    {
        const int32_t first = takes_part_from(k, meter, day);
        if (first > day) {
            if (first < arrival) {
                arrival = first;
            }
            json_object_del(key->parts, meter);
        }
    }
    normalize(k, day, key);
    return arrival;
}

/* ---- changes ---- */

static json_t *count_text(int64_t count)
{
    return count == 0 ? NULL : json_sprintf("%lld", (long long)count);
}

/* Takes the references to the old and the new value, which may be NULL. */
static void describe_field(struct keying *k, const char *meter, const char *field, int32_t day,
                           json_t *const values[2])
{
    if (values[0] != values[1] && !json_equal(values[0], values[1])) {
        json_array_append_new(k->changes,
                              json_pack("{ss sO* ss sO? sO? so}", "meter", meter, "number",
                                        json_object_get(k->numbers, meter), "field", field, "old",
                                        values[0], "new", values[1], "since", day_to_json(day)));
    }
    json_decref(values[0]);
    json_decref(values[1]);
}

static void describe(struct keying *k, int32_t day, const struct key *old, const struct key *new)
{
    for (size_t i = 0; i < json_array_size(k->points); i++) {
        const char *meter = member_row_key(json_array_get(k->points, i));
        const json_t *before = json_object_get(old->parts, meter);
        const json_t *after = json_object_get(new->parts, meter);
        describe_field(k, meter, "share", day,
                       (json_t *[]){json_incref(json_object_get(before, "share")),
                                    json_incref(json_object_get(after, "share"))});
        describe_field(k, meter, "rank", day,
                       (json_t *[]){count_text(json_get_int(before, "rank")),
                                    count_text(json_get_int(after, "rank"))});
    }
    describe_field(k, k->import->law->name, "rounds", day,
                   (json_t *[]){count_text(old->rounds), count_text(new->rounds)});
}

/* Takes the reference to the arguments. */
static err send_event(struct keying *k, struct member_event event, int32_t day)
{
    bool accepted = false;
    json_object_set_new(event.args, "since", day_to_json(day));
    json_set_text(event.args, "reason", MEMBER_LIST_REASON);
    if (day < k->first_changed) {
        k->first_changed = day;
    }
    return member_trial_send(k->trial, event, &accepted);
}

static err send_key(struct keying *k, struct place at, int32_t day, const struct key *key)
{
    struct list_import *m = k->import;
    if (total_of(key) > WHOLE_MILLIONTHS) {
        find_fault(&m->findings, &at, bytes_of(NULL, 0),
                   "the shares from %s add up to %s, with those that other meters keep; lower some "
                   "from that day, so that they are at most 100 percent",
                   day_to_text(&k->import->arena, day),
                   member_list_percentage_text(m, total_of(key)));
        return err_ok();
    }
    if (json_object_size(key->parts) > KEY_PARTS_MAX) {
        find_fault(&m->findings, &at, bytes_of(NULL, 0),
                   "the key from %s has %zu meters, but a key has at most %d; take some out of it, "
                   "or bill the grid operator's shares without a key",
                   day_to_text(&k->import->arena, day), json_object_size(key->parts),
                   KEY_PARTS_MAX);
        return err_ok();
    }
    json_t *parts = json_array();
    const char *meter = NULL;
    json_t *part = NULL;
    json_object_foreach(key->parts, meter, part)
    {
        json_array_append_new(parts, json_pack("{ss sO* sO*}", "meter", meter, "share",
                                               json_object_get(part, "share"), "rank",
                                               json_object_get(part, "rank")));
    }
    json_t *args = json_pack("{so so*}", "parts", parts, "rounds",
                             key->rounds == 0 ? NULL : json_integer(key->rounds));
    return send_event(k, (struct member_event){.at = at, .name = "set_key", .args = args}, day);
}

/* Puts the first `count` listed parts into the key in force. Unless that is recorded for this very
 * day, it stems from the last planned day, and the parts that were dropped there come back. */
static void update_intended(struct keying *k, int32_t day, size_t count, const struct key *in_force)
{
    struct key *key = &k->intended;
    if (key->parts == NULL || in_force->since == day) {
        json_decref(key->parts);
        *key = (struct key){day, json_deep_copy(in_force->parts), in_force->rounds};
    }
    for (const struct listed_part *p = k->listed; p < k->listed + count; p++) {
        put_cell(key->parts, p->meter, "share", p->share);
        put_cell(key->parts, p->meter, "rank", p->rank);
        if (p->rounds > 0) {
            key->rounds = p->rounds;
        }
    }
    normalize(k, day, key);
}

/* The first `count` listed parts apply on that day. */
static err plan_day(struct keying *k, int32_t day, size_t count, int32_t *ret_next)
{
    const struct listed_part *last = &k->listed[count - 1];
    struct key old;
    TRY(read_key(k, day, &old, ret_next));
    update_intended(k, day, count, &old);
    struct key wanted = {day, json_deep_copy(k->intended.parts), k->intended.rounds};
    const bool is_whole = fits_contract(&wanted);
    if (!is_whole) {
        const int32_t arrival = drop_absent(k, day, &wanted);
        if (arrival < *ret_next) {
            *ret_next = arrival;
        }
    }
    err e = err_ok();
    if (wanted.rounds != old.rounds || !json_equal(wanted.parts, old.parts)) {
        e = send_key(k, last->at, day, &wanted);
        describe(k, day, &old, &wanted);
    } else if (is_whole && old.since != NO_DAY && old.since < day && last->since == day) {
        find_warning(&k->import->findings, &last->at, bytes_of(NULL, 0),
                     "the key of %s is already recorded from %s; if that day is wrong, give "
                     "--withdraw-key %s",
                     day_to_text(&k->import->arena, day), day_to_text(&k->import->arena, old.since),
                     day_to_text(&k->import->arena, old.since));
    }
    json_decref(old.parts);
    json_decref(wanted.parts);
    return e;
}

static err plan_days(struct keying *k)
{
    const size_t faults = k->import->findings.fault_count;
    int32_t day = k->listed[0].since < k->earliest ? k->earliest : k->listed[0].since;
    size_t count = 0;
    while (day != CIVIL_DAY_MAX && k->import->findings.fault_count == faults) {
        while (count < k->listed_count && k->listed[count].since <= day) {
            count++;
        }
        TRY(plan_day(k, day, count, &day));
        if (count < k->listed_count && k->listed[count].since < day) {
            day = k->listed[count].since;
        }
    }
    return err_ok();
}

static err withdraw(struct keying *k, const char *text)
{
    struct list_import *m = k->import;
    const struct place at = {.file = m->path};
    int32_t day = 0;
    int32_t next = 0;
    struct key key;
    if (!rules_day_parse(bytes_text(text), &day)) {
        find_fault(&m->findings, NULL, bytes_text(text), "--withdraw-key: expected YYYY-MM-DD");
        return err_ok();
    }
    for (size_t i = 0; i < k->listed_count; i++) {
        if (k->listed[i].since == day) {
            find_fault(&m->findings, &k->listed[i].at, bytes_text(text),
                       "this row would record the withdrawn key again; correct its 'Key since'");
        }
    }
    TRY(read_key(k, day, &key, &next));
    json_decref(key.parts);
    if (key.since != day) {
        find_note(&m->findings, NULL, bytes_text(text),
                  "--withdraw-key: no key begins on these days");
        return err_ok();
    }
    describe_field(k, m->law->name, "key", day, (json_t *[]){day_to_json(day), NULL});
    return send_event(
        k, (struct member_event){.at = at, .name = "withdraw_key", .args = json_object()}, day);
}

/* ---- warnings ---- */

/* About a key with shares, for the days from `day` until before `next`. */
static void check_key(struct keying *k, const struct key *key, int32_t day, int32_t next)
{
    struct list_import *m = k->import;
    bool has_ranks = false;
    JSON_EACH (point, k->points) {
        const json_t *part = json_object_get(key->parts, member_row_key(point));
        const bool has_rank = json_object_get(part, "rank") != NULL;
        has_ranks |= has_rank;
        if (!has_rank && millionths_of(part) == 0 &&
            takes_part_from(k, member_row_key(point), day) < next) {
            find_warning(&m->findings, NULL, bytes_text(member_row_key(point)),
                         "these meters get NO energy under the key of %s; give them a share or a "
                         "rank",
                         day_to_text(&k->import->arena, key->since));
        }
    }
    if (!has_ranks && total_of(key) < WHOLE_MILLIONTHS) {
        find_note(&m->findings, NULL, bytes_of(NULL, 0),
                  "the shares of the key of %s add up to only %s; what its rounds leave is "
                  "surplus, unless meters have a rank",
                  day_to_text(&k->import->arena, key->since),
                  member_list_percentage_text(m, total_of(key)));
    }
}

/* A meter whose days have changed may now take part under a past key that lacks it. */
static void note_changed_days(struct keying *k)
{
    JSON_EACH (change, k->changes) {
        const int32_t day = day_of(change, "since");
        if (json_is_array(json_object_get(change, "new")) && day < k->first_changed) {
            k->first_changed = day;
        }
    }
}

static err check_keys(struct keying *k)
{
    int32_t next = 0;
    note_changed_days(k);
    for (int32_t day = k->first_changed; day != CIVIL_DAY_MAX; day = next) {
        struct key key;
        TRY(read_key(k, day, &key, &next));
        if (key.rounds > 0) {
            check_key(k, &key, day, next);
        }
        json_decref(key.parts);
    }
    return err_ok();
}

static err plan_keys(struct keying *k, const struct option_values *withdrawn)
{
    struct list_import *m = k->import;
    struct retention_floors floors;
    read_rows(k);
    if (m->findings.fault_count > 0) {
        return err_ok();
    }
    TRY(member_list_today(m, &k->first_changed));
    TRY(read_meters(k));
    for (size_t i = 0; i < withdrawn->count; i++) {
        TRY(withdraw(k, withdrawn->items[i]));
    }
    if (k->listed_count > 0) {
        /* A key is whole, so it must not be composed from some of its parts. */
        json_t *parts = NULL;
        TRY(member_trial_rows(k->trial, MEMBER_RECORDED, &parts, "key_part"));
        json_decref(parts);
        TRY(member_trial_check_complete(k->trial));
        TRY(member_list_first_day(m, &k->earliest));
        TRY(retention_read_floors(m->law, "readings", &floors));
        if (floors.latest > k->earliest) {
            k->earliest = floors.latest;
        }
        TRY(plan_days(k));
    }
    return m->findings.fault_count > 0 ? err_ok() : check_keys(k);
}

err member_keys_plan(struct member_trial *t, const struct option_values *withdrawn, json_t *changes)
{
    struct keying k = {.trial = t,
                       .import = t->import,
                       .changes = changes,
                       .numbers = json_object(),
                       .shares = json_array()};
    const err e = plan_keys(&k, withdrawn);
    json_decref(k.points);
    json_decref(k.intended.parts);
    map_done(&k.memberships);
    json_decref(k.numbers);
    json_decref(k.shares);
    return e;
}
