#include "cli/common/recent_recovery.h"

#include "crypto/proof.h"
#include "proto/methods.h"
#include "proto/record.h"
#include "proto/service.h"

/* Long enough to reach the next run of an office that bills quarterly. */
#define RECENT_NS (NS_PER_S * 86400 * 100)

static err read_status(struct session *s, struct status_reply **ret)
{
    struct bytes answer;
    status_request_encode(&(struct status_request){0}, &s->request);
    TRY(session_ask(s, METHOD_STATUS, &answer));
    return status_reply_decode(answer, &s->arena, ret, &s->why);
}

static err read_record(struct session *s, uint64_t position, struct record *ret)
{
    const struct get_receipt_request request = {.has_position = true, .position = position};
    struct get_receipt_reply *reply = NULL;
    struct proof *proof = arena_new(&s->arena, 1, sizeof *proof);
    struct bytes answer;
    get_receipt_request_encode(&request, &s->request);
    TRY(session_ask(s, METHOD_GET_RECEIPT, &answer));
    TRY(get_receipt_reply_decode(answer, &s->arena, &reply, &s->why));
    TRY(proof_parse(reply->receipt, &s->arena, proof, &s->why));
    return record_decode(proof->extra, ret, &s->why);
}

json_t *recent_recovery_warn(struct session *s, const char *advice)
{
    struct status_reply *status = NULL;
    if (failed(read_status(s, &status)) || status->epoch <= 1) {
        return NULL;
    }

    /* The record of a recovery has the time of the last block that survived. */
    struct record recovery = {0};
    struct civil_zone zone;
    int32_t day = 0;
    char text[CIVIL_DATE_TEXT_MAX];
    const bool is_dated =
        !failed(read_record(s, status->epoch_size, &recovery)) &&
        civil_zone_parse(status->zone, &zone) == NUM_OK &&
        civil_time_day((struct civil_time){.seconds = (int64_t)(recovery.time_ns / NS_PER_S)}, zone,
                       &day) == NUM_OK;
    if (is_dated && status->clock_ns > recovery.time_ns + RECENT_NS) {
        return NULL;
    }
    civil_day_print(day, text);
    report_warning("a disaster recovery restored the ledger as of %s, and later records may be "
                   "lost: %s",
                   is_dated ? text : "an earlier time", advice);
    return json_pack("{s:I,s:s*}", "epoch", (json_int_t)status->epoch, "resumed_from",
                     is_dated ? text : NULL);
}
