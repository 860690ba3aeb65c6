#include "cli/common/session.h"

#include <string.h>

#include "base/limits.h"
#include "cli/common/findings_report.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "clients/core/addresses.h"
#include "clients/core/request.h"

enum { DEADLINE_S_MAX = 86400 };

int session_open(const struct given *g, struct session *ret)
{
    return session_open_with(g, (struct session_policy){0}, ret);
}

int session_open_with(const struct given *g, struct session_policy policy, struct session *ret)
{
    uint64_t seconds = policy.deadline_s != 0 ? policy.deadline_s : CLIENT_DEADLINE_NS / NS_PER_S;
    *ret = (struct session){.given = g, .registry = given_value(g, "registry")};
    if (!g->json) {
        show_plain_output();
    }
    if (!given_number(g, "deadline", 1, DEADLINE_S_MAX, &seconds)) {
        return EXIT_USAGE;
    }
    err e = profile_load(g, &ret->profile, &ret->why);
    if (failed(e)) {
        return complain_err(e, &ret->why);
    }
    arena_init(&ret->arena, SESSION_ARENA);
    buf_init(&ret->request, GRPC_MESSAGE_BYTES_MAX);
    buf_init(&ret->token, GRPC_MESSAGE_BYTES_MAX);
    struct client_options o = {.profile = &ret->profile,
                               .node = policy.any_node ? NULL : given_value(g, "node"),
                               .deadline_ns = seconds * NS_PER_S,
                               .late = policy.allow_expired ? &ret->late : NULL,
                               .silence_ns = policy.silence_ns};
    addresses_find(&ret->profile, o.node);
    e = client_open(&o, &ret->client, &ret->why);
    return failed(e) ? session_fail(ret, e) : EXIT_DONE;
}

int session_close(struct session *s, int code)
{
    if (s->client != NULL) {
        addresses_learn(s);
        client_learn(s->client, false);
    }
    client_free(s->client);
    buf_done(&s->request);
    buf_done(&s->token);
    arena_done(&s->arena);
    profile_done(&s->profile);
    return code;
}

int session_fail(struct session *s, err e)
{
    if (s->refusal.reason != REASON_NONE) {
        findings_keep_reason(reason_name(s->refusal.reason));
    }
    return session_close(s, complain_err(e, &s->why));
}

int request_code(const struct submit_reply *r)
{
    return request_accepted(r) ? EXIT_DONE : EXIT_REFUSED;
}

void session_note_filtered(const char *missing)
{
    report_note("partial view (limited to what this profile may read): %s", missing);
}

void session_warn_filtered(struct bytes place)
{
    report_warning("this profile sees only some rows of '%.*s', so what is said of the ledger may "
                   "be wrong; use one of the party that signs readings, or of its institution. "
                   "If the table comes from another contract, that party needs a grant on the "
                   "contract it imports into (under strict reads, on the other one): "
                   "`concordat proposal new action sight_grant`, place '*'",
                   (int)place.size, (const char *)place.data);
}

int session_finish(struct session *s, err e, int code)
{
    return failed(e) ? session_fail(s, e) : session_close(s, code);
}

int session_run(const struct given *g, err (*body)(struct session *s))
{
    struct session s;
    const int code = session_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    return session_finish(&s, body(&s), EXIT_DONE);
}
