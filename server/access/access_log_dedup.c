#include "server/access/access_log_dedup.h"

#include <stdlib.h>

#include "base/crc32c.h"
#include "base/mem.h"
#include "base/require.h"
#include "server/access/access_log_store.h"

enum { KEY_SIZE = 1 + 4 * (NAME_BYTES_MAX + 1) };

static const char *const KINDS[] = {
    [ACCESS_BALANCE] = "balance",
    [ACCESS_STATEMENT] = "statement",
    [ACCESS_ROWS] = "rows",
    [ACCESS_RECORDS] = "records",
    [ACCESS_EXPLANATION] = "explanation",
    [ACCESS_SIMULATION] = "simulation",
    [ACCESS_REQUEST] = "request",
    [ACCESS_BLOCKS] = "blocks",
};

/* u8 kind | reader | 00 | contract | 00 */
struct key {
    size_t size;
    char text[KEY_SIZE];
};

struct trail {
    struct access_log_dedup *of;
    uint32_t number; /* even: its parties are known under it, its accounts under the next */
    uint32_t parties;
    bool everybody;
    struct access_log_form look;
    struct key key;
};

/* The names of all trails share one table. A keyed hash or an allocation for each name would add a
 * third to the cost of reading a row. A name that was chosen to collide finds no slot within
 * PROBES, and is merely logged again. */
struct access_log_dedup_known {
    uint32_t number;         /* 0: free */
    uint32_t hash, at, size; /* of the name, in `names` */
};

enum { SLOTS = 2 * ACCESS_LOG_KNOWN_MAX, PROBES = 128 };
static_assert(ACCESS_LOG_TRAIL_PARTIES_MAX < ACCESS_LOG_KNOWN_MAX / 4,
              "the table stays half empty");

void access_log_dedup_init(struct access_log_dedup *t, struct clock clock,
                           const uint64_t map_seed[2])
{
    *t = (struct access_log_dedup){.clock = clock};
    map_init(&t->all, map_seed[0], map_seed[1]);
    buf_init(&t->names, (size_t)SLOTS * ACCESS_LOG_ITEM_BYTES_MAX);
    buf_init(&t->notes, ACCESS_LOG_WAITING_BYTES_MAX);
}

void access_log_dedup_forget(struct access_log_dedup *t)
{
    const uint64_t seed[2] = {t->all.seed[0], t->all.seed[1]};
    struct bytes key;
    void *value;
    for (size_t at = 0; map_next(&t->all, &at, &key, &value);) {
        free(value);
    }
    map_done(&t->all);
    map_init(&t->all, seed[0], seed[1]);
    buf_clear(&t->names);
    free(t->slots);
    t->slots = NULL;
    t->last = NULL;
    t->known = 0;
}

void access_log_dedup_done(struct access_log_dedup *t)
{
    access_log_dedup_forget(t);
    buf_done(&t->names);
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

static struct trail *find_or_add(struct access_log_dedup *t, const struct key *k)
{
    struct trail *trail = map_get(&t->all, bytes_of(k->text, k->size));
    if (trail == NULL) {
        trail = mem_new(1, sizeof *trail);
        trail->of = t;
        trail->key.size = k->size;
        memcpy(trail->key.text, k->text, k->size);
        const char *reader = trail->key.text + 1;
        const struct look look = {.reader = bytes_text(reader),
                                  .kind = bytes_text(KINDS[(size_t)k->text[0]]),
                                  .contract = bytes_text(reader + strlen(reader) + 1)};
        access_log_store_form(&look, &trail->look);
        map_put(&t->all, bytes_of(k->text, k->size), trail);
        trail->number = 2 * (uint32_t)t->all.count;
        t->known++;
    }
    if (t->slots == NULL) {
        t->slots = mem_new(SLOTS, sizeof *t->slots);
    }
    return trail;
}

struct trail *access_log_dedup_find(struct access_log_dedup *t,
                                    const struct access_log_dedup_name *name)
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
    if (t->known >= ACCESS_LOG_KNOWN_MAX) {
        access_log_dedup_forget(t);
    }
    if (t->last == NULL || t->last->key.size != k.size ||
        memcmp(t->last->key.text, k.text, k.size) != 0) {
        t->last = find_or_add(t, &k);
    }
    t->last->look.time_ns = 0; /* The first note of this read asks the clock. */
    return t->last->everybody ? NULL : t->last;
}

/* Returns whether the name is known under that number. With `learn`, an unknown name is added. */
static bool knows(struct access_log_dedup *t, uint32_t number, struct bytes name, bool learn)
{
    const uint32_t hash = crc32c(number * UINT32_C(0x9e3779b1), name.data, name.size);
    for (uint32_t i = 0; i < PROBES; i++) {
        struct access_log_dedup_known *k = &t->slots[(hash + i) % SLOTS];
        if (k->number == 0) {
            if (learn) {
                *k = (struct access_log_dedup_known){number, hash, (uint32_t)t->names.size,
                                                     (uint32_t)name.size};
                buf_put_bytes(&t->names, name);
                t->known++;
            }
            return false;
        }
        if (k->hash == hash && k->number == number &&
            bytes_equal(name, bytes_of(t->names.data + k->at, k->size))) {
            return true;
        }
    }
    return false;
}

void access_log_dedup_note(struct trail *trail, struct bytes party)
{
    struct access_log_dedup *t = trail->of;
    const bool room = t->notes.size + ACCESS_ENTRY_BYTES_MAX <= ACCESS_LOG_WAITING_BYTES_MAX;
    if (trail->everybody || party.size > NAME_BYTES_MAX ||
        (party.size > 0 && knows(t, trail->number, party, room))) {
        return;
    }
    if (!room) {
        t->lost = true;
        return;
    }
    if (trail->look.time_ns == 0) {
        trail->look.time_ns = clock_wall_ns(&t->clock);
    }
    trail->everybody = party.size == 0 || trail->parties++ == ACCESS_LOG_TRAIL_PARTIES_MAX;
    access_log_store_note(trail->everybody ? bytes_text("") : party, &trail->look, &t->notes);
}

bool access_log_dedup_repeats(struct trail *trail, struct bytes item)
{
    struct access_log_dedup *t = trail->of;
    const bool room = t->known < ACCESS_LOG_KNOWN_MAX / 2; /* The rest is for parties. */
    return trail->everybody || (item.size > 0 && item.size <= ACCESS_LOG_ITEM_BYTES_MAX &&
                                knows(t, trail->number + 1, item, room));
}
