#include "clients/core/session_ask.h"

#include "proto/service.h"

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
