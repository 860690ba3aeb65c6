#include "apps/common/retention/hold_check.h"

#include "apps/common/retention/hold_register.h"
#include "apps/common/retention/retention.h"

static err ask(struct hold_register *r, const char *archivist, const char *who)
{
    json_auto_t *people = json_pack("{sb}", who, true);
    json_auto_t *released = json_object();
    const err e = hold_register_release(r, archivist, people, released);
    const bool is_released = json_object_get(released, who) != NULL;
    TRY(e);
    return is_released ? err_ok()
                       : err_fail(&r->law.session->why, ERR_CONFLICT,
                                  "%s is under a legal hold in %s", who, r->name);
}

static err check(struct hold_register *r, const char *who)
{
    json_auto_t *readable = json_object();
    int64_t holds = 0;
    err e = retention_read_holds(&r->law, readable, &holds);
    if (failed(e) || holds == 0) {
        return e;
    }
    json_auto_t *archivists = hold_register_parties(r, HOLD_ARCHIVIST);
    e = json_array_size(archivists) > 0
            ? ask(r, json_string_value(json_array_get(archivists, 0)), who)
            : err_fail(&r->law.session->why, ERR_CONFLICT,
                       "%s has legal holds, and only an archivist can ask whether %s is held; run "
                       "this with the key of one",
                       r->name, who);
    return e;
}

err hold_check_released(struct session *s, const char *named, const char *who)
{
    const struct arena callers = s->arena;
    struct hold_register r;
    arena_init(&s->arena, SESSION_ARENA);
    err e = hold_register_find(s, named, &r);
    e = failed(e) || !r.found ? e : check(&r, who);
    hold_register_done(&r);
    arena_done(&s->arena);
    s->arena = callers;
    return e;
}
