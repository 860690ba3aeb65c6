#include "ledger/state/level.h"

#include "base/cursor.h"
#include "base/require.h"
#include "ledger/state/state.h"

#define LEVELS_KEY "levels" /* of FAMILY_META */
enum { LEVELS_VERSION = 1 };

static const struct ledger_level_facts FACTS[] = {
#define LEVEL_FACTS(number, release, draft, brings) {(number), (draft), (release), (brings)},
    LEVELS(LEVEL_FACTS)
#undef LEVEL_FACTS
};
static_assert(sizeof(FACTS) / sizeof(FACTS[0]) == LEVEL_KNOWN, "levels have no gap");

const struct ledger_level_facts *ledger_level_facts(uint32_t level)
{
    return level >= 1 && level <= LEVEL_KNOWN ? &FACTS[level - 1] : NULL;
}

/* ---- the state ---- */

static void levels_put(struct ledger *l)
{
    buf_clear(&l->value);
    buf_put_u8(&l->value, LEVELS_VERSION);
    for (size_t i = 0; i < l->levels.count; i++) {
        const struct level_from *from = &l->levels.list[i];
        buf_put_u32(&l->value, from->level);
        buf_put_u8(&l->value, from->draft);
        buf_put_u64(&l->value, from->height);
        buf_put_u64(&l->value, from->size);
    }
    kv_batch_put(l->batch, l->kv, FAMILY_META, bytes_text(LEVELS_KEY), buf_bytes(&l->value));
}

void level_from_genesis(struct ledger *l)
{
    require(l != NULL);
    if (l->genesis->level > 1) {
        l->levels.list[0] =
            (struct level_from){.level = l->genesis->level, .draft = l->genesis->draft};
        l->levels.count = 1;
        levels_put(l);
    }
}

static err levels_decode(struct bytes value, struct levels *ret, struct errtext *reterr)
{
    struct cursor c = cursor_of(value);
    struct levels levels = {.count = 0};
    uint8_t version = cursor_u8(&c);
    while (cursor_ok(&c) && cursor_left(&c) > 0 && levels.count < LEVELS_EVER_MAX) {
        struct level_from *from = &levels.list[levels.count++];
        from->level = cursor_u32(&c);
        from->draft = cursor_u8(&c) != 0;
        from->height = cursor_u64(&c);
        from->size = cursor_u64(&c);
    }
    if (!cursor_done(&c) || version != LEVELS_VERSION || levels.count == 0) {
        return err_fail(reterr, ERR_CORRUPT, "the stored levels do not decode");
    }
    *ret = levels;
    return err_ok();
}

err level_load(struct ledger *l, struct errtext *reterr)
{
    require(l != NULL);
    buf_clear(&l->value);
    err e = kv_get(l->kv, FAMILY_META, bytes_text(LEVELS_KEY), &l->value, reterr);
    if (err_is(e, ERR_NOT_FOUND)) {
        l->levels.count = 0;
        return err_ok();
    }
    TRY(e);
    return levels_decode(buf_bytes(&l->value), &l->levels, reterr);
}

/* ---- what is in force ---- */

uint32_t level_at(const struct levels *levels, uint64_t height)
{
    uint32_t level = 1;
    for (size_t i = 0; i < levels->count && levels->list[i].height <= height; i++) {
        level = levels->list[i].level;
    }
    return level;
}

uint32_t level_of_language(const struct levels *levels, uint64_t height)
{
    const uint32_t level = level_at(levels, height);
    return level < RULES_LEVEL_LAST ? level : RULES_LEVEL_LAST;
}

bool level_at_least(const struct ledger *l, uint64_t height, uint32_t level)
{
    require(l != NULL);
    return level_at(&l->levels, height) >= level;
}

uint32_t ledger_level(const struct ledger *l)
{
    require(l != NULL);
    return level_at(&l->levels, next_height(l));
}

uint32_t ledger_level_known(const struct ledger *l)
{
    require(l != NULL);
    return l->options.level_known != 0 ? l->options.level_known : LEVEL_KNOWN;
}

bool ledger_outdated(const struct ledger *l)
{
    return ledger_level(l) > ledger_level_known(l);
}

err ledger_level_check(const struct ledger *l, struct errtext *reterr)
{
    return !ledger_outdated(l)
               ? err_ok()
               : err_fail(reterr, ERR_UNSUPPORTED,
                          "block %llu: written by a newer release, at level %u (this one knows "
                          "%u): start that release",
                          (unsigned long long)next_height(l), ledger_level(l),
                          ledger_level_known(l));
}

bool ledger_draft(const struct ledger *l)
{
    require(l != NULL);
    for (size_t i = 0; i < l->levels.count; i++) {
        if (l->levels.list[i].draft && l->levels.list[i].height <= next_height(l)) {
            return true;
        }
    }
    return false;
}

uint64_t ledger_level_size(const struct ledger *l, uint32_t level)
{
    require(l != NULL);
    for (size_t i = 0; i < l->levels.count; i++) {
        if (l->levels.list[i].level >= level && l->levels.list[i].height <= next_height(l)) {
            return l->levels.list[i].size;
        }
    }
    return level <= 1 ? 0 : UINT64_MAX;
}

/* ---- raising ---- */

const char *level_obstacle(const struct ledger *l, int64_t level)
{
    require(l != NULL);
    if (level <= (int64_t)ledger_level(l)) {
        return "the ledger has that level already, or a later one";
    }
    if (level > LEVEL_LIMIT || l->levels.count == LEVELS_EVER_MAX) {
        return "there is no such level";
    }
    return NULL;
}

void level_raise(struct ledger *l, uint32_t level, bool draft)
{
    require(l != NULL);
    require(level_obstacle(l, level) == NULL);
    l->levels.list[l->levels.count++] = (struct level_from){
        .level = level,
        .draft = draft,
        .height = l->apply.head.height + 1,
        .size = l->apply.head.position + 1,
    };
    levels_put(l);
}
