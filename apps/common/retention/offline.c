#include "apps/common/retention/offline.h"

#include <stdlib.h>

#include "base/clock.h"
#include "base/limits.h"
#include "base/require.h"
#include "base/scoped.h"

static void on_result(void *ctx, const struct rules_event *event, const struct rules_out *out)
{
    struct offline *o = ctx;
    o->accepted = out->end == RULES_ACCEPTED;
}

void offline_init(struct offline *o, const struct rules_program *program, uint64_t now_ns)
{
    *o = (struct offline){.run = rules_run_new(program)};
    civil_time_print((struct civil_time){(int64_t)(now_ns / NS_PER_S), 0}, o->now);
    rules_run_watch(o->run, o, on_result);
}

void offline_done(struct offline *o)
{
    rules_run_free(o->run);
}

bool offline_accepts(struct offline *o, const char *action, json_t *signers, json_t *arguments)
{
    json_auto_t *event = json_pack("{ss so ss so}", "event", action, "by", signers, "now", o->now,
                                   "args", arguments);
    SCOPED_FREE char *line = json_dumps(event, JSON_COMPACT);
    struct errtext why;
    SCOPED(buf) results = buf_empty(RULES_JSON_BYTES_MAX);
    require(line != NULL);
    o->accepted = false;
    const err e = rules_run_line(o->run, bytes_text(line), &results, &why);
    return !failed(e) && o->accepted;
}
