#include "gateway/rate_limit.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "crypto/random.h"
#include "crypto/sha256.h"
#include "gateway/http/limits.h"

enum { MARK_SIZE = 16, BURST_S = 2 };

struct caller {
    struct rate_limit_options limits;
    uint64_t paid_ns; /* its calls so far, spaced out at the rate, would last until then */
    uint32_t calls, streams;
    uint64_t until_ns; /* when a person's last session ends */
    size_t opened;     /* sessions; 0: it is an address */
    char *party;       /* owned */
    struct known_session {
        uint8_t mark[MARK_SIZE], public_key[32];
        bool auditor;
    } sessions[];
};

void rate_limit_init(struct rate_limit *all, struct rate_limit_options person,
                     struct rate_limit_options address)
{
    *all = (struct rate_limit){.person = person, .address = address};
    map_init(&all->persons, random_u64(), random_u64());
    map_init(&all->addresses, random_u64(), random_u64());
    map_init(&all->sessions, random_u64(), random_u64());
}

static void forget_session(struct rate_limit *all, struct caller *c, size_t index)
{
    map_remove(&all->sessions, bytes_of(c->sessions[index].mark, MARK_SIZE));
}

static void sweep(struct rate_limit *all, struct map *map, uint64_t now_ns)
{
    struct bytes key;
    void *value = NULL;
    for (size_t at = 0; map_next(map, &at, &key, &value);) {
        struct caller *c = value;
        if (c->calls > 0 || c->streams > 0 || c->paid_ns > now_ns || c->until_ns > now_ns) {
            continue;
        }
        for (size_t i = 0; i < c->opened && i < CALLER_SESSIONS_MAX; i++) {
            forget_session(all, c, i);
        }
        free(c->party);
        free(map_remove(map, key));
        at--;
    }
}

void rate_limit_sweep(struct rate_limit *all, uint64_t now_ns)
{
    sweep(all, &all->persons, now_ns);
    sweep(all, &all->addresses, now_ns);
}

void rate_limit_done(struct rate_limit *all)
{
    rate_limit_sweep(all, UINT64_MAX);
    require(all->persons.count == 0);
    require(all->addresses.count == 0);
    map_done(&all->persons);
    map_done(&all->addresses);
    map_done(&all->sessions);
}

void rate_limit_note_session(struct rate_limit *all, struct bytes session,
                             struct rate_limit_session whose, uint64_t until_ns)
{
    const struct bytes party = bytes_text(whose.party);
    uint8_t mark[SHA256_SIZE];
    struct caller *c = map_get(&all->persons, party);
    sha256(session.data, session.size, mark);
    if (map_get(&all->sessions, bytes_of(mark, MARK_SIZE)) != NULL ||
        (c == NULL && all->persons.count >= CALLERS_PERSONS_MAX)) {
        return;
    }
    if (c == NULL) {
        c = mem_new(1, sizeof *c + CALLER_SESSIONS_MAX * sizeof *c->sessions);
        c->limits = all->person;
        c->party = mem_text(whose.party);
        map_put(&all->persons, party, c);
    }
    const size_t index = c->opened % CALLER_SESSIONS_MAX;
    if (c->opened++ >= CALLER_SESSIONS_MAX) {
        forget_session(all, c, index);
    }
    memcpy(c->sessions[index].mark, mark, MARK_SIZE);
    memcpy(c->sessions[index].public_key, whose.public_key, sizeof whose.public_key);
    c->sessions[index].auditor = whose.auditor;
    map_put(&all->sessions, bytes_of(mark, MARK_SIZE), c);
    c->until_ns = until_ns > c->until_ns ? until_ns : c->until_ns;
}

bool rate_limit_find_session(const struct rate_limit *all, struct bytes session,
                             struct rate_limit_session *ret)
{
    uint8_t mark[SHA256_SIZE];
    sha256(session.data, session.size, mark);
    const struct caller *c = map_get(&all->sessions, bytes_of(mark, MARK_SIZE));
    for (size_t i = 0; c != NULL && i < CALLER_SESSIONS_MAX; i++) {
        if (memcmp(c->sessions[i].mark, mark, MARK_SIZE) == 0) {
            *ret =
                (struct rate_limit_session){.party = c->party, .auditor = c->sessions[i].auditor};
            memcpy(ret->public_key, c->sessions[i].public_key, sizeof ret->public_key);
            return true;
        }
    }
    return false;
}

struct caller *rate_limit_find(struct rate_limit *all, struct bytes session, const char *address)
{
    struct caller *c = NULL;
    if (session.size > 0) {
        uint8_t mark[SHA256_SIZE];
        sha256(session.data, session.size, mark);
        c = map_get(&all->sessions, bytes_of(mark, MARK_SIZE));
    }
    if (c == NULL) {
        c = map_get(&all->addresses, bytes_text(address));
    }
    if (c == NULL) {
        c = mem_new(1, sizeof *c);
        c->limits = all->address;
        map_put(&all->addresses, bytes_text(address), c);
    }
    return c;
}

bool rate_limit_is_person(const struct caller *c)
{
    return c->opened > 0;
}

enum rate_limit_verdict rate_limit_admit(struct caller *c, bool stream, uint64_t now_ns)
{
    const uint64_t paid_ns =
        (c->paid_ns > now_ns ? c->paid_ns : now_ns) + NS_PER_S / c->limits.calls_per_s;
    if (paid_ns - now_ns > BURST_S * NS_PER_S || c->calls >= BURST_S * c->limits.calls_per_s) {
        return RATE_LIMIT_TOO_FAST;
    }
    if (stream && c->streams >= c->limits.streams) {
        return RATE_LIMIT_TOO_MANY_STREAMS;
    }
    c->paid_ns = paid_ns;
    *(stream ? &c->streams : &c->calls) += 1;
    return RATE_LIMIT_ADMITTED;
}

void rate_limit_leave(struct caller *c, bool stream)
{
    uint32_t *count = stream ? &c->streams : &c->calls;
    require(*count > 0);
    *count -= 1;
}
