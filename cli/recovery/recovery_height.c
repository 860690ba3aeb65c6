#include "cli/recovery/recovery_height.h"

#include <inttypes.h>

#include "base/clock.h"
#include "base/scoped.h"
#include "crypto/keyfile.h"
#include "rules/model/civil.h"

static bool time_read(const char *text, uint64_t *ret_ns)
{
    struct civil_time time;
    if (civil_time_parse(bytes_text(text), &time) != NUM_OK || time.seconds <= 0 ||
        (uint64_t)time.seconds >= BLOCK_TIME_NS_MAX / NS_PER_S) {
        (void)complain(EXIT_USAGE, "--before %s: a time like 2026-07-01T14:30:00+02:00 is expected",
                       text);
        return false;
    }
    *ret_ns = (uint64_t)time.seconds * NS_PER_S + (uint64_t)time.nanos;
    return true;
}

bool recovery_height_given(const struct given *g, struct recovery_height *ret)
{
    *ret = (struct recovery_height){.option = NULL};
    if (given_has(g, "height") + given_has(g, "before") + given_has(g, "before-record") +
            given_has(g, "than") >
        1) {
        (void)complain(EXIT_USAGE,
                       "pass only one of --height, --before, --before-record and --than");
        return false;
    }
    if (given_has(g, "before")) {
        *ret = (struct recovery_height){.option = "before", .kind = RECOVERY_BEFORE_TIME_NS};
        return time_read(given_value(g, "before"), &ret->value);
    }
    if (given_has(g, "before-record")) {
        *ret = (struct recovery_height){.option = "before-record", .kind = RECOVERY_BEFORE_RECORD};
    } else if (given_has(g, "height")) {
        *ret = (struct recovery_height){.option = "height", .is_exact = true};
    }
    return ret->option == NULL || given_number(g, ret->option, 1, INT64_MAX, &ret->value);
}

err recovery_height_find(const struct recovery_height *asked, const struct recovery_rewind *r,
                         uint64_t *ret, struct errtext *reterr)
{
    const struct recovery_source *best = r->best;
    if (asked->option == NULL || asked->is_exact) {
        *ret = asked->is_exact ? asked->value : best->head.height;
        return err_ok();
    }
    if (asked->kind == RECOVERY_BEFORE_RECORD && asked->value >= best->head.position) {
        return err_fail(reterr, ERR_INVALID,
                        "--before-record %" PRIu64 ": %s has only %" PRIu64 " records",
                        asked->value, best->name, best->head.position);
    }
    return recovery_rewind_find(r, asked->kind, asked->value, ret, reterr);
}

err recovery_policy_read(const struct given *g, struct buf *ret, struct errtext *reterr)
{
    const char *path = given_value(g, "policy");
    if (path == NULL) {
        return err_ok();
    }
    TRY(keyfile_read_public(path, ret, reterr));
    return ret->size > 0 ? err_ok()
                         : err_fail(reterr, ERR_INVALID, "%s: the policy file is empty", path);
}

err recovery_height_open(const struct given *g, struct recovery_rewind r, uint64_t height,
                         struct recovery_source *ret, struct errtext *reterr)
{
    SCOPED(buf) policy = buf_empty(POLICY_BYTES_MAX);
    err e = recovery_policy_read(g, &policy, reterr);
    r.policy = buf_bytes(&policy);
    r.from_snapshot = given_has(g, "from-snapshot") || given_has(g, "trust");
    r.silent = g->json;
    e = failed(e) ? e : recovery_rewind(&r, height, ret, reterr);
    return failed(e) ? err_wrapf(reterr, e, "height %" PRIu64, height) : e;
}
