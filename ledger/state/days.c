#include "ledger/state/days.h"

#include <stdlib.h>

#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/state.h"
#include "ledger/tables/range.h"
#include "rules/rules.h"

#define ZONE_PREFIX "zone/" /* of FAMILY_META */

enum { ZONE_VERSION = 1 };

static const struct civil_zone UTC = {0};

/* False: the zone was not defined then. */
static bool day_in(struct civil_zone zone, uint64_t now_ns, int32_t *ret)
{
    const struct rules_time now = rules_time_of_ns(now_ns);
    return civil_time_day((struct civil_time){now.seconds, now.nanos}, zone, ret) == NUM_OK;
}

/* If a block changes the zone more than once, its last change wins. */
static bool add(struct days *d, struct bytes zone, uint64_t height, int32_t day)
{
    if (zone.size > ZONE_BYTES_MAX) {
        return false;
    }
    if (d->count == 0 || d->list[d->count - 1].height != height) {
        d->list = mem_resize(d->list, d->count + 1, sizeof(*d->list));
        d->count++;
    }
    struct zone_from *from = &d->list[d->count - 1];
    *from = (struct zone_from){.height = height, .day = day};
    memcpy(from->zone, zone.data, zone.size);
    from->is_known = civil_zone_parse(bytes_text(from->zone), &from->parsed) == NUM_OK;
    return true;
}

err days_from_genesis(struct days *d, const struct genesis *genesis, struct errtext *reterr)
{
    require(d != NULL);
    int32_t day = 0;
    *d = (struct days){.count = 0};
    const bool known = civil_zone_level(genesis->zone) <= (genesis->level > 1 ? genesis->level : 1);
    return known && add(d, genesis->zone, 0, INT32_MIN) && d->list[0].is_known &&
                   day_in(d->list[0].parsed, genesis->created_ns, &day)
               ? err_ok()
               : err_fail(reterr, ERR_INVALID,
                          "genesis: zone '%.*s' is not known, or was not at the time of creation",
                          (int)(genesis->zone.size < 100 ? genesis->zone.size : 100),
                          (const char *)genesis->zone.data);
}

void days_done(struct days *d)
{
    require(d != NULL);
    free(d->list);
    *d = (struct days){.count = 0};
}

/* ---- which day it is ---- */

const struct zone_from *days_zone(const struct days *d, uint64_t height)
{
    require(d != NULL);
    require(d->count > 0);
    size_t i = d->count - 1;
    while (i > 0 && d->list[i].height >= height) {
        i--;
    }
    return &d->list[i];
}

int32_t ledger_day(const struct ledger *l, uint64_t height, uint64_t now_ns)
{
    require(l != NULL);
    const struct zone_from *from = days_zone(&l->days, height);
    int32_t day = 0;
    if (!from->is_known || !day_in(from->parsed, now_ns, &day)) {
        /* Before 1997 the European zones are not defined; a block is only ever stamped so in a
         * test. */
        bool utc = day_in(UTC, now_ns, &day);
        require(utc);
    }
    return day > from->day ? day : from->day;
}

struct bytes ledger_zone(const struct ledger *l)
{
    require(l != NULL);
    return bytes_text(days_zone(&l->days, next_height(l))->zone);
}

/* ---- as stored ---- */

static bool entry_read(struct days *d, struct bytes key, struct bytes value)
{
    const size_t prefix = sizeof(ZONE_PREFIX) - 1;
    struct cursor k = cursor_of(bytes_of(key.data + prefix, key.size - prefix));
    const uint64_t height = cursor_u64(&k);
    struct cursor c = cursor_of(value);
    const uint8_t version = cursor_u8(&c);
    const int32_t day = (int32_t)cursor_u32(&c);
    const struct bytes zone = cursor_sized(&c, ZONE_BYTES_MAX);
    return cursor_done(&k) && cursor_done(&c) && version == ZONE_VERSION &&
           add(d, zone, height, day);
}

err days_load(struct ledger *l, struct errtext *reterr)
{
    require(l != NULL);
    struct kv_iter *it = range_open(l->kv, FAMILY_META, bytes_text(ZONE_PREFIX), bytes_of(NULL, 0));
    struct bytes key;
    struct bytes value;
    bool sound = true;
    while (sound && kv_iter_next(it, &key, &value)) {
        sound = entry_read(&l->days, key, value);
    }
    TRY(kv_iter_close(it, reterr));
    return sound ? err_ok() : err_fail(reterr, ERR_CORRUPT, "a stored zone does not decode");
}

void zone_put(struct ledger *l, struct bytes zone)
{
    require(l != NULL);
    const uint64_t height = l->apply.head.height;
    const bool fits = add(&l->days, zone, height, l->apply.day);
    require(fits);
    buf_clear(&l->key);
    buf_put_text(&l->key, ZONE_PREFIX);
    buf_put_u64(&l->key, height);
    buf_clear(&l->value);
    buf_put_u8(&l->value, ZONE_VERSION);
    buf_put_u32(&l->value, (uint32_t)l->apply.day);
    buf_put_sized(&l->value, zone);
    kv_batch_put(l->batch, l->kv, FAMILY_META, buf_bytes(&l->key), buf_bytes(&l->value));
}
