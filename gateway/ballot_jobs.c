#include "gateway/ballot_jobs.h"

#include <jansson.h>

#include "base/hex.h"
#include "gateway/json/json.h"

/* clang-format off */
const struct job BALLOT_JOB = {"ballot", JOB_ANYBODY, "ballot serve --deadline 10", {
    {"job", JOB_WORD, JOB_ARGUMENT | JOB_NEEDED},
    {"request", JOB_FILE, JOB_ARGUMENT | JOB_NEEDED},
    {"contract", JOB_WORD, JOB_MANY | JOB_NEEDED},
    {"node", JOB_TEXT, JOB_NEEDED},
}};
/* clang-format on */

bool ballot_job_is_offered(const struct gateway *g, const struct public_job *job)
{
    return g->settings->ballots.count > 0;
}

err ballot_job_prepare(const struct public_run *run, struct buf *ret, struct errtext *reterr)
{
    const struct settings_contracts *contracts = &run->gateway->settings->ballots;
    const json_t *node = json_object_get(json_array_get(run->gateway->network.shown, 0), "name");
    buf_printf(ret, "{\"options\":{\"job\":\"%s\",\"node\":", run->job->name);
    json_put_quoted(ret, bytes_of(json_string_value(node), json_string_length(node)));
    buf_put_text(ret, ",\"contract\":\"");
    for (size_t i = 0; i < contracts->count; i++) {
        buf_printf(ret, "%s\\n", contracts->names[i]);
    }
    buf_put_text(ret, "\"},\"files\":[{\"name\":\"request\",\"role\":\"request\",\"content\":\"");
    char *room = (char *)buf_room(ret, base64_length(run->body.size) + 1);
    if (room == NULL) {
        return err_fail(reterr, ERR_LIMIT, "the request is too large");
    }
    base64_encode(run->body, room);
    buf_added(ret, base64_length(run->body.size));
    buf_put_text(ret, "\"}]}");
    return err_ok();
}

err ballot_job_finish(const struct public_run *run, struct buf *ret, struct errtext *reterr)
{
    json_t *result = json_loadb((const char *)run->result.data, run->result.size, 0, NULL);
    const char *output = "";
    const char *messages = "the command's result is unreadable";
    int code = 1;
    err e = err_ok();
    if (json_unpack(result, "{si ss ss}", "exit", &code, "output", &output, "messages",
                    &messages) != 0 ||
        code != 0) {
        e = err_fail(reterr, ERR_IO, "%.*s", (int)strcspn(messages, "\n"), messages);
    } else {
        buf_put_text(ret, output);
    }
    json_decref(result);
    return e;
}
