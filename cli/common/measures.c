#include "cli/common/measures.h"

#include "base/limits.h"
#include "base/scoped.h"
#include "cli/common/law.h"

err measures_fetch(struct session *s, bool local, struct measures_reply **ret)
{
    const struct measures_request q = {.local = local};
    struct bytes answer;
    measures_request_encode(&q, &s->request);
    err e = session_ask(s, METHOD_MEASURES, &answer);
    if (err_is(e, ERR_DENIED)) { /* it has no such method: whoever may not ask is told so later */
        *ret = arena_new(&s->arena, 1, sizeof **ret);
        s->why.text[0] = '\0';
        return err_ok();
    }
    TRY(e);
    return measures_reply_decode(answer, &s->arena, ret, &s->why);
}

err registry_fetch(struct session *s, struct rules_registry **ret)
{
    struct measures_reply *r = NULL;
    SCOPED(buf) lines = buf_empty(RULES_REGISTRY_BYTES_MAX + 1);
    if (given_value(s->given, "registry") != NULL) {
        return law_registry(s->given, ret, &s->why);
    }
    TRY(measures_fetch(s, false, &r));
    if (r->measure_count == 0) {
        return law_registry(s->given, ret, &s->why);
    }
    for (size_t i = 0; i < r->measure_count; i++) {
        buf_put_bytes(&lines, r->measures[i].line);
        buf_put_u8(&lines, '\n');
    }
    return rules_registry_parse(buf_bytes(&lines), ret, &s->why);
}
