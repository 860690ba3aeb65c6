#include "ledger/state/measures.h"

#include <stdlib.h>

#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/state.h"
#include "ledger/tables/range.h"

#define MEASURE_PREFIX "measure/" /* of FAMILY_META */

enum { MEASURE_VERSION = 1 };

/* ---- what contracts know ---- */

err measures_from_genesis(struct measures *m, const struct genesis *genesis, struct errtext *reterr)
{
    require(m != NULL);
    struct buf lines;
    buf_init(&lines, GENESIS_BYTES_MAX);
    for (uint32_t i = 0; i < genesis->measure_count; i++) {
        buf_put_bytes(&lines, genesis->measures[i]);
        buf_put_u8(&lines, '\n');
    }
    *m = (struct measures){.genesis = genesis};
    err e = rules_registry_parse(buf_bytes(&lines), &m->founding, reterr);
    buf_done(&lines);
    if (!failed(e) && rules_registry_level(m->founding) > RULES_LEVEL_FIRST &&
        rules_registry_level(m->founding) > genesis->level) {
        e = err_fail(reterr, ERR_INVALID, "these units need feature level %u",
                     rules_registry_level(m->founding));
    }
    return failed(e) ? err_wrapf(reterr, e, "genesis: measures") : e;
}

void measures_done(struct measures *m)
{
    require(m != NULL);
    for (size_t i = 0; i < m->count; i++) {
        rules_registry_free(m->added[i].registry);
        free((void *)(uintptr_t)m->added[i].line.data);
    }
    free(m->added);
    rules_registry_free(m->founding);
    *m = (struct measures){.count = 0};
}

/* How many were added before a block of that height. */
static size_t known(const struct measures *m, uint64_t height)
{
    size_t count = m->count;
    while (count > 0 && m->added[count - 1].height >= height) {
        count--;
    }
    return count;
}

const struct rules_registry *measures_registry(const struct measures *m, uint64_t height)
{
    require(m != NULL);
    const size_t count = known(m, height);
    return count == 0 ? m->founding : m->added[count - 1].registry;
}

err measures_try(const struct measures *m, struct bytes line, uint32_t level,
                 struct rules_registry **ret, struct errtext *reterr)
{
    require(m != NULL);
    if (m->genesis->measure_count + m->count >= MEASURES_MAX) {
        return err_fail(reterr, ERR_LIMIT, "the ledger has %d measures", MEASURES_MAX);
    }
    if (line.size > MEASURE_BYTES_MAX) {
        return err_fail(reterr, ERR_INVALID, "a line of at most %d bytes is expected",
                        MEASURE_BYTES_MAX);
    }
    return rules_registry_extend(measures_registry(m, UINT64_MAX), line, level, ret, reterr);
}

/* ---- as stored ---- */

static void add(struct measures *m, struct bytes line, uint64_t height,
                struct rules_registry *registry)
{
    m->added = mem_resize(m->added, m->count + 1, sizeof(*m->added));
    m->added[m->count++] = (struct measure_added){
        .line = bytes_of(mem_copy(line.data, line.size), line.size),
        .height = height,
        .registry = registry,
    };
}

static err entry_read(struct measures *m, struct bytes key, struct bytes value,
                      struct errtext *reterr)
{
    const size_t prefix = sizeof(MEASURE_PREFIX) - 1;
    struct cursor k = cursor_of(bytes_of(key.data + prefix, key.size - prefix));
    const uint32_t number = cursor_u32(&k);
    struct cursor c = cursor_of(value);
    const uint8_t version = cursor_u8(&c);
    const uint64_t height = cursor_u64(&c);
    const struct bytes line = cursor_sized(&c, MEASURE_BYTES_MAX);
    struct rules_registry *registry = NULL;
    if (!cursor_done(&k) || !cursor_done(&c) || version != MEASURE_VERSION ||
        number != m->count + 1) {
        return err_fail(reterr, ERR_CORRUPT, "a stored measure does not decode");
    }
    if (failed(measures_try(m, line, RULES_LEVEL_LAST, &registry, reterr))) {
        return err_wrapf(reterr, (err){ERR_CORRUPT}, "stored measure %u", number);
    }
    add(m, line, height, registry);
    return err_ok();
}

err measures_load(struct ledger *l, struct errtext *reterr)
{
    require(l != NULL);
    struct kv_iter *it =
        range_open(l->kv, FAMILY_META, bytes_text(MEASURE_PREFIX), bytes_of(NULL, 0));
    struct bytes key;
    struct bytes value;
    struct errtext why;
    err e = err_ok();
    while (!failed(e) && kv_iter_next(it, &key, &value)) {
        e = entry_read(&l->measures, key, value, reterr);
    }
    err closed = kv_iter_close(it, &why);
    return failed(e)        ? e
           : failed(closed) ? err_fail(reterr, closed.code, "read the measures: %s", why.text)
                            : e;
}

void measure_put(struct ledger *l, struct bytes line, struct rules_registry *registry)
{
    require(l != NULL);
    add(&l->measures, line, l->apply.head.height, registry);
    buf_clear(&l->key);
    buf_put_text(&l->key, MEASURE_PREFIX);
    buf_put_u32(&l->key, (uint32_t)l->measures.count);
    buf_clear(&l->value);
    buf_put_u8(&l->value, MEASURE_VERSION);
    buf_put_u64(&l->value, l->apply.head.height);
    buf_put_sized(&l->value, line);
    kv_batch_put(l->batch, l->kv, FAMILY_META, buf_bytes(&l->key), buf_bytes(&l->value));
}

/* ---- as shown ---- */

static const struct ledger_measure *list(const struct measures *m, uint64_t height, struct arena *a,
                                         size_t *ret_count)
{
    const size_t founding = m->genesis->measure_count;
    const size_t count = founding + known(m, height);
    struct ledger_measure *all = arena_new(a, count + 1, sizeof(*all));
    for (size_t i = 0; i < count; i++) {
        all[i] = i < founding ? (struct ledger_measure){m->genesis->measures[i], 0}
                              : (struct ledger_measure){m->added[i - founding].line,
                                                        m->added[i - founding].height};
    }
    *ret_count = count;
    return all;
}

const struct ledger_measure *ledger_measures(const struct ledger *l, struct arena *a,
                                             size_t *ret_count)
{
    require(l != NULL);
    require(ret_count != NULL);
    return list(&l->measures, next_height(l), a, ret_count);
}

struct bytes ledger_measures_text(const struct ledger *l, uint64_t height, struct arena *a)
{
    require(l != NULL);
    size_t count = 0;
    const struct ledger_measure *all = list(&l->measures, height, a, &count);
    struct buf text;
    buf_init(&text, RULES_REGISTRY_BYTES_MAX + 1);
    for (size_t i = 0; i < count; i++) {
        buf_put_bytes(&text, all[i].line);
        buf_put_u8(&text, '\n');
    }
    require(!text.overflow);
    const struct bytes kept = arena_copy(a, buf_bytes(&text));
    buf_done(&text);
    return kept;
}
