/* The public jobs of docs/reference/ballots.md. The request comes from a stranger, and the gateway
 * has not parsed it. The caller's mistakes are answers; only other failures reach the log. */
#include <stdlib.h>

#include "apps/ballot/election/archive.h"
#include "apps/ballot/election/roles.h"
#include "apps/ballot/election/status.h"
#include "apps/ballot/format/group.h"
#include "base/hex.h"
#include "cli/common/show.h"
#include "input/json_access.h"

enum { PART_BYTES = 2 << 20, ID_BYTES_MAX = 40 }; /* a part occupies a worker only briefly */

static err refuse(json_t *answer, const char *reason, const char *message)
{
    json_object_update_new(answer, json_pack("{ss ss}", "refused", reason, "message", message));
    return err_ok();
}

static err serve_list(struct election *e, json_t *answer)
{
    json_t *all = json_array();
    json_object_set_new(answer, "elections", all);
    for (size_t i = 0; (e->contract = e->settings->contracts.items[i]) != NULL; i++) {
        TRY(election_list(e, all));
    }
    return err_ok();
}

static err serve_status(struct election *e, const json_t *request, json_t *answer)
{
    const char *credential = row_string(request, "credential");
    uint8_t point[GROUP_POINT_SIZE];
    TRY(election_load(e));
    if (json_object_get(request, "credential") == NULL) {
        json_object_update(answer, election_describe(e));
        return err_ok();
    }
    return group_unhex(bytes_text(credential), point)
               ? election_track(e, credential, answer)
               : refuse(answer, "invalid", "a credential has 64 lower-case hexadecimal digits");
}

/* A receipt is optional, because waiting for the next tree head occupies a worker for a second. */
static err serve_cast(struct election *e, const json_t *request, json_t *answer)
{
    TRY(box_sign_in(e));
    const err cast = box_cast(e, bytes_text(row_string(request, "ballot")),
                              row_flag(request, "receipt"), answer);
    return err_is(cast, ERR_DENIED) && e->s->refusal.reason == REASON_PAUSED
               ? refuse(answer, "paused",
                        "voting is paused; send the ballot again after the resume")
               : cast;
}

/* The cursor is the writer's state. A false one spoils only the caller's own copy. */
static err write_part(struct election *e, const json_t *cursor, FILE *file, json_t *answer)
{
    struct board_cursor at = {(uint64_t)row_integer(cursor, "position"),
                              row_integer(cursor, "ballots")};
    struct bel out;
    bulletin_begin(e, file, &out);
    out.height = (uint64_t)row_integer(cursor, "height");
    snprintf(out.parent.hex, sizeof out.parent.hex, "%s", row_string(cursor, "parent"));
    if (out.height == 0 || at.ballots < 0 || at.position < board_start(e).position) {
        struct bel_setup setup = {"", "", ""};
        TRY(bulletin_setup(e, &setup));
        (void)bel_setup(&out, setup);
        at = board_start(e);
    } else if (at.ballots < row_integer(e->row, "ballots")) {
        json_t *discarded = NULL;
        TRY(board_discarded(e, 0, &discarded));
        TRY(board_copy(e, discarded, PART_BYTES, &at, &out));
    } else {
        return bulletin_put_ending(e, &out);
    }
    json_object_set_new(answer, "cursor",
                        json_pack("{sI sI sI ss}", "position", (json_int_t)at.position, "ballots",
                                  (json_int_t)at.ballots, "height", (json_int_t)out.height,
                                  "parent", out.parent.hex));
    return err_ok();
}

static err serve_archive(struct election *e, const json_t *request, json_t *answer)
{
    char *data = NULL;
    size_t size = 0;
    TRY(election_load(e));
    if (row_string(e->row, "archive")[0] == '\0') {
        return refuse(answer, "uncounted", "the archive is published after the count");
    }
    FILE *file = open_memstream(&data, &size);
    if (file == NULL) {
        return err_fail(e->why, ERR_IO, "out of memory");
    }
    const err written = write_part(e, json_object_get(request, "cursor"), file, answer);
    const err closed = bulletin_close(e, file, "the archive");
    char *text = arena_new(&e->arena, base64_length(size) + 1, 1);
    base64_encode(bytes_of(data, size), text);
    free(data);
    json_set_text(answer, "data", text);
    return failed(closed) ? closed : written;
}

static err dispatch(struct election *e, const char *job, const json_t *request, json_t *answer)
{
    const bool status = strcmp(job, "ballot-status") == 0;
    if (!json_is_object(request)) {
        return refuse(answer, "invalid", "the request is not a JSON object");
    }
    if (status && json_object_size(request) == 0) {
        return serve_list(e, answer);
    }
    for (size_t i = 0; (e->contract = e->settings->contracts.items[i]) != NULL; i++) {
        if (strcmp(e->contract, row_string(request, "contract")) == 0) {
            break;
        }
    }
    e->id = row_string(request, "id");
    if (e->contract == NULL || strlen(e->id) > ID_BYTES_MAX) {
        return (err){ERR_NOT_FOUND};
    }
    if (strcmp(job, "ballot-cast") == 0) {
        return serve_cast(e, request, answer);
    }
    if (strcmp(job, "ballot-archive") == 0) {
        return serve_archive(e, request, answer);
    }
    return status ? serve_status(e, request, answer)
                  : err_fail(e->why, ERR_INVALID, "there is no job '%s'; see --help", job);
}

err box_serve(struct election *e)
{
    const json_t *request =
        election_own(e, json_load_file(e->settings->file, JSON_REJECT_DUPLICATES, NULL));
    json_t *answer = election_own(e, json_object());
    e->id = NULL;
    const err result = dispatch(e, e->settings->job, request, answer);
    TRY(err_is(result, ERR_NOT_FOUND) ? refuse(answer, "unknown", "there is no such election here")
                                      : result);
    show_json_line(json_incref(answer));
    return err_ok();
}
