/* The frames between nodes that are not Raft's (frames.md), read from hostile bytes: pure,
 * bounded, nothing is copied; texts are views into the frame. Each answers false for a frame that
 * is not whole, too long or not valid, and then writes nothing. */
#ifndef SERVER_FRAMES_H
#define SERVER_FRAMES_H

#include <stdbool.h>
#include <stdint.h>

#include "base/buf.h"
#include "base/bytes.h"
#include "base/limits.h"
#include "proto/reason.h"

enum { DISK_FRAME_VERSION = 1, TRANSFER_TEXT_MAX = 400 };
enum { GOSSIP_VERSION = 2, GOSSIP_BYTES_MAX = 256, GOSSIP_TEXT_MAX = 31 };

/* Types of frames between nodes; numbers are the protocol's. */
enum frame_type {
    FRAME_RAFT = 1,         /* consensus/codec.h */
    FRAME_FORWARD = 2,      /* u64 token, envelope: a follower hands a request to the leader */
    FRAME_REFUSED = 3,      /* u64 token, u16 reason, u8 retry, text: it did not enter the ledger */
    FRAME_READ = 4,         /* u64 token: what height must a linearizable read see? */
    FRAME_READY = 5,        /* u64 token, u8 ok, u64 height */
    FRAME_GOSSIP = 6,       /* gossip.h */
    FRAME_CHECKPOINTS = 7,  /* frames.h: the newest checkpoints of a node */
    FRAME_FETCH = 8,        /* frames.h: bytes of a checkpoint, please */
    FRAME_CHUNK = 9,        /* frames.h: here they are */
    FRAME_TABLE = 10,       /* u8 version, a bootstrap table: for a node that is lost (tables.h) */
    FRAME_DISK = 16,        /* the first on each link: u8 version, 16 disk id of the sender */
    FRAME_STRANGER = 17,    /* u8 version, 16 disk id: the receiver's, not its first */
    FRAME_TRANSFER = 18,    /* u64 token, u64 node: an officer wants that node to lead (0: any) */
    FRAME_TRANSFERRED = 19, /* u64 token, u8 ok, u64 leader, text */
    FRAME_HEAD = 20,        /* u8 version, a signed head of the tree, or a complete checkpoint */
    FRAME_EVIDENCE = 21,    /* u8 version, two notes that contradict each other */
    FRAME_ROOT_ASK = 22,    /* u64 token, u64 size: which root has your tree there? */
    FRAME_ROOT_IS = 23,     /* u64 token, u64 size, u8 ok, 32 root */
    FRAME_MARK_ASK = 24,    /* u64 token, u64 size, account: how did it stand there? */
    FRAME_MARK_IS = 25,     /* u64 token, 4 key id, 64 signature: an end mark */
    FRAME_ALARMS = 26,      /* frames.h: what the sender's status has alarms for */
    FRAME_LEVELS = 27,      /* after START: u8 version, u32 level: up to which the sender knows */
    FRAME_REQUEST_ASK = 28, /* u64 token, 16 request id, party: is it on its way at your node? */
    FRAME_REQUEST_IS = 29,  /* u64 token, u8: 1 if so */
    FRAME_START = 30,       /* after DISK: u8 version, u64 number, 16 run: the sender's start */
    FRAME_COPY = 31,        /* u8 version, 16 run: the receiver's, whose disk is an old copy */
    FRAME_CHECK = 32,       /* u8 version, u8 flags: of `found check`; nodes pass over it */
    FRAME_MARKER = 33,      /* u8 version: to the leader, for a checkpoint (checkpoint/purge.h) */
    FRAME_BALANCE_ASK = 34, /* as MARK_ASK, for a mark that also signs the balance */
    FRAME_FORWARD_SEQUENCE = 35, /* u64 token and sized envelope, repeated (request/sequence.h) */
    FRAME_TURN = 39, /* frames.h: a claim of the turn for background work (disk_turn.h) */

    FRAME_ATTESTATION_ASK = 40, /* u8 version, what the sender lacks (heads/attest.h) */
    FRAME_ATTESTATION = 41,     /* u8 version, a signed note */
    FRAME_SIGNATURES = 42,      /* u8 version, sized notes of snapshots (checkpoint/signatures.h) */
    FRAME_TRUST_LIST_REQUEST = 43, /* u8 version, u64 height of the sender's charter */
    FRAME_TRUST_LIST = 44,         /* u8 version, u64 height, sized charter, sized receipt */

    FRAME_CLOCK = 50,    /* u8 version, u64 wall clock, u64 ledger time, u64 confirmed time */
    FRAME_BACKUP = 51,   /* u8 version, u64 time and u64 records of the last verified backup */
    FRAME_INDEXING = 52, /* u8 version: the sender is building its first row index */
};

struct frame_forward {
    uint64_t token;
    struct bytes envelope; /* at least one byte; not looked into */
};
bool frame_forward_read(struct bytes frame, struct frame_forward *ret);

struct frame_forward_sequence {
    size_t count; /* at least 1 */
    struct frame_forward requests[SEQUENCE_REQUESTS_MAX];
};
bool frame_forward_sequence_read(struct bytes frame, struct frame_forward_sequence *ret);

struct frame_refused {
    uint64_t token;
    enum reason reason; /* not NONE; may be one that only a newer node knows */
    enum retry retry;
    struct bytes text; /* UTF-8 */
};
bool frame_refused_read(struct bytes frame, struct frame_refused *ret);

bool frame_read_read(struct bytes frame, uint64_t *ret_token);

struct frame_ready {
    uint64_t token, height;
    bool ok;
};
bool frame_ready_read(struct bytes frame, struct frame_ready *ret);

/* How much room a node's data directory has (disk.c). */
enum disk_level { DISK_ROOM, DISK_LOW, DISK_STOP };

/* The flags of a gossip frame. Older nodes ignore those that they do not know. */
enum {
    GOSSIP_DRAINING = 1 << 0,
    GOSSIP_DISK_LOW = 1 << 1,
    GOSSIP_DISK_STOP = 1 << 2,
    GOSSIP_DISK_SLOW = 1 << 3,
    GOSSIP_LOST = 1 << 4,       /* behind, and nothing comes: please tell the node table */
    GOSSIP_HEARS_LOST = 1 << 5, /* a lost node speaks to this one */
    GOSSIP_STALLED = 1 << 6,    /* monitor/progress.h */
    GOSSIP_LOG_STALLED = 1 << 7,
};

/* The text of a bootstrap table (bootstrap.h), not looked into. */
enum { TABLE_FRAME_VERSION = 1 };
bool frame_table_read(struct bytes frame, struct bytes *ret_text);

/* DISK and STRANGER: u8 version, 16 disk id. */
bool frame_disk_read(struct bytes frame, uint8_t ret_disk[16]);

/* START; COPY is read like DISK. */
enum { START_FRAME_VERSION = 1, START_FRAME_RUNS_MAX = 256 };
struct frame_start {
    uint64_t number;   /* not 0 */
    struct bytes runs; /* of 16 octets each, newest first: 1 to START_FRAME_RUNS_MAX */
};
bool frame_start_read(struct bytes frame, struct frame_start *ret);

enum { LEVELS_FRAME_VERSION = 1 };
bool frame_levels_read(struct bytes frame, uint32_t *ret_known);

/* CLOCK: a time_report (clock/ledger_time.h). */
enum { CLOCK_FRAME_VERSION = 1, CLOCK_FRAME_BYTES = 1 + 3 * 8 };
struct frame_clock {
    uint64_t clock_ns, time_ns, confirmed_ns;
};
bool frame_clock_read(struct bytes frame, struct frame_clock *ret);

/* u8 version | u64 claim | u8 holds | u64 backed node | u64 backed claim */
enum { TURN_FRAME_VERSION = 1, TURN_FRAME_BYTES = 26 };
struct frame_turn {
    uint64_t claim;                     /* the sender's; 0: none */
    bool holds;                         /* only with a claim */
    uint64_t backed_node, backed_claim; /* 0: none */
};
bool frame_turn_read(struct bytes frame, struct frame_turn *ret);
void frame_turn_write(const struct frame_turn *turn, struct buf *ret);

struct frame_transfer {
    uint64_t token, node;
};
bool frame_transfer_read(struct bytes frame, struct frame_transfer *ret);

struct frame_transferred {
    uint64_t token, leader;
    bool ok;
    struct bytes text; /* UTF-8; why not, at most TRANSFER_TEXT_MAX */
};
bool frame_transferred_read(struct bytes frame, struct frame_transferred *ret);

struct frame_gossip {
    uint64_t term, height, position;
    uint8_t digest[32];
    uint8_t role; /* enum consensus_role, or a number that only a newer node knows */
    bool draining, disk_slow, lost, hears_lost, stalled, log_stalled;
    enum disk_level disk_level;
    uint64_t disk_free_bytes, sync_p99_us;
    int64_t certificate_days_left;
    char version[GOSSIP_TEXT_MAX + 1];   /* printable ASCII, with a NUL */
    uint64_t cosigned_size, cosigned_ns; /* its newest complete checkpoint, and since when */
};
bool frame_gossip_read(struct bytes frame, struct frame_gossip *ret);

enum { BACKUP_FRAME_VERSION = 1, BACKUP_FRAME_BYTES = 17 };

struct frame_backup {
    uint64_t proved_ns, records;
};
bool frame_backup_read(struct bytes frame, struct frame_backup *ret);

/* The alarms that a node has by itself, once a second, so that the status of every other one shows
 * them, too: a new alarm needs nothing but its row in alarm_list.h. A frame of its own, because
 * older builds pass over types that they do not know, and would refuse a longer GOSSIP. The remedy
 * is the receiver's own for that name: nobody tells another's operator what to type.
 *
 *   u8 version | u64 wall clock | u8 count | count times: u32 size, name | u64 whom it is about
 *   (0: nobody) | u64 since when, wall clock | u32 size, text */
enum { ALARMS_FRAME_VERSION = 1, ALARM_NAME_MAX = 31, ALARM_TEXT_MAX = 255 };
struct frame_alarm {
    uint64_t node, since_ns;
    char name[ALARM_NAME_MAX + 1]; /* printable ASCII, with a NUL; so is the text */
    char text[ALARM_TEXT_MAX + 1];
};
struct frame_alarms {
    uint64_t clock_ns;
    uint8_t count;
    struct frame_alarm items[ALARMS_TOLD_MAX];
};
bool frame_alarms_read(struct bytes frame, struct frame_alarms *ret);

/* The newest checkpoints of a node, newest first. */
struct frame_checkpoint {
    uint64_t index, height;
    uint8_t digest[32], state_digest[32];
};
struct frame_checkpoints {
    uint64_t wants; /* index of the checkpoint it fetches, 0: none: tell of it and keep it */
    bool doubts;    /* it has all of that, and too few confirm it: a newer one would do better */
    uint8_t count;
    struct frame_checkpoint items[CHECKPOINTS_TOLD_MAX];
};
enum { CHECKPOINTS_VERSION = 2 };
bool frame_checkpoints_read(struct bytes frame, struct frame_checkpoints *ret);

/* Please send these bytes of a checkpoint's file. */
#define FETCH_MANIFEST UINT32_MAX /* as a file: the manifest itself */
struct frame_fetch {
    uint64_t index; /* of the checkpoint */
    uint64_t offset;
    uint32_t file;   /* its place in the manifest, or FETCH_MANIFEST */
    uint32_t length; /* 1 to FETCH_CHUNK_BYTES */
};
bool frame_fetch_read(struct bytes frame, struct frame_fetch *ret);

/* The bytes, or why not. */
enum chunk_status { CHUNK_OK = 0, CHUNK_UNKNOWN = 1, CHUNK_UNREADABLE = 2 };
enum { CHUNK_HEAD_BYTES = 8 + 4 + 8 + 1 + 8 + 4 };
struct frame_chunk {
    uint64_t index, offset;
    uint64_t total; /* size of the whole file */
    uint32_t file;
    enum chunk_status status;
    struct bytes data; /* OK: 1 to FETCH_CHUNK_BYTES, checksum checked; else empty */
};
bool frame_chunk_read(struct bytes frame, struct frame_chunk *ret);
/* Its head, CHUNK_HEAD_BYTES; the data follow. */
void frame_chunk_head(const struct frame_chunk *chunk, struct buf *ret);

/* ---- heads of the tree (heads.h) ---- */
enum { HEAD_FRAME_VERSION = 1 };

/* A checkpoint with signature lines of one node or more: a note, not looked into. */
bool frame_head_read(struct bytes frame, struct bytes *ret_note);

/* Two notes of one size with different roots; not looked into. */
struct frame_evidence {
    struct bytes notes[2]; /* at most NOTE_BYTES_MAX each */
};
bool frame_evidence_read(struct bytes frame, struct frame_evidence *ret);

/* Which root has your tree at this size? */
struct frame_root_ask {
    uint64_t token, size;
};
bool frame_root_ask_read(struct bytes frame, struct frame_root_ask *ret);

struct frame_root_is {
    uint64_t token, size;
    bool ok; /* false: its tree is smaller */
    uint8_t root[32];
};
bool frame_root_is_read(struct bytes frame, struct frame_root_is *ret);

/* ---- end marks (marks.h) ---- */

/* How did this account stand below that tree size? */
struct frame_mark_ask {
    uint64_t token, size;
    struct bytes account; /* 1 to STATEMENT_ACCOUNT_BYTES_MAX; not looked into */
};
bool frame_mark_ask_read(struct bytes frame, struct frame_mark_ask *ret);

/* So, says the sender's key: a signature over what both have read. */
struct frame_mark_is {
    uint64_t token;
    uint8_t key_id[4], signature[64];
};
bool frame_mark_is_read(struct bytes frame, struct frame_mark_is *ret);

/* ---- requests on their way (outcome.h) ---- */
struct frame_request_ask {
    uint64_t token;
    uint8_t request_id[16];
    struct bytes party; /* 1 to NAME_BYTES_MAX; not looked into */
};
bool frame_request_ask_read(struct bytes frame, struct frame_request_ask *ret);

struct frame_request_is {
    uint64_t token;
    bool under_way;
};
bool frame_request_is_read(struct bytes frame, struct frame_request_is *ret);

enum { ATTESTATION_FRAME_VERSION = 1, ATTESTATIONS_ASKED_MAX = 32 };

struct frame_attestation_ask {
    struct {
        uint64_t key;
        uint32_t missing;
        uint8_t kind;
    } list[ATTESTATIONS_ASKED_MAX];
    size_t count;
};
bool frame_attestation_ask_read(struct bytes frame, struct frame_attestation_ask *ret);

/* ---- signed snapshots (checkpoint/signatures.h) ---- */
enum {
    SIGNATURES_FRAME_VERSION = 1,
    SIGNATURES_FRAME_BYTES_MAX = 1 + CHECKPOINTS_TOLD_MAX * (4 + NOTE_BYTES_MAX),
    TRUST_LIST_FRAME_VERSION = 1,
};

struct frame_signatures {
    struct bytes notes[CHECKPOINTS_TOLD_MAX]; /* not parsed */
    size_t count;
};
bool frame_signatures_read(struct bytes frame, struct frame_signatures *ret);

bool frame_trust_list_request_read(struct bytes frame, uint64_t *ret_height);

struct frame_trust_list {
    uint64_t height;
    struct bytes trust_list, receipt; /* not empty, and not parsed */
};
bool frame_trust_list_read(struct bytes frame, struct frame_trust_list *ret);

#endif
