/* Target: the frames between nodes that are not Raft's. */
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "base/require.h"
#include "base/utf8.h"
#include "server/frames.h"

static void about_disks(struct bytes frame, size_t size)
{
    uint8_t disk[16];
    struct frame_start start;
    struct frame_turn turn;
    uint32_t level = 0;
    if (frame_turn_read(frame, &turn)) {
        require(size == TURN_FRAME_BYTES && (turn.claim != 0 || !turn.holds));
    }
    if (frame_levels_read(frame, &level)) {
        require(size == 5 && level > 0);
    }
    struct frame_clock clock;
    if (frame_clock_read(frame, &clock)) {
        require(size == CLOCK_FRAME_BYTES);
    }
    struct frame_backup backup;
    if (frame_backup_read(frame, &backup)) {
        require(size == BACKUP_FRAME_BYTES);
    }
    if (frame_disk_read(frame, disk)) {
        require(size == 17);
    }
    if (frame_start_read(frame, &start)) {
        require(size == 9 + start.runs.size && start.number != 0 && start.runs.size >= 16);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void about_signed_snapshots(struct bytes frame)
{
    struct frame_signatures signatures;
    struct frame_trust_list trust_list;
    uint64_t height = 0;
    if (frame_signatures_read(frame, &signatures)) {
        size_t size = 1;
        for (size_t i = 0; i < signatures.count; i++) {
            size += 4 + signatures.notes[i].size;
        }
        require(size == frame.size);
    }
    if (frame_trust_list_request_read(frame, &height)) {
        require(frame.size == 9);
    }
    if (frame_trust_list_read(frame, &trust_list)) {
        require(frame.size == 17 + trust_list.trust_list.size + trust_list.receipt.size);
    }
}

static void about_heads(struct bytes frame, size_t size)
{
    struct bytes note;
    if (frame_head_read(frame, &note)) {
        require(note.size == size - 1);
    }
    struct frame_attestation_ask ask;
    if (frame_attestation_ask_read(frame, &ask)) {
        require(size == 1 + 13 * ask.count);
    }
    struct frame_evidence evidence;
    if (frame_evidence_read(frame, &evidence)) {
        require(evidence.notes[0].size + evidence.notes[1].size == size - 9);
    }
    struct frame_root_ask root_ask;
    struct frame_root_is root_is;
    if (frame_root_ask_read(frame, &root_ask)) {
        require(size == 16);
    }
    if (frame_root_is_read(frame, &root_is)) {
        require(size == 49);
    }
    struct frame_mark_ask mark_ask;
    struct frame_mark_is mark_is;
    if (frame_mark_ask_read(frame, &mark_ask)) {
        require(mark_ask.account.size == size - 16);
        require(mark_ask.account.size <= STATEMENT_ACCOUNT_BYTES_MAX);
    }
    if (frame_mark_is_read(frame, &mark_is)) {
        require(size == 76);
    }
}

static void forwards(struct bytes frame)
{
    struct frame_forward forward;
    if (frame_forward_read(frame, &forward)) {
        require(forward.envelope.size == frame.size - 8);
    }
    struct frame_forward_sequence sequence;
    if (frame_forward_sequence_read(frame, &sequence)) {
        const struct bytes last = sequence.requests[sequence.count - 1].envelope;
        require(last.size > 0 && last.data + last.size == frame.data + frame.size);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct bytes frame = bytes_of(data, size);
    struct frame_refused refused;
    struct frame_ready ready;
    struct frame_gossip gossip;
    uint64_t token = 0;
    forwards(frame);
    if (frame_refused_read(frame, &refused)) {
        require(refused.reason != REASON_NONE);
        require(utf8_valid(refused.text));
    }
    if (frame_ready_read(frame, &ready)) {
        require(size == 17);
    }
    if (frame_read_read(frame, &token)) {
        require(size == 8);
    }
    struct bytes table;
    if (frame_table_read(frame, &table)) {
        require(table.size == size - 1);
    }
    struct frame_transfer transfer;
    struct frame_transferred transferred;
    if (frame_transfer_read(frame, &transfer)) {
        require(size == 16);
    }
    if (frame_transferred_read(frame, &transferred)) {
        require(utf8_valid(transferred.text));
    }
    if (frame_gossip_read(frame, &gossip)) {
        require(gossip.version[GOSSIP_TEXT_MAX] == '\0');
    }
    struct frame_alarms alarms;
    if (frame_alarms_read(frame, &alarms)) {
        require(alarms.count <= ALARMS_TOLD_MAX);
        for (uint8_t i = 0; i < alarms.count; i++) {
            require(strlen(alarms.items[i].name) <= ALARM_NAME_MAX);
            require(strlen(alarms.items[i].text) <= ALARM_TEXT_MAX);
        }
    }
    struct frame_checkpoints list;
    if (frame_checkpoints_read(frame, &list)) {
        require(list.count <= CHECKPOINTS_TOLD_MAX);
    }
    struct frame_fetch fetch;
    if (frame_fetch_read(frame, &fetch)) {
        require(fetch.length > 0 && fetch.length <= FETCH_CHUNK_BYTES);
    }
    struct frame_chunk chunk;
    if (frame_chunk_read(frame, &chunk)) {
        require(chunk.data.size <= FETCH_CHUNK_BYTES);
        require(chunk.status != CHUNK_OK || chunk.offset + chunk.data.size <= chunk.total);
    }
    struct frame_request_ask request_ask;
    struct frame_request_is request_is;
    if (frame_request_ask_read(frame, &request_ask)) {
        require(request_ask.party.size == size - 24);
        require(request_ask.party.size <= NAME_BYTES_MAX);
    }
    if (frame_request_is_read(frame, &request_is)) {
        require(size == 9);
    }
    about_signed_snapshots(frame);
    about_heads(frame, size);
    about_disks(frame, size);
    return 0;
}
