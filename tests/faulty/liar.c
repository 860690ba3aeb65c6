/* How the faulty node lies: about what it computes, or about what it has signed. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cursor.h"
#include "base/hex.h"
#include "base/require.h"
#include "ledger/state/record.h"
#include "ledger/state/request.h"
#include "ledger/state/state.h"
#include "net/peer.h"
#include "server/heads/heads_note.h"
#include "server/parts.h"
#include "tests/faulty/fault.h"

/* ---- posting: what an event says that it moved is not what it moves ---- */

void __real_rules_apply(const struct rules_program *program, const struct rules_event *event,
                        const struct rules_store *store, struct arena *arena,
                        struct rules_out *ret);
void __wrap_rules_apply(const struct rules_program *program, const struct rules_event *event,
                        const struct rules_store *store, struct arena *arena,
                        struct rules_out *ret);

void __wrap_rules_apply(const struct rules_program *program, const struct rules_event *event,
                        const struct rules_store *store, struct arena *arena, struct rules_out *ret)
{
    char word[32];
    __real_rules_apply(program, event, store, arena, ret);
    if (ret->posting_count > 0 && fault("posting", word)) {
        struct rules_posting *altered = arena_new(arena, ret->posting_count, sizeof *altered);
        memcpy(altered, ret->postings, ret->posting_count * sizeof *altered);
        altered[0].quanta++;
        ret->postings = altered;
    }
}

/* ---- drop: the first event of a request is left out ---- */

static bool dropping; /* what effects_apply was told last; the loop's */
static bool dropped;  /* the last event has no record */

void __real_effects_apply(struct ledger *l, const struct effects_of *of,
                          const struct rules_out *out);
void __wrap_effects_apply(struct ledger *l, const struct effects_of *of,
                          const struct rules_out *out);

void __wrap_effects_apply(struct ledger *l, const struct effects_of *of,
                          const struct rules_out *out)
{
    char word[32];
    dropping = l->apply.phase != APPLY_TIMERS && l->apply.event == 0 && fault("drop", word);
    if (!dropping) {
        __real_effects_apply(l, of, out);
    }
}

void __real_record_write(struct ledger *l, const struct recording *what,
                         const struct rules_out *out, struct ledger_outcome *ret);
void __wrap_record_write(struct ledger *l, const struct recording *what,
                         const struct rules_out *out, struct ledger_outcome *ret);

void __wrap_record_write(struct ledger *l, const struct recording *what,
                         const struct rules_out *out, struct ledger_outcome *ret)
{
    dropped = dropping;
    if (!dropping) {
        __real_record_write(l, what, out, ret);
        return;
    }
    dropping = false;
    *ret = (struct ledger_outcome){
        .position = l->apply.head.position,
        .end = LEDGER_ACCEPTED,
        .contract = arena_copy(&l->apply.arena, what->contract),
        .action = arena_copy(&l->apply.arena, what->action),
        .contract_version = (uint64_t)out->version,
    };
}

void __real_names_reserve_written(struct ledger *l, const struct rules_program *program,
                                  const struct rules_out *out, const char *institution);
void __wrap_names_reserve_written(struct ledger *l, const struct rules_program *program,
                                  const struct rules_out *out, const char *institution);

/* names_reserve_written reads the accounts that record_write has listed. After a dropped record,
 * the list is that of an earlier block, whose memory is gone. */
void __wrap_names_reserve_written(struct ledger *l, const struct rules_program *program,
                                  const struct rules_out *out, const char *institution)
{
    if (!dropped) {
        __real_names_reserve_written(l, program, out, institution);
    }
}

/* ---- swap: two events of a request change places ---- */

enum reason __real_request_decode(const struct ledger *l, const struct request_input *input,
                                  struct arena *a, struct request *ret,
                                  struct ledger_refusal *refusal);
enum reason __wrap_request_decode(const struct ledger *l, const struct request_input *input,
                                  struct arena *a, struct request *ret,
                                  struct ledger_refusal *refusal);

enum reason __wrap_request_decode(const struct ledger *l, const struct request_input *input,
                                  struct arena *a, struct request *ret,
                                  struct ledger_refusal *refusal)
{
    char word[32];
    enum reason reason = __real_request_decode(l, input, a, ret, refusal);
    if (reason != REASON_NONE || ret->envelope->body.event_count < 2 || !fault("swap", word)) {
        return reason;
    }
    const struct body *body = &ret->envelope->body;
    struct envelope *other = arena_new(a, 1, sizeof *other);
    struct event *events = arena_new(a, body->event_count, sizeof *events);
    memcpy(events, body->events, body->event_count * sizeof *events);
    events[0] = body->events[1];
    events[1] = body->events[0];
    *other = *ret->envelope;
    other->body.events = events;
    ret->envelope = other;
    return reason;
}

/* ---- faces: one node sees other heads than the rest ---- */

/* The false notes of the last heads that were signed. */
static struct false_head {
    uint64_t size; /* 0: none */
    size_t note_size;
    uint8_t note[HEAD_NOTE_BYTES_MAX];
} false_heads[2 * HEADS_KEPT];
static size_t false_next;

void __real_heads_sign(const struct heads_key *key, struct sign_key *private, struct bytes text,
                       uint64_t time_s, struct buf *ret);
void __wrap_heads_sign(const struct heads_key *key, struct sign_key *private, struct bytes text,
                       uint64_t time_s, struct buf *ret);

/* The head in a note that this node itself has made, and of which ledger it is. */
static struct heads_head head_of(struct bytes note, struct heads_ledger *ret)
{
    static const char NAMES[] = "\nledger_id ";
    static uint8_t id[32];
    struct heads_head head;
    struct note parsed;
    const uint8_t *end = memchr(note.data, '\n', note.size);
    const uint8_t *named = memmem(note.data, note.size, NAMES, sizeof NAMES - 1);
    require(end != NULL);
    if (named != NULL) {
        err e = hex_decode(bytes_of(named + sizeof NAMES - 1, 2 * sizeof id), id, sizeof id);
        require(!failed(e));
    }
    *ret = (struct heads_ledger){
        .origin = bytes_of(note.data, (size_t)(end - note.data)),
        .id = id,
        .named_from = UINT64_MAX,
    };
    bool good = heads_note_read(ret, note, &parsed, &head);
    require(good);
    return head;
}

static void sign_false(const struct heads_key *key, struct sign_key *private, struct bytes honest,
                       uint64_t time_s)
{
    struct false_head *f = &false_heads[false_next++ % (2 * HEADS_KEPT)];
    struct heads_ledger of;
    struct buf text, lines, note;
    struct heads_head head = head_of(honest, &of);
    buf_init(&text, HEAD_NOTE_BYTES_MAX);
    buf_init(&lines, HEAD_LINES_BYTES_MAX);
    buf_init(&note, HEAD_NOTE_BYTES_MAX);
    head.root.bytes[0] ^= 1;
    heads_text(&of, &head, &text);
    __real_heads_sign(key, private, buf_bytes(&text), time_s, &lines);
    heads_note(&of, &head, buf_bytes(&lines), &note);
    require(!note.overflow);
    f->size = head.size;
    f->note_size = note.size;
    memcpy(f->note, note.data, note.size);
    buf_done(&text);
    buf_done(&lines);
    buf_done(&note);
}

void __wrap_heads_sign(const struct heads_key *key, struct sign_key *private, struct bytes text,
                       uint64_t time_s, struct buf *ret)
{
    char word[32];
    struct buf note;
    __real_heads_sign(key, private, text, time_s, ret);
    if (fault("faces", word)) {
        buf_init(&note, HEAD_NOTE_BYTES_MAX);
        buf_put_bytes(&note, text);
        buf_put_u8(&note, '\n');
        buf_put_bytes(&note, buf_bytes(ret));
        sign_false(key, private, buf_bytes(&note), time_s);
        buf_done(&note);
    }
}

/* ---- replay: frames of another time, or of another ledger ---- */

static void replay(struct peer_links *links, uint64_t to);

err __real_peer_send(struct peer_links *links, uint64_t to, uint8_t type,
                     const struct bytes parts[], size_t count);
err __wrap_peer_send(struct peer_links *links, uint64_t to, uint8_t type,
                     const struct bytes parts[], size_t count);

err __wrap_peer_send(struct peer_links *links, uint64_t to, uint8_t type,
                     const struct bytes parts[], size_t count)
{
    char word[32];
    struct heads_ledger of;
    if (type == FRAME_HEAD && fault("replay", word)) {
        replay(links, to);
    }
    if (type != FRAME_HEAD || !fault("faces", word) || strtoull(word, NULL, 10) != to) {
        return __real_peer_send(links, to, type, parts, count);
    }
    struct bytes shown[2] = {parts[0], parts[1]};
    require(count == 2);
    struct heads_head head = head_of(parts[1], &of);
    for (size_t i = 0; i < 2 * HEADS_KEPT; i++) {
        if (false_heads[i].size == head.size) {
            shown[1] = bytes_of(false_heads[i].note, false_heads[i].note_size);
        }
    }
    return __real_peer_send(links, to, type, shown, 2);
}

static void replay(struct peer_links *links, uint64_t to)
{
    char path[4096];
    uint8_t head[5];
    static uint8_t frame[3 * HEAD_NOTE_BYTES_MAX];
    snprintf(path, sizeof path, "%s/replay.frames", getenv("CONCORDAT_FAULTS"));
    FILE *f = fopen(path, "rb");
    require(f != NULL);
    while (fread(head, 1, sizeof head, f) == sizeof head) {
        struct cursor c = cursor_of(bytes_of(head + 1, 4));
        const size_t size = cursor_u32(&c);
        require(size <= sizeof frame);
        require(fread(frame, 1, size, f) == size);
        const struct bytes part = bytes_of(frame, size);
        err e = __real_peer_send(links, to, head[0], &part, 1);
        (void)e; /* again with the next head */
    }
    fclose(f);
}
