#include "cli/common/unsigned.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/hex.h"
#include "base/scoped.h"
#include "cli/common/proofs.h"
#include "cli/common/show.h"

enum { LINES_MAX = 1 << 30, ARGS_JSON_MAX = 16 << 20 };

/* Names of contracts and events have no character that JSON escapes. */
#define NAME(b) (int)(b).size, (const char *)(b).data

static bool put_args(const struct law *law, const struct event *e, struct buf *out)
{
    SCOPED(buf) json = buf_empty(ARGS_JSON_MAX);
    bool fits = false;
    for (size_t i = 0; i < law->count && !fits; i++) {
        buf_clear(&json);
        fits = rules_args_to_json(law->programs[i], e->action, e->args, &json) && !json.overflow;
    }
    buf_put_bytes(out, buf_bytes(&json));
    return fits;
}

static err add(struct unsigned_requests *u, const struct law *const *laws, bool mixed,
               const struct body *body)
{
    char id[2 * REQUEST_ID_SIZE + 1];
    json_auto_t *party = show_text(body->on_behalf);
    SCOPED_FREE char *as = json_dumps(party, JSON_ENCODE_ANY);
    if (u->count++ == 0) {
        buf_init(&u->lines, LINES_MAX);
    }
    hex_encode(bytes_of(body->request_id, REQUEST_ID_SIZE), id);
    buf_printf(&u->lines, "{\"id\":\"%s\",\"as\":%s,\"atomic\":%s,%s\"events\":[", id, as,
               body->atomic ? "true" : "false", u->are_required ? "\"required\":true," : "");
    for (uint32_t i = 0; i < body->event_count; i++) {
        const struct event *e = &body->events[i];
        const struct law *law = laws[mixed ? i : 0];
        buf_printf(&u->lines,
                   "%s{\"contract\":\"%.*s\",\"action\":\"%.*s\",\"args\":", i == 0 ? "" : ",",
                   NAME(e->contract), NAME(e->action));
        if (!put_args(law, e, &u->lines)) {
            return err_fail(&law->session->why, ERR_INVALID,
                            "no version of %s takes the arguments of %.*s", law->name,
                            NAME(e->action));
        }
        buf_put_text(&u->lines, "}");
    }
    buf_put_text(&u->lines, "]}\n");
    return err_ok();
}

err unsigned_add(struct unsigned_requests *u, const struct law *law, const struct body *body)
{
    return add(u, &law, false, body);
}

err unsigned_add_mixed(struct unsigned_requests *u, const struct law *const *laws,
                       const struct body *body)
{
    return add(u, laws, true, body);
}

const char *unsigned_path(const struct given *g)
{
    for (const struct option *o = g->command->options; o->name != NULL; o++) {
        if (strcmp(o->name, "unsigned") == 0) {
            return given_value(g, "unsigned");
        }
    }
    return given_value(g, "out");
}

err unsigned_write(const struct unsigned_requests *u, struct session *s)
{
    const char *path = unsigned_path(s->given);
    if (u->lines.overflow) {
        return err_fail(&s->why, ERR_LIMIT,
                        "the unsigned requests are more than 1 GiB; take fewer files");
    }
    return path == NULL
               ? err_ok()
               : proofs_write(path, u->count == 0 ? bytes_text("") : buf_bytes(&u->lines), &s->why);
}

err unsigned_append(const struct unsigned_requests *u, struct session *s)
{
    const char *path = unsigned_path(s->given);
    if (path == NULL || u->count == 0) {
        return err_ok();
    }
    FILE *file = fopen(path, "ae");
    const bool written = file != NULL && fwrite(u->lines.data, u->lines.size, 1, file) == 1;
    if (file == NULL || fclose(file) != 0 || !written) {
        return err_fail(&s->why, ERR_IO, "cannot write %s: %s", path, strerror(errno));
    }
    return err_ok();
}

void unsigned_done(struct unsigned_requests *u)
{
    if (u->count > 0) {
        buf_done(&u->lines);
    }
    *u = (struct unsigned_requests){.count = 0};
}
