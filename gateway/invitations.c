#include "gateway/invitations.h"

#include <stdlib.h>

#include <jansson.h>

#include "base/log.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/random.h"
#include "gateway/http/limits.h"

enum { GRANT_ARENA_BYTES = 1 << 20 };

static const uint64_t DAY_NS = 86400 * NS_PER_S;

void invitations_init(struct gateway *g)
{
    map_init(&g->inviters, random_u64(), random_u64());
}

void invitations_done(struct gateway *g)
{
    struct bytes party;
    void *paid_ns = NULL;
    for (size_t at = 0; map_next(&g->inviters, &at, &party, &paid_ns);) {
        free(paid_ns);
    }
    map_done(&g->inviters);
}

static uint64_t interval_ns(const struct gateway *g)
{
    return DAY_NS / g->settings->invitations_per_day;
}

/* The manager's invitations so far, spaced out at the daily rate, would last until *paid_ns. */
static uint32_t reserve(struct gateway *g, const char *manager)
{
    const uint64_t now_ns = loop_now_ns(g->loop);
    uint64_t *paid_ns = map_get(&g->inviters, bytes_text(manager));
    if (paid_ns == NULL) {
        paid_ns = mem_new(1, sizeof *paid_ns);
        map_put(&g->inviters, bytes_text(manager), paid_ns);
    }
    *paid_ns = *paid_ns > now_ns ? *paid_ns : now_ns;
    require(*paid_ns <= now_ns + DAY_NS);
    const uint64_t left = (now_ns + DAY_NS - *paid_ns) / interval_ns(g);
    const uint32_t count = left < JOB_INVITATIONS_MAX ? (uint32_t)left : JOB_INVITATIONS_MAX;
    *paid_ns += count * interval_ns(g);
    return count;
}

struct invitation_grant *invitations_grant(const struct call *c, const char *manager,
                                           bool registers)
{
    const struct settings *s = c->gateway->settings;
    struct invitation_grant *grant = mem_new(1, sizeof *grant);
    struct arena *a = &grant->arena;
    arena_init(a, GRANT_ARENA_BYTES);
    grant->manager = arena_text(a, bytes_text(manager));
    grant->address = arena_text(a, bytes_text(c->address));
    grant->reserved = registers ? reserve(c->gateway, manager) : 0;
    grant->options =
        arena_new(a, s->invitations.count + s->manager_count + 3, sizeof *grant->options);
    const char **at = grant->options;
    for (size_t i = 0; i < s->invitations.count; i++) {
        *at++ = arena_printf(a, "--grant=%s", s->invitations.names[i]);
    }
    for (size_t i = 0; i < s->manager_count; i++) {
        *at++ = arena_printf(a, "--except=%s", s->managers[i]);
    }
    if (s->public_party != NULL) {
        *at++ = arena_printf(a, "--except=%s", s->public_party);
    }
    *at = registers ? arena_printf(a, "--limit=%u", grant->reserved) : NULL;
    return grant;
}

static void note(struct gateway *g, const struct invitation_grant *grant, const char *party)
{
    char text[SECURITY_LINE_SIZE];
    const struct security_line line = {.who = bytes_text(grant->manager),
                                       .from = bytes_text(grant->address),
                                       .what = bytes_text("invite"),
                                       .party = bytes_text(party)};
    if (security_log_line(&g->security_log, SECURITY_KEY_CHANGE, line, text)) {
        log_info("%s", text);
    }
}

/* Returns how many invitations the registrar has recorded, or may have. */
static uint32_t note_report(struct gateway *g, const struct invitation_grant *grant,
                            struct bytes answer)
{
    json_t *response = json_loadb((const char *)answer.data, answer.size, 0, NULL);
    const char *output = json_string_value(json_object_get(response, "output"));
    json_t *report = output == NULL ? NULL : json_loads(output, 0, NULL);
    const json_t *people = json_object_get(report, "people");
    uint32_t count = 0;
    for (size_t i = 0; i < json_array_size(people); i++) {
        const json_t *person = json_array_get(people, i);
        const char *party = json_string_value(json_object_get(person, "party"));
        if (party != NULL && json_is_true(json_object_get(person, "registered"))) {
            note(g, grant, party);
            count++;
        }
    }
    if (people == NULL) {
        note(g, grant, "");
        log_warn("registrar: the invitations of %s ended without a report; if this repeats, run "
                 "`concordat doctor`",
                 grant->manager);
        g->metrics.key_jobs_failed++;
        count = grant->reserved;
    } else if (count > 0) {
        log_info("registrar: invitations by %s: %u", grant->manager, count);
    }
    json_decref(report);
    json_decref(response);
    return count < grant->reserved ? count : grant->reserved;
}

void invitations_settle(struct gateway *g, struct invitation_grant *grant, bool was_started,
                        struct bytes answer)
{
    if (grant == NULL) {
        return;
    }
    if (grant->reserved > 0) {
        const uint32_t used = was_started ? note_report(g, grant, answer) : 0;
        uint64_t *paid_ns = map_get(&g->inviters, bytes_text(grant->manager));
        require(paid_ns != NULL);
        *paid_ns -= (grant->reserved - used) * interval_ns(g);
    }
    arena_done(&grant->arena);
    free(grant);
}
