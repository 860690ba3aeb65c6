/* Claims are shared by hash-consing. Recursion follows a claim, whose depth is limited here. */
#include "rules/tools/implication.h"

#include <string.h>

#include "base/require.h"

enum {
    DEPTH_MAX = 100,  /* a deeper claim is an unknown */
    FUEL = 5000000,   /* for one event: a fraction of a second */
    FUEL_OF_NEW = 10, /* so the fuel bounds the memory too */
    DETOURS_MAX = 2,  /* one side of an `||` is excluded by what is known, and so on */
    FUEL_OF_GOAL = 200000,
};

void claims_init(struct claims *c, struct arena *arena)
{
    require(arena != NULL);
    *c = (struct claims){.arena = arena, .made = {.arena = arena}, .fuel = FUEL};
    c->anything = arena_new(arena, 1, sizeof *c->anything);
}

uint64_t claims_fresh(struct claims *c)
{
    return ++c->counter;
}

struct claim *claim_unknown(struct claims *c)
{
    c->fuel -= FUEL_OF_NEW;
    if (c->fuel <= 0) {
        return c->anything;
    }
    struct claim *x = arena_new(c->arena, 1, sizeof *x);
    x->number = claims_fresh(c);
    x->newest = x->number;
    return x;
}

/* ---- making ---- */

static struct claim *intern(struct claims *c, struct buf *key, struct claim shape)
{
    struct claim *x = tree_get(&c->made, buf_bytes(key));
    if (x == NULL) {
        c->fuel -= (int64_t)key->size;
        x = tree_add(&c->made, buf_bytes(key), sizeof *x, true)->value;
        *x = shape;
        x->parts = arena_new(c->arena, (size_t)shape.count + 1, sizeof(struct claim *));
        for (uint32_t i = 0; i < shape.count; i++) {
            x->parts[i] = shape.parts[i];
        }
    }
    buf_done(key);
    return x;
}

/* The keys of a row are those by which it was found. */
static struct claim *simpler(const struct claim *shape)
{
    const struct claim *first = shape->count == 1 ? shape->parts[0] : NULL;
    if (first == NULL) {
        return NULL;
    }
    if (shape->kind == CLAIM_FIELD && first->kind == CLAIM_ROW && shape->number < first->count) {
        return first->parts[shape->number];
    }
    return shape->kind == CLAIM_NOT && first->kind == CLAIM_NOT ? first->parts[0] : NULL;
}

struct claim *claim_make(struct claims *c, struct claim shape)
{
    struct claim *simple = simpler(&shape);
    if (simple != NULL) {
        return simple;
    }
    shape.depth = 0;
    shape.newest = 0;
    for (uint32_t i = 0; i < shape.count; i++) {
        const struct claim *part = shape.parts[i];
        shape.depth = part->depth >= shape.depth ? part->depth + 1 : shape.depth;
        shape.newest = part->newest > shape.newest ? part->newest : shape.newest;
    }
    c->fuel -= FUEL_OF_NEW + shape.count;
    if (shape.depth > DEPTH_MAX || c->fuel <= 0) {
        return claim_unknown(c);
    }
    struct buf key;
    buf_init(&key, 32 + (size_t)shape.count * sizeof(uint64_t));
    buf_put_u8(&key, (uint8_t)shape.kind);
    buf_put_u64(&key, (uintptr_t)shape.ref);
    buf_put_u64(&key, shape.number);
    for (uint32_t i = 0; i < shape.count; i++) {
        buf_put_u64(&key, (uintptr_t)shape.parts[i]);
    }
    return intern(c, &key, shape);
}

struct claim *claim_of(struct claims *c, enum claim_kind kind, struct claim *a, struct claim *b)
{
    struct claim *parts[2] = {a, b};
    return claim_make(c, (struct claim){.kind = kind, .parts = parts, .count = b == NULL ? 1 : 2});
}

struct claim *claim_not(struct claims *c, struct claim *a)
{
    return claim_of(c, CLAIM_NOT, a, NULL);
}

struct claim *claim_implies(struct claims *c, struct claim *a, struct claim *b)
{
    return claim_not(c, claim_of(c, CLAIM_AND, a, claim_not(c, b)));
}

struct claim *claim_true(struct claims *c)
{
    return claim_make(c, (struct claim){.kind = CLAIM_AND});
}

struct claim *claim_literal(struct claims *c, const struct type *type, struct value value)
{
    struct num_ratio exact = {value.as.number, 1};
    if (type->kind == TYPE_BOOL) {
        return value.as.truth ? claim_true(c) : claim_not(c, claim_true(c));
    }
    if (type->kind == TYPE_AMOUNT && exact.num > 0) {
        if (num_scale_mul(num_scale(exact.num, 1), type->unit.scale, &exact) != NUM_OK) {
            return claim_unknown(c);
        }
    } else if (type->kind == TYPE_AMOUNT && exact.num < 0) {
        return claim_unknown(c);
    }
    c->fuel -= FUEL_OF_NEW;
    if (c->fuel <= 0 || type->kind == TYPE_LIST || type->kind == TYPE_RECORD) {
        return claim_unknown(c);
    }
    struct buf key;
    buf_init(&key, 64 + (type_is_text(type) ? value.as.text.size : 0));
    buf_put_u8(&key, (uint8_t)(0x80 | type->kind));
    if (type_is_text(type)) {
        buf_put_bytes(&key, value.as.text);
    } else if (type->kind == TYPE_TIMESTAMP) {
        buf_put_i64(&key, value.as.time.seconds);
        buf_put_u32(&key, value.as.time.nanos);
    } else {
        buf_put(&key, &exact, sizeof exact);
    }
    return intern(c, &key, (struct claim){.kind = CLAIM_OTHER});
}

struct claim *claim_zero(struct claims *c)
{
    static const struct type amount = {.kind = TYPE_AMOUNT};
    return claim_literal(c, &amount, (struct value){.as.number = 0});
}

struct replacing {
    struct claims *c;
    const struct claim *unknown;
    struct claim *by;
    uint64_t visit;
};

static struct claim *replace(const struct replacing *r, struct claim *in)
{
    if (in == r->unknown) {
        return r->by;
    }
    if (in->count == 0 || in->newest < r->unknown->number || r->c->fuel <= 0) {
        return in;
    }
    if (in->visit != r->visit) {
        struct claim shape = {
            .kind = in->kind, .ref = in->ref, .number = in->number, .count = in->count};
        r->c->fuel -= in->count;
        shape.parts = arena_new(r->c->arena, in->count, sizeof(struct claim *));
        for (uint32_t i = 0; i < in->count; i++) {
            shape.parts[i] = replace(r, in->parts[i]);
        }
        in->became = claim_make(r->c, shape);
        in->visit = r->visit;
    }
    return in->became;
}

struct claim *claim_replace(struct claims *c, struct claim *in, const struct claim *unknown,
                            struct claim *by)
{
    require(unknown->kind == CLAIM_UNKNOWN);
    const struct replacing r = {c, unknown, by, claims_fresh(c)};
    return replace(&r, in);
}

/* ---- what is known ---- */

const struct known *known_add(struct claims *c, const struct known *known, struct claim *claim)
{
    if (--c->fuel <= 0) {
        return known;
    }
    struct known *more = arena_new(c->arena, 1, sizeof *more);
    *more = (struct known){known, claim};
    return more;
}

struct claim *known_since(struct claims *c, const struct known *known, const struct known *since)
{
    struct claim all = {.kind = CLAIM_AND};
    if (c->fuel <= 0) {
        return c->anything;
    }
    for (const struct known *k = known; k != since; k = k->next) {
        all.count++;
    }
    all.parts = arena_new(c->arena, (size_t)all.count + 1, sizeof(struct claim *));
    for (uint32_t i = 0; i < all.count; i++, known = known->next) {
        all.parts[i] = known->claim;
    }
    return claim_make(c, all);
}

/* ---- what follows ---- */

/* A claim, or its opposite. */
struct side_of {
    struct claim *claim;
    bool truth;
};

struct proof {
    struct claims *c;
    const struct known *known;
    int64_t until;    /* of the fuel */
    uint32_t detours; /* left */
};

static bool proves(struct proof p, struct side_of goal);
static bool gives(struct proof p, struct side_of fact, struct side_of goal);

/* Not all parts hold: the goal follows if each either gives it by failing, or is known to hold. */
static bool one_fails(struct proof p, const struct claim *all, struct side_of goal)
{
    bool used = false;
    for (uint32_t i = 0; i < all->count && !used; i++) {
        used = gives(p, (struct side_of){all->parts[i], false}, goal);
    }
    struct proof aside = p;
    aside.detours -= p.detours > 0;
    for (uint32_t i = 0; i < all->count && used; i++) {
        used = gives(p, (struct side_of){all->parts[i], false}, goal) ||
               (p.detours > 0 && proves(aside, (struct side_of){all->parts[i], true}));
    }
    return used;
}

/* What holds of all items of a list holds of each that is known to be one. */
static bool each_gives(struct proof p, const struct claim *all, struct side_of goal)
{
    if (all->parts[1]->kind != CLAIM_UNKNOWN) {
        return false;
    }
    for (const struct known *k = p.known; k != NULL && --p.c->fuel > p.until; k = k->next) {
        const struct claim *in = k->claim;
        if (in->kind != CLAIM_IN || in->parts[1] != all->parts[0]) {
            continue;
        }
        struct claim *of_it = claim_replace(p.c, all->parts[2], all->parts[1], in->parts[0]);
        if (gives(p, (struct side_of){of_it, true}, goal)) {
            return true;
        }
    }
    return false;
}

static bool stays_there(const struct claim *then, const struct claim *later)
{
    return (then->kind == CLAIM_HAS || then->kind == CLAIM_HAS_ANY) && then->kind == later->kind &&
           then->ref == later->ref && then->number <= later->number &&
           memcmp(then->parts, later->parts, then->count * sizeof(struct claim *)) == 0;
}

static bool gives(struct proof p, struct side_of fact, struct side_of goal)
{
    const struct claim *f = fact.claim;
    if (--p.c->fuel <= p.until) {
        return false;
    }
    if (f == goal.claim) {
        return fact.truth == goal.truth;
    }
    if (stays_there(f, goal.claim)) {
        return fact.truth && goal.truth;
    }
    if (f->kind == CLAIM_NOT) {
        return gives(p, (struct side_of){f->parts[0], !fact.truth}, goal);
    }
    if (f->kind == CLAIM_AND && !fact.truth) {
        return one_fails(p, f, goal);
    }
    for (uint32_t i = 0; f->kind == CLAIM_AND && i < f->count; i++) {
        if (gives(p, (struct side_of){f->parts[i], true}, goal)) {
            return true;
        }
    }
    return f->kind == CLAIM_ALL && fact.truth && each_gives(p, f, goal);
}

static bool proves(struct proof p, struct side_of goal)
{
    const struct claim *g = goal.claim;
    if (--p.c->fuel <= p.until) {
        return false;
    }
    if (g->kind == CLAIM_NOT) {
        return proves(p, (struct side_of){g->parts[0], !goal.truth});
    }
    for (const struct known *k = p.known; k != NULL && p.c->fuel > p.until; k = k->next) {
        if (gives(p, (struct side_of){k->claim, true}, goal)) {
            return true;
        }
    }
    if (g->kind != CLAIM_AND) {
        return false;
    }
    for (uint32_t i = 0; i < g->count; i++) {
        if (proves(p, (struct side_of){g->parts[i], goal.truth}) != goal.truth) {
            return !goal.truth;
        }
    }
    return goal.truth;
}

bool implication_holds(struct claims *c, const struct known *known, struct claim *goal)
{
    require(goal != NULL);
    const struct proof p = {c, known, c->fuel > FUEL_OF_GOAL ? c->fuel - FUEL_OF_GOAL : 0,
                            DETOURS_MAX};
    return proves(p, (struct side_of){goal, true}) && c->fuel > 0;
}
