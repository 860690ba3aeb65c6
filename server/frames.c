#include "server/frames.h"

#include <string.h>

#include "base/crc32c.h"
#include "base/cursor.h"
#include "base/require.h"
#include "base/utf8.h"
#include "server/members/bootstrap.h"

bool frame_forward_read(struct bytes frame, struct frame_forward *ret)
{
    struct cursor c = cursor_of(frame);
    struct frame_forward f = {.token = cursor_u64(&c)};
    f.envelope = cursor_bytes(&c, cursor_left(&c));
    if (!cursor_done(&c) || f.envelope.size == 0) {
        return false;
    }
    *ret = f;
    return true;
}

bool frame_forward_sequence_read(struct bytes frame, struct frame_forward_sequence *ret)
{
    struct cursor c = cursor_of(frame);
    struct frame_forward_sequence f = {.count = 0};
    do {
        struct frame_forward *request = &f.requests[f.count++];
        request->token = cursor_u64(&c);
        request->envelope = cursor_sized(&c, BLOCK_BYTES_MAX);
        if (request->envelope.size == 0) {
            return false;
        }
    } while (cursor_left(&c) > 0 && f.count < SEQUENCE_REQUESTS_MAX);
    if (!cursor_done(&c)) {
        return false;
    }
    *ret = f;
    return true;
}

bool frame_refused_read(struct bytes frame, struct frame_refused *ret)
{
    struct cursor c = cursor_of(frame);
    struct frame_refused f = {.token = cursor_u64(&c)};
    uint16_t reason = cursor_u16(&c);
    uint8_t retry = cursor_u8(&c);
    f.text = cursor_bytes(&c, cursor_left(&c));
    if (!cursor_done(&c) || reason == REASON_NONE || retry > RETRY_NEVER || !utf8_valid(f.text)) {
        return false;
    }
    f.reason = (enum reason)reason;
    f.retry = (enum retry)retry;
    *ret = f;
    return true;
}

bool frame_read_read(struct bytes frame, uint64_t *ret_token)
{
    struct cursor c = cursor_of(frame);
    uint64_t token = cursor_u64(&c);
    if (!cursor_done(&c)) {
        return false;
    }
    *ret_token = token;
    return true;
}

bool frame_ready_read(struct bytes frame, struct frame_ready *ret)
{
    struct cursor c = cursor_of(frame);
    struct frame_ready f = {.token = cursor_u64(&c)};
    uint8_t ok = cursor_u8(&c);
    f.height = cursor_u64(&c);
    if (!cursor_done(&c) || ok > 1) {
        return false;
    }
    f.ok = ok == 1;
    *ret = f;
    return true;
}

bool frame_table_read(struct bytes frame, struct bytes *ret_text)
{
    struct cursor c = cursor_of(frame);
    uint8_t version = cursor_u8(&c);
    struct bytes text = cursor_bytes(&c, cursor_left(&c));
    if (!cursor_done(&c) || version != TABLE_FRAME_VERSION || text.size == 0 ||
        text.size > BOOTSTRAP_BYTES_MAX) {
        return false;
    }
    *ret_text = text;
    return true;
}

bool frame_disk_read(struct bytes frame, uint8_t ret_disk[16])
{
    struct cursor c = cursor_of(frame);
    uint8_t disk[16];
    uint8_t version = cursor_u8(&c);
    cursor_copy(&c, disk, sizeof disk);
    if (!cursor_done(&c) || version != DISK_FRAME_VERSION) {
        return false;
    }
    memcpy(ret_disk, disk, sizeof disk);
    return true;
}

bool frame_start_read(struct bytes frame, struct frame_start *ret)
{
    struct cursor c = cursor_of(frame);
    uint8_t version = cursor_u8(&c);
    struct frame_start f = {.number = cursor_u64(&c)};
    size_t size = cursor_left(&c);
    f.runs = cursor_bytes(&c, size);
    bool whole = size > 0 && size % 16 == 0 && size / 16 <= START_FRAME_RUNS_MAX;
    if (!cursor_done(&c) || version != START_FRAME_VERSION || f.number == 0 || !whole) {
        return false;
    }
    *ret = f;
    return true;
}

bool frame_clock_read(struct bytes frame, struct frame_clock *ret)
{
    struct cursor c = cursor_of(frame);
    struct frame_clock f;
    uint8_t version = cursor_u8(&c);
    f.clock_ns = cursor_u64(&c);
    f.time_ns = cursor_u64(&c);
    f.confirmed_ns = cursor_u64(&c);
    if (!cursor_done(&c) || version != CLOCK_FRAME_VERSION) {
        return false;
    }
    *ret = f;
    return true;
}

bool frame_levels_read(struct bytes frame, uint32_t *ret_known)
{
    struct cursor c = cursor_of(frame);
    uint8_t version = cursor_u8(&c);
    uint32_t known = cursor_u32(&c);
    if (!cursor_done(&c) || version != LEVELS_FRAME_VERSION || known == 0) {
        return false;
    }
    *ret_known = known;
    return true;
}

bool frame_turn_read(struct bytes frame, struct frame_turn *ret)
{
    struct cursor c = cursor_of(frame);
    const uint8_t version = cursor_u8(&c);
    struct frame_turn f = {.claim = cursor_u64(&c)};
    const uint8_t holds = cursor_u8(&c);
    f.holds = holds != 0;
    f.backed_node = cursor_u64(&c);
    f.backed_claim = cursor_u64(&c);
    if (!cursor_done(&c) || version != TURN_FRAME_VERSION || holds > (f.claim != 0)) {
        return false;
    }
    *ret = f;
    return true;
}

void frame_turn_write(const struct frame_turn *turn, struct buf *ret)
{
    buf_put_u8(ret, TURN_FRAME_VERSION);
    buf_put_u64(ret, turn->claim);
    buf_put_u8(ret, turn->holds);
    buf_put_u64(ret, turn->backed_node);
    buf_put_u64(ret, turn->backed_claim);
}

bool frame_transfer_read(struct bytes frame, struct frame_transfer *ret)
{
    struct cursor c = cursor_of(frame);
    struct frame_transfer f = {.token = cursor_u64(&c)};
    f.node = cursor_u64(&c);
    if (!cursor_done(&c)) {
        return false;
    }
    *ret = f;
    return true;
}

bool frame_transferred_read(struct bytes frame, struct frame_transferred *ret)
{
    struct cursor c = cursor_of(frame);
    struct frame_transferred f = {.token = cursor_u64(&c)};
    uint8_t ok = cursor_u8(&c);
    f.leader = cursor_u64(&c);
    f.text = cursor_bytes(&c, cursor_left(&c));
    if (!cursor_done(&c) || ok > 1 || f.text.size > TRANSFER_TEXT_MAX || !utf8_valid(f.text)) {
        return false;
    }
    f.ok = ok == 1;
    *ret = f;
    return true;
}

/* What another node wrote, for people: nothing in it may steer a terminal. */
static void copy_plain(struct bytes text, char *ret)
{
    for (size_t i = 0; i < text.size; i++) {
        bool plain = text.data[i] >= ' ' && text.data[i] < 127;
        ret[i] = plain ? (char)text.data[i] : '?';
    }
    ret[text.size] = '\0';
}

bool frame_alarms_read(struct bytes frame, struct frame_alarms *ret)
{
    struct cursor c = cursor_of(frame);
    uint8_t version = cursor_u8(&c);
    uint64_t clock_ns = cursor_u64(&c);
    uint8_t count = cursor_u8(&c);
    struct cursor items = c;
    if (version != ALARMS_FRAME_VERSION || count > ALARMS_TOLD_MAX) {
        return false;
    }
    for (uint8_t i = 0; i < count; i++) {
        struct bytes name = cursor_sized(&c, ALARM_NAME_MAX);
        (void)cursor_u64(&c);
        (void)cursor_u64(&c);
        (void)cursor_sized(&c, ALARM_TEXT_MAX);
        if (!cursor_ok(&c) || name.size == 0) {
            return false;
        }
    }
    if (!cursor_done(&c)) {
        return false;
    }
    ret->clock_ns = clock_ns;
    ret->count = count;
    for (uint8_t i = 0; i < count; i++) {
        copy_plain(cursor_sized(&items, ALARM_NAME_MAX), ret->items[i].name);
        ret->items[i].node = cursor_u64(&items);
        ret->items[i].since_ns = cursor_u64(&items);
        copy_plain(cursor_sized(&items, ALARM_TEXT_MAX), ret->items[i].text);
    }
    return true;
}

bool frame_gossip_read(struct bytes frame, struct frame_gossip *ret)
{
    struct cursor c = cursor_of(frame);
    uint8_t version = cursor_u8(&c);
    struct frame_gossip f = {.term = cursor_u64(&c)};
    f.height = cursor_u64(&c);
    f.position = cursor_u64(&c);
    cursor_copy(&c, f.digest, sizeof f.digest);
    f.role = cursor_u8(&c);
    uint8_t flags = cursor_u8(&c);
    f.draining = (flags & GOSSIP_DRAINING) != 0;
    f.disk_slow = (flags & GOSSIP_DISK_SLOW) != 0;
    f.lost = (flags & GOSSIP_LOST) != 0;
    f.hears_lost = (flags & GOSSIP_HEARS_LOST) != 0;
    f.stalled = (flags & GOSSIP_STALLED) != 0;
    f.log_stalled = (flags & GOSSIP_LOG_STALLED) != 0;
    f.disk_level = (flags & GOSSIP_DISK_STOP) != 0  ? DISK_STOP
                   : (flags & GOSSIP_DISK_LOW) != 0 ? DISK_LOW
                                                    : DISK_ROOM;
    f.disk_free_bytes = cursor_u64(&c);
    f.sync_p99_us = cursor_u64(&c);
    f.certificate_days_left = cursor_i64(&c);
    struct bytes text = cursor_sized(&c, GOSSIP_TEXT_MAX);
    f.cosigned_size = cursor_u64(&c);
    f.cosigned_ns = cursor_u64(&c);
    if (version != GOSSIP_VERSION || !cursor_done(&c)) {
        return false;
    }
    for (size_t i = 0; i < text.size; i++) {
        bool plain = text.data[i] > ' ' && text.data[i] < 127;
        f.version[i] = plain ? (char)text.data[i] : '?';
    }
    *ret = f;
    return true;
}

bool frame_backup_read(struct bytes frame, struct frame_backup *ret)
{
    struct cursor c = cursor_of(frame);
    const uint8_t version = cursor_u8(&c);
    struct frame_backup f = {.proved_ns = cursor_u64(&c)};
    f.records = cursor_u64(&c);
    if (version != BACKUP_FRAME_VERSION || !cursor_done(&c)) {
        return false;
    }
    *ret = f;
    return true;
}

bool frame_checkpoints_read(struct bytes frame, struct frame_checkpoints *ret)
{
    struct cursor c = cursor_of(frame);
    uint8_t version = cursor_u8(&c);
    struct frame_checkpoints f = {.wants = cursor_u64(&c)};
    uint8_t doubts = cursor_u8(&c);
    f.doubts = doubts != 0;
    f.count = cursor_u8(&c);
    if (version != CHECKPOINTS_VERSION || doubts > 1 || f.count > CHECKPOINTS_TOLD_MAX) {
        return false;
    }
    for (uint8_t i = 0; i < f.count; i++) {
        struct frame_checkpoint *item = &f.items[i];
        item->index = cursor_u64(&c);
        item->height = cursor_u64(&c);
        cursor_copy(&c, item->digest, sizeof item->digest);
        cursor_copy(&c, item->state_digest, sizeof item->state_digest);
        if (item->index == 0 || (i > 0 && item->index >= item[-1].index)) {
            return false;
        }
    }
    if (!cursor_done(&c)) {
        return false;
    }
    *ret = f;
    return true;
}

bool frame_fetch_read(struct bytes frame, struct frame_fetch *ret)
{
    struct cursor c = cursor_of(frame);
    struct frame_fetch f = {.index = cursor_u64(&c)};
    f.file = cursor_u32(&c);
    f.offset = cursor_u64(&c);
    f.length = cursor_u32(&c);
    if (!cursor_done(&c) || f.index == 0 || f.length == 0 || f.length > FETCH_CHUNK_BYTES) {
        return false;
    }
    *ret = f;
    return true;
}

bool frame_chunk_read(struct bytes frame, struct frame_chunk *ret)
{
    struct cursor c = cursor_of(frame);
    struct frame_chunk f = {.index = cursor_u64(&c)};
    f.file = cursor_u32(&c);
    f.offset = cursor_u64(&c);
    uint8_t status = cursor_u8(&c);
    f.total = cursor_u64(&c);
    uint32_t crc = cursor_u32(&c);
    f.data = cursor_bytes(&c, cursor_left(&c));
    bool sized =
        status == CHUNK_OK ? f.data.size > 0 && f.data.size <= FETCH_CHUNK_BYTES : f.data.size == 0;
    if (!cursor_done(&c) || status > CHUNK_UNREADABLE || !sized ||
        crc != crc32c(0, f.data.data, f.data.size)) {
        return false;
    }
    if (status == CHUNK_OK && (f.offset > f.total || f.data.size > f.total - f.offset)) {
        return false;
    }
    f.status = (enum chunk_status)status;
    *ret = f;
    return true;
}

void frame_chunk_head(const struct frame_chunk *chunk, struct buf *ret)
{
    require(chunk != NULL);
    size_t before = ret->size;
    buf_put_u64(ret, chunk->index);
    buf_put_u32(ret, chunk->file);
    buf_put_u64(ret, chunk->offset);
    buf_put_u8(ret, (uint8_t)chunk->status);
    buf_put_u64(ret, chunk->total);
    buf_put_u32(ret, crc32c(0, chunk->data.data, chunk->data.size));
    require(ret->size - before == CHUNK_HEAD_BYTES);
}

bool frame_head_read(struct bytes frame, struct bytes *ret_note)
{
    struct cursor c = cursor_of(frame);
    uint8_t version = cursor_u8(&c);
    struct bytes note = cursor_bytes(&c, cursor_left(&c));
    if (!cursor_done(&c) || version != HEAD_FRAME_VERSION || note.size == 0 ||
        note.size > NOTE_BYTES_MAX) {
        return false;
    }
    *ret_note = note;
    return true;
}

bool frame_evidence_read(struct bytes frame, struct frame_evidence *ret)
{
    struct cursor c = cursor_of(frame);
    struct frame_evidence f;
    uint8_t version = cursor_u8(&c);
    f.notes[0] = cursor_sized(&c, NOTE_BYTES_MAX);
    f.notes[1] = cursor_sized(&c, NOTE_BYTES_MAX);
    if (!cursor_done(&c) || version != HEAD_FRAME_VERSION || f.notes[0].size == 0 ||
        f.notes[1].size == 0) {
        return false;
    }
    *ret = f;
    return true;
}

bool frame_root_ask_read(struct bytes frame, struct frame_root_ask *ret)
{
    struct cursor c = cursor_of(frame);
    struct frame_root_ask f = {.token = cursor_u64(&c)};
    f.size = cursor_u64(&c);
    if (!cursor_done(&c)) {
        return false;
    }
    *ret = f;
    return true;
}

bool frame_root_is_read(struct bytes frame, struct frame_root_is *ret)
{
    struct cursor c = cursor_of(frame);
    struct frame_root_is f = {.token = cursor_u64(&c)};
    f.size = cursor_u64(&c);
    uint8_t ok = cursor_u8(&c);
    cursor_copy(&c, f.root, sizeof f.root);
    if (!cursor_done(&c) || ok > 1) {
        return false;
    }
    f.ok = ok == 1;
    *ret = f;
    return true;
}

bool frame_mark_ask_read(struct bytes frame, struct frame_mark_ask *ret)
{
    struct cursor c = cursor_of(frame);
    struct frame_mark_ask f = {.token = cursor_u64(&c)};
    f.size = cursor_u64(&c);
    f.account = cursor_bytes(&c, cursor_left(&c));
    if (!cursor_done(&c) || f.account.size == 0 || f.account.size > STATEMENT_ACCOUNT_BYTES_MAX) {
        return false;
    }
    *ret = f;
    return true;
}

bool frame_mark_is_read(struct bytes frame, struct frame_mark_is *ret)
{
    struct cursor c = cursor_of(frame);
    struct frame_mark_is f = {.token = cursor_u64(&c)};
    cursor_copy(&c, f.key_id, sizeof f.key_id);
    cursor_copy(&c, f.signature, sizeof f.signature);
    if (!cursor_done(&c)) {
        return false;
    }
    *ret = f;
    return true;
}

bool frame_request_ask_read(struct bytes frame, struct frame_request_ask *ret)
{
    struct cursor c = cursor_of(frame);
    struct frame_request_ask f = {.token = cursor_u64(&c)};
    cursor_copy(&c, f.request_id, sizeof f.request_id);
    f.party = cursor_bytes(&c, cursor_left(&c));
    if (!cursor_done(&c) || f.party.size == 0 || f.party.size > NAME_BYTES_MAX) {
        return false;
    }
    *ret = f;
    return true;
}

bool frame_request_is_read(struct bytes frame, struct frame_request_is *ret)
{
    struct cursor c = cursor_of(frame);
    struct frame_request_is f = {.token = cursor_u64(&c)};
    uint8_t under_way = cursor_u8(&c);
    if (!cursor_done(&c) || under_way > 1) {
        return false;
    }
    f.under_way = under_way == 1;
    *ret = f;
    return true;
}

bool frame_attestation_ask_read(struct bytes frame, struct frame_attestation_ask *ret)
{
    struct frame_attestation_ask ask = {.count = 0};
    struct cursor c = cursor_of(frame);
    const uint8_t version = cursor_u8(&c);
    for (; cursor_left(&c) > 0 && ask.count < ATTESTATIONS_ASKED_MAX; ask.count++) {
        ask.list[ask.count].kind = cursor_u8(&c);
        ask.list[ask.count].key = cursor_u64(&c);
        ask.list[ask.count].missing = cursor_u32(&c);
    }
    if (version != ATTESTATION_FRAME_VERSION || !cursor_done(&c)) {
        return false;
    }
    *ret = ask;
    return true;
}

bool frame_signatures_read(struct bytes frame, struct frame_signatures *ret)
{
    struct frame_signatures f = {.count = 0};
    struct cursor c = cursor_of(frame);
    const uint8_t version = cursor_u8(&c);
    while (cursor_left(&c) > 0 && f.count < CHECKPOINTS_TOLD_MAX) {
        f.notes[f.count++] = cursor_sized(&c, NOTE_BYTES_MAX);
    }
    if (version != SIGNATURES_FRAME_VERSION || !cursor_done(&c)) {
        return false;
    }
    *ret = f;
    return true;
}

bool frame_trust_list_request_read(struct bytes frame, uint64_t *ret_height)
{
    struct cursor c = cursor_of(frame);
    const uint8_t version = cursor_u8(&c);
    const uint64_t height = cursor_u64(&c);
    if (version != TRUST_LIST_FRAME_VERSION || !cursor_done(&c)) {
        return false;
    }
    *ret_height = height;
    return true;
}

bool frame_trust_list_read(struct bytes frame, struct frame_trust_list *ret)
{
    struct cursor c = cursor_of(frame);
    const uint8_t version = cursor_u8(&c);
    struct frame_trust_list f = {.height = cursor_u64(&c)};
    f.trust_list = cursor_sized(&c, POLICY_BYTES_MAX);
    f.receipt = cursor_sized(&c, PROOF_BYTES_MAX);
    if (version != TRUST_LIST_FRAME_VERSION || !cursor_done(&c) || f.trust_list.size == 0 ||
        f.receipt.size == 0) {
        return false;
    }
    *ret = f;
    return true;
}
