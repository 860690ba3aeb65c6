#include "cli/commands/records/personal_data.h"

#include "base/hex.h"
#include "cli/common/query_options.h"
#include "input/json_access.h"

static err classify_page(struct session *s, struct classify_request q, json_t *records, size_t from)
{
    struct record_ref refs[CLASSIFY_RECORDS_MAX];
    struct classify_reply *r = NULL;
    struct bytes answer;
    q.records = refs;
    for (size_t i = from; i < json_array_size(records) && i - from < CLASSIFY_RECORDS_MAX; i++) {
        const json_t *record = json_array_get(records, i);
        const json_t *position = json_object_get(record, "position");
        struct record_ref *ref = &refs[q.record_count++];
        ref->position = (uint64_t)json_integer_value(position);
        if (!json_is_integer(position) ||
            failed(hex_decode(bytes_text(json_get_text(record, "request_hash")), ref->request_hash,
                              sizeof ref->request_hash))) {
            return err_fail(&s->why, ERR_INVALID, "a record has no valid position or request_hash");
        }
    }
    classify_request_encode(&q, &s->request);
    TRY(session_ask(s, METHOD_CLASSIFY, &answer));
    TRY(classify_reply_decode(answer, &s->arena, &r, &s->why));
    if (r->relation_count != q.record_count) {
        return err_fail(&s->why, ERR_CORRUPT, "the node did not classify all records");
    }
    for (size_t i = 0; i < r->relation_count; i++) {
        json_set_int(json_array_get(records, from + i), "relation", r->relations[i]);
    }
    return err_ok();
}

err personal_classify(struct session *s, const char *party, bool requests, json_t *records)
{
    const struct classify_request q = {.party = bytes_text(party), .requests = requests};
    for (size_t from = 0; from < json_array_size(records); from += CLASSIFY_RECORDS_MAX) {
        TRY(classify_page(s, q, records, from));
    }
    return err_ok();
}
