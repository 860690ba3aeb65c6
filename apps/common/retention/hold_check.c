#include "apps/common/retention/hold_check.h"

#include "apps/common/retention/hold_register.h"

static err ask(struct hold_register *r, const char *archivist, json_t *people)
{
    json_auto_t *released = json_object();
    TRY(hold_register_release(r, archivist, people, released));
    for (void *at = json_object_iter(people); at != NULL; at = json_object_iter_next(people, at)) {
        if (json_object_get(released, json_object_iter_key(at)) == NULL) {
            return err_fail(&r->law.session->why, ERR_CONFLICT, "%s is under a legal hold in %s",
                            json_object_iter_key(at), r->name);
        }
    }
    return err_ok();
}

static err check(struct hold_register *r, json_t *people)
{
    json_auto_t *archivists = hold_register_parties(r, HOLD_ARCHIVIST);
    return json_array_size(archivists) > 0
               ? ask(r, json_string_value(json_array_get(archivists, 0)), people)
               : err_fail(
                     &r->law.session->why, ERR_CONFLICT,
                     "%s has legal holds, and only an archivist can ask whether %s is held; run "
                     "this with the key of one",
                     r->name, json_object_iter_key(json_object_iter(people)));
}

err hold_check_released(struct session *s, const char *named, json_t *people, bool *ret_has_holds)
{
    const struct arena callers = s->arena;
    struct hold_register r;
    arena_init(&s->arena, SESSION_ARENA);
    err e = hold_register_find(s, named, &r);
    if (!failed(e)) {
        e = hold_register_has_holds(&r, ret_has_holds);
    }
    if (!failed(e) && *ret_has_holds) {
        e = check(&r, people);
    }
    hold_register_done(&r);
    arena_done(&s->arena);
    s->arena = callers;
    return e;
}
