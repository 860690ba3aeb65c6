#include "gateway/jobs/rights.h"

#include "base/require.h"
#include "net/grpc.h"

static bool is_still_wanted(void *ctx, const struct client_setback *setback)
{
    const struct job_rights_query *query = ctx;
    return !atomic_load(query->unwanted);
}

static err ask(struct session *s, struct job_rights_query *query, struct arena *a,
               struct list_rights *ret)
{
    /* A job's profile has a session or a certificate, so no party's key is read. */
    TRY(profile_read(query->profile, &(struct profile_host){0}, &s->profile, &s->why));
    require(s->profile.party == NULL || s->profile.session != NULL);
    const struct client_options options = {
        .profile = &s->profile, .observer = {.on_setback = is_still_wanted, .ctx = query}};
    TRY(client_open(&options, &s->client, &s->why));
    return list_rights_read(s, query->contract, a, ret);
}

err job_rights_read(struct job_rights_query query, struct arena *a, struct list_rights *ret,
                    struct errtext *reterr)
{
    struct session s = {0};
    arena_init(&s.arena, SESSION_ARENA);
    buf_init(&s.request, GRPC_MESSAGE_BYTES_MAX);
    const err e = ask(&s, &query, a, ret);
    if (failed(e)) {
        *reterr = s.why;
    }
    client_free(s.client);
    buf_done(&s.request);
    arena_done(&s.arena);
    profile_done(&s.profile);
    return e;
}
