#include "server/service/trails.h"

#include <stdlib.h>

#include "base/crc32c.h"
#include "base/mem.h"
#include "base/require.h"
#include "server/service/looks_store.h"

enum { KEY_SIZE = 1 + 4 * (NAME_BYTES_MAX + 1) };

static const char *const KINDS[] = {
    [LOOK_BALANCE] = "balance",
    [LOOK_STATEMENT] = "statement",
    [LOOK_ROWS] = "rows",
    [LOOK_RECORDS] = "records",
    [LOOK_EXPLANATION] = "explanation",
    [LOOK_SIMULATION] = "simulation",
    [LOOK_REQUEST] = "request",
    [LOOK_BLOCKS] = "blocks",
};

/* u8 kind | reader | 00 | contract | 00 */
struct key {
    size_t size;
    char text[KEY_SIZE];
};

struct trail {
    struct trails *of;
    bool everybody;
    struct map parties, items; /* sets: each value is the trail */
    struct key key;
};

/* In front of the sets, whose keyed hash is half of what noting adds to a row. Names that collide
 * here only take the longer way. */
struct trail_recent {
    const struct trail *trail;
    uint8_t size, party[NAME_BYTES_MAX];
};

void trails_init(struct trails *t, struct clock clock, const uint64_t map_seed[2])
{
    *t = (struct trails){.clock = clock};
    map_init(&t->all, map_seed[0], map_seed[1]);
    buf_init(&t->notes, LOOKS_WAITING_BYTES_MAX);
}

void trails_forget(struct trails *t)
{
    const uint64_t seed[2] = {t->all.seed[0], t->all.seed[1]};
    struct bytes key;
    void *value;
    for (size_t at = 0; map_next(&t->all, &at, &key, &value);) {
        struct trail *trail = value;
        map_done(&trail->parties);
        map_done(&trail->items);
        free(trail);
    }
    map_done(&t->all);
    map_init(&t->all, seed[0], seed[1]);
    free(t->recent);
    t->recent = NULL;
    t->last = NULL;
    t->known = 0;
}

void trails_done(struct trails *t)
{
    trails_forget(t);
    buf_done(&t->notes);
}

static void key_add(struct key *k, struct bytes part, char end)
{
    require(part.size <= NAME_BYTES_MAX);
    if (part.size > 0) {
        memcpy(k->text + k->size, part.data, part.size);
    }
    k->size += part.size;
    k->text[k->size++] = end;
}

static struct trail *find_or_add(struct trails *t, const struct key *k)
{
    struct trail *trail = map_get(&t->all, bytes_of(k->text, k->size));
    if (trail == NULL) {
        trail = mem_new(1, sizeof *trail);
        trail->of = t;
        trail->key.size = k->size;
        memcpy(trail->key.text, k->text, k->size);
        map_init(&trail->parties, t->all.seed[0], t->all.seed[1]);
        map_init(&trail->items, t->all.seed[0], t->all.seed[1]);
        map_put(&t->all, bytes_of(k->text, k->size), trail);
        t->known++;
    }
    return trail;
}

struct trail *trails_find(struct trails *t, const struct trail_name *name)
{
    struct key k;
    k.text[0] = (char)name->kind;
    k.size = 1;
    if (name->institution[0] != '\0') {
        key_add(&k, bytes_text(name->institution), '/');
    }
    key_add(&k, bytes_text(name->role), '/');
    key_add(&k, bytes_text(name->name), '\0');
    key_add(&k, name->contract, '\0');
    if (t->known >= LOOKS_KNOWN_MAX) {
        trails_forget(t);
    }
    if (t->last == NULL || t->last->key.size != k.size ||
        memcmp(t->last->key.text, k.text, k.size) != 0) {
        t->last = find_or_add(t, &k);
    }
    return t->last->everybody ? NULL : t->last;
}

static bool has_party(const struct trail *trail, struct bytes party)
{
    struct trails *t = trail->of;
    if (t->recent == NULL) {
        t->recent = mem_new(LOOKS_RECENT, sizeof *t->recent);
    }
    struct trail_recent *r = &t->recent[crc32c(0, party.data, party.size) % LOOKS_RECENT];
    if (r->trail == trail && bytes_equal(party, bytes_of(r->party, r->size))) {
        return true;
    }
    if (map_get(&trail->parties, party) == NULL) {
        return false;
    }
    r->trail = trail;
    r->size = (uint8_t)party.size;
    memcpy(r->party, party.data, party.size);
    return true;
}

void trail_note(struct trail *trail, struct bytes party)
{
    struct trails *t = trail->of;
    if (trail->everybody || party.size > NAME_BYTES_MAX || has_party(trail, party)) {
        return;
    }
    if (t->notes.size + LOOK_BYTES_MAX > LOOKS_WAITING_BYTES_MAX) {
        t->lost = true;
        return;
    }
    trail->everybody = party.size == 0 || trail->parties.count == LOOKS_TRAIL_PARTIES_MAX;
    if (!trail->everybody) {
        map_put(&trail->parties, party, trail);
        t->known++;
    }
    const char *reader = trail->key.text + 1;
    const struct look look = {.time_ns = clock_wall_ns(&t->clock),
                              .reader = bytes_text(reader),
                              .kind = bytes_text(KINDS[(size_t)trail->key.text[0]]),
                              .contract = bytes_text(reader + strlen(reader) + 1)};
    looks_store_note(trail->everybody ? bytes_text("") : party, &look, &t->notes);
}

bool trail_repeats(struct trail *trail, struct bytes item)
{
    const bool small = item.size <= LOOKS_ITEM_BYTES_MAX;
    if (trail->everybody || (small && map_get(&trail->items, item) != NULL)) {
        return true;
    }
    if (small && trail->of->known < LOOKS_KNOWN_MAX / 2) { /* The rest is for parties. */
        map_put(&trail->items, item, trail);
        trail->of->known++;
    }
    return false;
}
