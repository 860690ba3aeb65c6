#include "cli/session.h"

#include <string.h>

#include "base/limits.h"
#include "cli/addresses.h"
#include "cli/commands.h"
#include "cli/sending.h"
#include "cli/show.h"

enum { SESSION_ARENA = 256 << 20, DEADLINE_S_MAX = 86400, IMPORT_DEADLINE_S = 600 };

int session_open(const struct given *g, struct session *ret)
{
    /* An import runs unattended: it waits out a restart, and is patient with a busy ledger. A watch
     * has no answer to wait for: a sign of life tells a quiet ledger from a node that hangs. */
    bool import = g->command == &IMPORT_READINGS;
    uint64_t seconds = import ? IMPORT_DEADLINE_S : CLIENT_DEADLINE_NS / NS_PER_S;
    *ret = (struct session){.given = g};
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
                               .node = given_value(g, "node"),
                               .deadline_ns = seconds * NS_PER_S,
                               .late = g->command == &AUTHORITY_ADD ? &ret->late : NULL,
                               .silence_ns = import                 ? SENDING_SILENCE_MIN_NS
                                             : g->command == &WATCH ? CLIENT_ATTEMPT_NS
                                                                    : 0};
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
    return session_close(s, complain_err(e, &s->why));
}

err session_ask(struct session *s, const char *path, struct bytes *ret)
{
    err e = client_ask(s->client, path, &s->request, &s->arena, ret, &s->why);
    buf_clear(&s->request);
    return e;
}

bool session_next_page(struct session *s, struct bytes token)
{
    buf_clear(&s->token);
    buf_put_bytes(&s->token, token);
    arena_reset(&s->arena);
    return s->token.size > 0;
}

struct bytes session_text(const char *text)
{
    return text == NULL ? bytes_of("", 0) : bytes_text(text);
}

err session_level(struct session *s, uint32_t *ret)
{
    const struct status_request none = {0};
    struct status_reply *r = NULL;
    struct bytes answer;
    status_request_encode(&none, &s->request);
    TRY(session_ask(s, METHOD_STATUS, &answer));
    TRY(status_reply_decode(answer, &s->arena, &r, &s->why));
    *ret = r->level == 0 ? 1 : r->level; /* the first release names none */
    return err_ok();
}
