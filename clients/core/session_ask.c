#include "clients/core/session_ask.h"

#include "proto/service.h"

err session_ask(struct session *s, const char *path, struct bytes *ret)
{
    return session_ask_into(s, path, &s->arena, ret);
}

err session_ask_into(struct session *s, const char *path, struct arena *a, struct bytes *ret)
{
    err e = client_ask_with_reason(s->client, path, &s->request, a, ret, &s->refusal, &s->why);
    buf_clear(&s->request);
    return e;
}

bool session_is_hidden(const struct session *s, err e)
{
    return err_is(e, ERR_DENIED) && s->refusal.reason == REASON_OTHERS_DATA;
}

bool session_is_not_found(const struct session *s, err e)
{
    return err_is(e, ERR_DENIED) && s->refusal.reason == REASON_NOT_FOUND;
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
    s->level_seen = *ret;
    return err_ok();
}

err session_history(struct session *s, uint64_t before_ns, struct history_reply **ret)
{
    struct bytes answer;
    history_request_encode(&(struct history_request){.before_ns = before_ns}, &s->request);
    TRY(session_ask(s, METHOD_HISTORY, &answer));
    return history_reply_decode(answer, &s->arena, ret, &s->why);
}
