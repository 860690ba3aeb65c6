/* Every limit of Concordat, each with its reason. Relations between them are asserted below.
 * Sections are kept by layer, lowest first; a limit is used by name, never by value. */
#ifndef BASE_LIMITS_H
#define BASE_LIMITS_H

#include <assert.h>
#include <stdint.h>

/* ---- requests and blocks: sizes nest (architecture.md, "Blocks and sizes") ---- */
enum {
    ARGS_BYTES_MAX = 256 << 10, /* arguments of one event: a day of readings of 150 members fits */
    BODY_BYTES_MAX = 1 << 20,   /* signed body: one leader round trip of a 1 Gbit/s link, 8 ms */
    ENVELOPE_BYTES_MAX = BODY_BYTES_MAX + 1024, /* plus 8 signatures and framing */
    BLOCK_BYTES_MAX = (1 << 20) + (64 << 10),   /* one envelope of the greatest size and a header */
    PEER_FRAME_BYTES_MAX = 2 << 20,             /* one block and the Raft message around it */
    GRPC_MESSAGE_BYTES_MAX = 4 << 20,           /* what stock clients accept by default */
    EVENTS_MAX = 4096,              /* of a request and of a block: apply stays under a second */
    SIGNATURES_MAX = 8,             /* of a request: rules 1 allows 8 signers of one event */
    PARTY_KEYS_MAX = 16,            /* keys of one party that count; at level 1 revoked ones do */
    PARTY_KEYS_EVER_MAX = 512,      /* with those that it had: one a month for forty years */
    NAME_BYTES_MAX = 64,            /* party, institution, node, contract: fits a label on paper */
    ORIGIN_BYTES_MAX = 128,         /* first line of every tree head */
    ADDRESS_BYTES_MAX = 128,        /* host:port; a DNS label sequence we are ready to print */
    CERT_BYTES_MAX = 8192,          /* one DER certificate */
    GENESIS_BYTES_MAX = 1 << 20,    /* contracts included */
    CONTRACT_BYTES_MAX = 512 << 10, /* a text is deployed as an argument of an event */
    LEVEL_5_CONTRACT_BYTES_MAX = 256 << 10, /* below level 6 */
    DEPLOY_ARGS_BYTES_MAX = 640 << 10, /* from level 6: a contract, its policy and their proposal */
};
#define REQUEST_STEPS_MAX INT64_C(500000000) /* summed static bounds: some 4 s of evaluation */
#define REQUEST_EFFECTS_MAX INT64_C(4000000)
#define REQUEST_BYTES_MAX INT64_C(1073741824)

static_assert(ARGS_BYTES_MAX <= BODY_BYTES_MAX, "an event fits a body");
static_assert(DEPLOY_ARGS_BYTES_MAX <= BODY_BYTES_MAX, "a deployment fits a body");
static_assert(BODY_BYTES_MAX < ENVELOPE_BYTES_MAX, "a body fits an envelope");
enum {
    STUBS_BYTES_MAX = 1 << 20, /* what erased requests leave in one block: 1,300 transfers */
    /* With them, and those of void copies; with its records it still fits an answer. */
    STORED_BLOCK_BYTES_MAX = BLOCK_BYTES_MAX + STUBS_BYTES_MAX + (64 << 10),
    ERASURES_A_BLOCK_MAX = 64, /* judged: each reads an old block and its records */
};
static_assert(ENVELOPE_BYTES_MAX < BLOCK_BYTES_MAX, "an envelope fits a block");
static_assert(BLOCK_BYTES_MAX < PEER_FRAME_BYTES_MAX, "a block fits a peer frame");
static_assert(PEER_FRAME_BYTES_MAX < GRPC_MESSAGE_BYTES_MAX, "and that a gRPC message");

/* ---- the network of institutions ---- */
enum {
    INSTITUTIONS_MIN = 3,     /* founding needs three voters (trap T14b, raft-pitfalls.md) */
    INSTITUTIONS_MAX = 7,     /* more voters only cost latency */
    NODES_MAX = 16,           /* voters, standbys and the ones being replaced */
    BLOCKS_IN_FLIGHT_MAX = 8, /* to one follower: 8 MiB, under a heartbeat at 1 Gbit/s */
};

/* ---- net: connections, HTTP/2, gRPC ---- */
enum {
    BACKGROUND_NICE = 5,          /* merging tables: a third of what the loop gets when both
                                         want a core, for writes wait when it falls behind */
    BULK_NICE = 10,               /* reading a whole state: a tenth of what the loop gets */
    POOL_REST = 5,                /* times what it worked: a sixth of a core */
    POOL_THREADS_MAX = 16,        /* a node is a small machine; more only adds switching */
    TLS_CERTS_MAX = 64,           /* CA certificates in one list: 7 institutions, 8 each */
    CONN_FILL_BYTES = 256 << 10,  /* output gathered before a send: 4 full TLS writes deep */
    CONN_OUT_BYTES_MAX = 6 << 20, /* hard stop: one gRPC message or peer frame and a reserve */
    LISTENER_BACKLOG = 512,       /* a fleet of clients that reconnects at once */
    LISTENER_ACCEPTS_A_TURN = 32, /* so that a flood of connects leaves room for others */
    LISTENER_CONNS_MAX = 4096,    /* 55 KiB each: 220 MiB */
    LISTENER_CONNS_PER_ADDRESS_MAX = 256, /* who shares an address may come back all at once */
    LISTENER_HEARD_A_TURN = 4,            /* newcomers: 1 ms of CPU each */
    H2_HEADER_LIST_MAX = 16384,           /* name + value + 32 each, as RFC 9113 6.5.2 counts */
    H2_HEADERS_MAX = 96,                  /* fields of one list: stock clients send about 12 */
    H2_STREAM_WINDOW = 1 << 20,           /* inbound: a 1 Gbit/s link at 8 ms */
    H2_CONN_WINDOW = 8 << 20,             /* several large requests at once */
    H2_EMPTY_FRAMES_MAX = 100,            /* DATA without content in a row: nobody needs it */
    H2_RESETS_MAX = 200,                  /* burst of stream resets; then H2_RESETS_A_SECOND */
    H2_RESETS_A_SECOND = 100,
    H2_CONTINUATIONS_MAX = 8,          /* CVE-2024-28182; a 16 KiB list needs one */
    H2_ACKS_MAX = 100,                 /* unsent PING and SETTINGS answers: CVE-2019-9512 */
    H2_SETTINGS_MAX = 32,              /* entries of one SETTINGS frame */
    H2_FRAMES_BURST = 16384,           /* frames that carry nothing, before the rate counts */
    GRPC_STREAMS_MAX = 1024,           /* calls at once on a connection: a gateway has one for all
                                         its visitors, and stock clients wait in silence */
    GRPC_CALLS_MAX = 32768,            /* of all connections: 5 KiB each, 160 MiB */
    GRPC_STREAM_OUT_BYTES = 64 << 10,  /* queued output at which a stream is asked no more */
    GRPC_CONN_OUT_BYTES_MAX = 8 << 20, /* a window-0 client with many calls holds this much */
    GRPC_SERVER_OUT_BYTES_MAX = 256 << 20, /* all connections together */
    GRPC_CONN_IN_BYTES_MAX = 32 << 20,     /* requests that one connection has announced */
    GRPC_SERVER_IN_BYTES_MAX = 256 << 20,  /* all connections together */
    GRPC_TEXT_BYTES_MAX = 1024,            /* grpc-message: proxies cut longer ones */
    GRPC_TRAILERS_MAX = 6,                 /* custom trailers of one answer */
    GRPC_TRAILER_BYTES_MAX = 256,
    GRPC_METHODS_MAX = 128,               /* services of a node, reflection included */
    REFLECTION_QUESTION_BYTES_MAX = 1024, /* a host and a name */
    REFLECTION_WAITING_BYTES_MAX = 4096,  /* behind unread answers: less than a call costs */
    GRPC_LISTENERS_MAX = 8,               /* addresses one server listens on */
    GRPC_CONNS_MAX = 4096,                /* clients at once: 55 KiB each, 220 MiB */
    GRPC_CONNS_PER_PEER_MAX = 64,         /* connections of one identity */
    GRPC_STRANGERS_PER_ADDRESS_MAX = 256, /* without a certificate; the one idle for longest goes */
    GRPC_STRANGERS_PART = 4,              /* they share a fourth of the calls and bytes of all */
    GRPC_DOOR_CONNS = 128,          /* beyond all these: in their handshake, or hearing why not */
    GRPC_PING_STRIKES_MAX = 2,      /* gRPC A8: then GOAWAY too_many_pings */
    GRPC_WAITING_CALLS_MAX = 65536, /* client: calls that wait for a free stream */
    HTTP_CONNS_MAX = 16,            /* who watches a node: Prometheus, health checks, people */
    HTTP_DOOR_CONNS = 8,            /* beyond these: newcomers for whom another one goes */
    HTTP_HEAD_BYTES_MAX = 8192,     /* a request: what other servers take */
    HTTP_BODY_BYTES_MAX = 1 << 20,  /* an answer: 16 nodes and all methods take a tenth */
};
#define HTTP_APART_NS (UINT64_C(20) * 1000000)     /* between two answers: 2 % of a core at most */
#define HTTP_REQUEST_NS (UINT64_C(5) * 1000000000) /* a request, from its first byte to its last */
#define HTTP_IDLE_NS (UINT64_C(150) * 1000000000)  /* scrapes are two minutes apart at most */
#define POOL_REST_NS_MAX (UINT64_C(50) * 1000000)  /* whoever waits for a job waits no longer */
#define GRPC_TURNED_AWAY_NS (UINT64_C(1) * 1000000000) /* to ask, and hear why there is no answer */
#define CONN_HANDSHAKE_NS (UINT64_C(5) * 1000000000)   /* TCP and TLS: 20 slow round trips */
#define CONN_STALL_NS (UINT64_C(30) * 1000000000)      /* output that nobody takes */
#define CONN_LINGER_NS (UINT64_C(1) * 1000000000)      /* so that the last bytes arrive */
#define H2_PREFACE_NS (UINT64_C(5) * 1000000000) /* preface and SETTINGS after the handshake */
#define GRPC_BODY_STALL_NS (UINT64_C(30) * 1000000000) /* a request that stops growing */
#define GRPC_IDLE_NS (UINT64_C(600) * 1000000000)      /* a connection without calls */
#define GRPC_PING_NS (UINT64_C(7200) * 1000000000)     /* gRPC A9: asks a silent client for life */
#define GRPC_PING_TIMEOUT_NS (UINT64_C(20) * 1000000000)
#define GRPC_PING_BUSY_NS (UINT64_C(9) * 1000000000) /* closer pings are strikes while calls run */
#define GRPC_CONNECT_NS (UINT64_C(5) * 1000000000)

static_assert((int)GRPC_MESSAGE_BYTES_MAX + CONN_FILL_BYTES < CONN_OUT_BYTES_MAX, "an answer fits");
static_assert((int)PEER_FRAME_BYTES_MAX + CONN_FILL_BYTES < CONN_OUT_BYTES_MAX, "a frame fits");
static_assert((int)GRPC_MESSAGE_BYTES_MAX < (int)GRPC_CONN_OUT_BYTES_MAX / 4 * 3,
              "an answer fits, of a stream too");
static_assert((int)GRPC_MESSAGE_BYTES_MAX < (int)GRPC_CONN_IN_BYTES_MAX, "a request fits");

/* ---- consensus ---- */
enum {
    LOG_CACHE_BYTES_MAX = 32 << 20,    /* payloads kept for followers: 32 full blocks */
    APPEND_ENTRIES_MAX = 1024,         /* in one frame: bounds what a decoder allocates */
    APPEND_FRAME_HEAD_BYTES_MAX = 128, /* AppendEntries without its entries, and one entry's head */
    MANIFEST_BYTES_MAX = 896 << 10,    /* of a checkpoint: names of 32,768 tables with sums */
    READS_WAITING_MAX = 4096,          /* linearizable reads that wait for one confirmation */
};
/* A frame may raise the term by this much at most: thirteen years of ten elections a second; so
 * that no peer can use up the terms. */
#define TERM_JUMP_MAX (UINT64_C(1) << 32)
/* Of terms, indexes and sequence numbers: sums of two of them do not wrap. */
#define RAFT_NUMBER_MAX (UINT64_C(1) << 62)

static_assert((int)BLOCK_BYTES_MAX + (int)APPEND_FRAME_HEAD_BYTES_MAX <= (int)PEER_FRAME_BYTES_MAX,
              "an entry fits a frame");
static_assert((int)MANIFEST_BYTES_MAX + 1024 <= (int)PEER_FRAME_BYTES_MAX, "a manifest fits");

/* ---- keys and peer links ---- */
enum {
    KEYFILE_BYTES_MAX = 64 << 10,    /* a PEM chain of five certificates with their texts */
    PEER_QUEUE_BYTES_MAX = 16 << 20, /* to one peer: the blocks in flight and as much again */
    PEER_CONNS_MAX = 128,            /* accepted, most of them strangers in their handshake */
    PEER_CONNS_PER_ADDRESS_MAX = 48, /* several nodes may live behind one address */
    PEER_SEND_TIMEOUT_MS = 10000,    /* bytes that the peer's machine does not acknowledge */
};
#define PEER_HELLO_NS (UINT64_C(5) * 1000000000)      /* from the handshake to the welcome */
#define PEER_SILENCE_NS (UINT64_C(10) * 1000000000)   /* several elections: the peer is gone */
#define PEER_REDIAL_MIN_NS (UINT64_C(100) * 1000000)  /* a restarted peer is found at once */
#define PEER_REDIAL_MAX_NS (UINT64_C(2) * 1000000000) /* a dead one costs next to nothing */

static_assert((int)BLOCKS_IN_FLIGHT_MAX * (int)BLOCK_BYTES_MAX < (int)PEER_QUEUE_BYTES_MAX,
              "the blocks in flight fit the queue of a peer");

/* ---- what an outsider checks: notes, policies, proofs ---- */
enum {
    NOTE_NAME_BYTES_MAX = 256,        /* origin, institution and a number */
    NOTE_SIGNATURES_MAX = 64,         /* two of each of 16 nodes, and as many outside witnesses */
    NOTE_BYTES_MAX = 64 << 10,        /* of which a few may be post-quantum ones of 5 KiB */
    POLICY_BYTES_MAX = 64 << 10,      /* a line of 200 bytes for each of the names below */
    POLICY_LOGS_MAX = 64,             /* log keys: two of each node */
    POLICY_NAMES_MAX = 128,           /* witnesses and groups; the specification asks for 32 each */
    POLICY_MAJORITIES_MAX = 16,       /* earlier ones, before institutions joined or left */
    PROOF_BYTES_MAX = 192 << 10,      /* a record in base64, 64 hashes and a checkpoint */
    TILE_PATH_BYTES_MAX = 64,         /* six groups of digits, and the words around them */
    PROOF_EXTRA_BYTES_MAX = 64 << 10, /* a record: its names and texts have limits of their own */
    STATEMENT_BYTES_MAX = 256 << 20,  /* a year of quarter-hours at 2.3 KiB a record, three times */
    STATEMENT_ACCOUNT_BYTES_MAX = 68 << 10, /* an account of eight string(4096), all octets 00 */
    STATEMENT_RECORD_BYTES_MAX = 1 << 10,   /* a record has 336 bytes today */
    STATEMENT_MARKS_MAX = 64, /* of a statement: a line of each key of NODES_MAX, and more */
    STATEMENT_ENTRY_ARENA_MAX = 128 << 20, /* one record with RULES_EFFECTS_MAX postings of one
                                       account, with counter accounts of a kibibyte */
};

/* ---- tree heads between nodes ---- */
enum {
    HEADS_KEPT = 4,              /* of each signer: honest nodes are two heads apart at most */
    HEAD_LINES_BYTES_MAX = 1024, /* two signature lines with names of NOTE_NAME_BYTES_MAX */
    HEAD_NOTE_BYTES_MAX = 2048,  /* one signer's note: origin, size and root before them */
    HEADS_PATIENCE = 3,          /* intervals until an incomplete head is given up, or a leader that
                                  proposes none is not waited for any more */
    HEADS_PATIENCE_MAX = 64,     /* so much at most when node after node is late */
    HEADS_STALE_INTERVALS = 10,  /* without a complete head although records came: an alarm, */
    HEADS_STORED_MAX = 1024,     /* complete checkpoints kept besides the first of each day */
    EVIDENCE_MAX = NODES_MAX,    /* one pair of notes for each node that lied */
};
#define HEADS_STALE_NS (UINT64_C(10) * 1000000000) /* and a restart of a node besides */
static_assert(2 * (4 + (int)NOTE_NAME_BYTES_MAX + 1 + 108) <= (int)HEAD_LINES_BYTES_MAX,
              "two lines fit");

/* ---- rules: numbers and civil time ---- */
enum {
    DURATION_TEXT_BYTES_MAX = 4096, /* the longest string(n); bounds the exact sum's stack */
};

/* ---- server: requests, blocks and reads under way in one node ---- */
enum {
    VERIFY_JOBS_MAX = 8192,        /* signature jobs queued: under a second of two workers */
    INFLIGHT_MAX = 16384,          /* requests without an answer yet: seconds of work */
    INFLIGHT_BYTES_MAX = 64 << 20, /* their envelopes: what a node may hold for clients */
    DEFERRED_REFUSALS_BYTES_MAX = INFLIGHT_BYTES_MAX / 8, /* refused, and judged again (doubts.h) */
    INFLIGHT_SOURCE_MAX = INFLIGHT_MAX / 8, /* of one client, or through one other node: seven
                                       hostile ones leave room for the others */
    INFLIGHT_SOURCE_BYTES_MAX = INFLIGHT_BYTES_MAX / 8,
    INFLIGHT_SOURCE_NAME_MAX = 2 * NAME_BYTES_MAX + 16,
    INFLIGHT_PARTY_MAX = INFLIGHT_MAX / 8, /* verified and not answered, of one party */
    GOVERNANCE_FIRST_MAX = 64,   /* of a block, while business waits: no officer stops it */
    BLOCK_REQUESTS_WANTED = 512, /* a block takes no more: whoever comes next waits for four
                                       blocks at most, and larger ones are hardly cheaper */
    BLOCK_EVENTS_WANTED = 1024,  /* likewise: what a block changes goes into the state in one
                                       piece, some 10 us an event, and heartbeats wait so long */
    BLOCKS_PROPOSED_MAX = 4,     /* proposed and not applied here: more adds only latency */
    SEQUENCE_REQUESTS_MAX = 256, /* of SubmitSequence: half a block, so others still fit */
    COMMIT_TELL_MS = 2,          /* a commit waits for the next block to take it along: one
                                       whole millisecond at least, enough for a client nearby */
    APPLY_STEP_EVENTS = 1,       /* between two looks at the clock: an event may take 40 ms */
    ARCHIVE_ANSWER_BYTES_MAX = 1 << 20, /* of blocks, and one block more: a page holds both */
    ARCHIVE_BLOCKS_MAX = 256,           /* small ones */
    ARCHIVE_HEADS_MAX = 256,            /* of some KiB each */
    QUERY_BYTES_MAX = 16 << 10,         /* names, a key and a page token; many may wait at once */
    BALANCES_MAX = 256,                 /* accounts of one call: read in one piece, some 1 ms */
    WATCH_ITEMS_MAX = 64,               /* of one list of a filter: each record meets them all */
    SIMULATE_BYTES_MAX = (1 << 20) + (16 << 10), /* an envelope, and who else is assumed to sign */
    DECISIONS_MAX = 32,       /* dry runs and explanations that wait, most for 1 ms */
    READS_MAX = 16384,        /* queries that wait for a confirmed term or their turn */
    ARENA_SLACK = 8192,       /* rounding of what an arena holds besides its main content */
    CHAIN_ENTRIES_MAX = 32,   /* blocks kept in memory to be applied; more are read back */
    ALARMS_RAISED_MAX = 64,   /* (code, node) pairs: four of each node of the table */
    ALARMS_TOLD_MAX = 32,     /* to the other nodes, each second: more say nothing new */
    GARBLED_FRAMES_ALARM = 3, /* malformed frames of one node: no accident any more */
    LEADERS_KEPT = 16,        /* terms whose leader is remembered, to name it in alarms */
    CATCH_UP_BLOCKS = 64,     /* a node further behind says so instead of answering */
    DIGESTS_KEPT = 8192,      /* by height, to compare with what others said a second ago */
};
#define APPLY_SLICE_NS (UINT64_C(5) * 1000000) /* then the loop turns: heartbeats go first */
/* Long reads while somebody writes (server/service/read_scheduler.h). A request waits for some six
 * turns of the loop: pieces of 0.3 ms add a millisecond or two. With two parts of rest to one of
 * work even many readers take a third of the loop; a dry run of 100 ms must not shut the lane for
 * long. */
#define LANE_SLICE_NS (UINT64_C(300) * 1000)
#define LANE_REST 2
#define LANE_REST_NS_MAX (UINT64_C(50) * 1000000)
#define LANE_WRITTEN_NS (UINT64_C(200) * 1000000) /* who wrote so lately writes on */
#define STATE_BUSY_NS (UINT64_C(5) * 1000000)     /* until it is asked again: short of a flush */
#define SUBMIT_TIMEOUT_NS (UINT64_C(30) * 1000000000) /* then a waiting client hears UNKNOWN */
#define READ_TIMEOUT_NS (UINT64_C(5) * 1000000000)    /* several elections */
#define CLOCK_AHEAD_NS_MAX (UINT64_C(2) * 1000000000) /* of a block over the voters' median clock */
/* 2200-01-01: no honest clock says more, and calendars and timers count on below it. */
#define BLOCK_TIME_NS_MAX (UINT64_C(7258118400) * 1000000000)
#define ALARM_CLOCK_NS (UINT64_C(60) * 1000000000) /* then the clock is well again */
#define GOSSIP_NS (UINT64_C(1) * 1000000000)       /* how old a figure in status may be */
#define DRAIN_NS (UINT64_C(10) * 1000000000)       /* SIGTERM: calls in flight get this long */
#define BACKUP_OLD_NS (UINT64_C(3 * 86400) * 1000000000) /* of nightly ones two may fail */
#define TOLD_FRESH_NS (UINT64_C(5) * 1000000000)     /* what a node said of itself still holds */
#define WAY_SETTLED_NS (UINT64_C(5) * 1000000000)    /* two redials: who did not call cannot */
#define DISK_HAND_OVER_NS (UINT64_C(5) * 1000000000) /* between two tries, so that none flaps */
#define FAIL_HAND_OVER_NS (UINT64_C(200) * 1000000)  /* a leader that must stop waits this long */
enum {
    DISK_LOW_MIB = 512,     /* default: eight log segments and some state */
    SCRUB_PERIOD_S = 86400, /* default: damage is a day old at most */
    MEMORY_MIB = 512,     /* a node with the usual caches stays below, with millions of accounts */
    MEMORY_MIB_MIN = 192, /* least that a node is cut to: see configuration.md */
    SCRUB_RATE_MIB = 8,   /* default, a second: a tenth of a slow disk; 28 GiB an hour */
    DISK_STOP_MIB = 192,  /* default: one segment made in advance and one table being merged */
};

static_assert((int)ENVELOPE_BYTES_MAX < (int)SIMULATE_BYTES_MAX, "an envelope can be tried");

/* ---- storage: the Raft log ---- */
enum {
    LOG_SEGMENT_BYTES = 64 << 20, /* a new file every 60 full blocks; read at once at start */
    LOG_SEGMENT_PRESSED_BYTES = 16 << 20, /* as many blocks, compressed */
    LOG_PRESSED_BYTES_MIN = 16 << 10,     /* of an entry: shorter ones would only wait for it */
    LOG_SEGMENT_BYTES_MAX = 256 << 20,    /* of a file that is read: more is not ours */
    LOG_ENTRY_BYTES_MAX = 2 << 20,        /* what a peer frame may carry */
    LOG_JOB_BYTES_MAX = 16 << 20,     /* entries of one job, heads included: atomic in one write */
    LOG_GROUP_BYTES_MAX = 4 << 20,    /* jobs that share a sync: 20 ms of a disk of 200 MB/s */
    LOG_MANIFEST_BYTES_MAX = 1 << 20, /* the manifest of a checkpoint and the owner's intents */
    LOG_RECENT_SYNCS = 64,            /* seconds of load: what a disk is like now, not ever */
    LOG_ENTRY_TYPE_MAX = 127,         /* types above are the log's own records */
};

static_assert(LOG_JOB_BYTES_MAX + 4096 <= LOG_SEGMENT_BYTES, "a job fits a segment");
static_assert(LOG_SEGMENT_BYTES <= LOG_SEGMENT_BYTES_MAX, "what is written can be read");
static_assert((int)PEER_FRAME_BYTES_MAX <= (int)LOG_ENTRY_BYTES_MAX, "a frame fits the log");
static_assert((int)MANIFEST_BYTES_MAX < (int)LOG_MANIFEST_BYTES_MAX, "a manifest fits");

/* ---- storage: flat directories ---- */
enum {
    TREE_NAME_BYTES_MAX = 64, /* of a file: RocksDB's longest has some 30 */
    TREE_FILES_MAX = 32768,   /* in one directory: the state after some 900 million transfers */
    TREE_LEVELS_MAX = 3,      /* that are removed: a checkpoint, its state, and one to spare */
};

/* ---- server: checkpoints ---- */
enum {
    CHECKPOINTS_KEPT_MAX = 64,        /* known by name: ten minutes of full load */
    CHECKPOINTS_TOLD_MAX = 4,         /* announced: a node that installs may be behind */
    CHECKPOINT_CONF_BYTES_MAX = 4096, /* a configuration of NODES_MAX servers takes 1 KiB */
    CHECKPOINT_RECORD_BYTES_MAX = MANIFEST_BYTES_MAX + CHECKPOINT_CONF_BYTES_MAX + 64,
    CHECKPOINT_CACHE_BYTES = 8 << 20, /* blocks of a checkpoint that is read through once */
    CHECKPOINT_JOBS_MAX = 16,         /* queued for the one worker that does the long work */
    FETCH_CHUNK_BYTES = 128 << 10, /* 10 ms at 100 Mbit/s: what a heartbeat may have to wait for */
    FETCH_WINDOW = 4,              /* chunks asked for and not written yet */
    SERVE_QUEUE_MAX = 8 * NODES_MAX, /* chunks that peers wait for: twice what honest ones ask */
    FETCH_ROUNDS_MAX = 3,            /* damaged files are fetched again so often from one source */
};
#define CHECKPOINT_BYTES_DEFAULT (UINT64_C(256) << 20) /* a minute of full load between two */
#define LOG_TAIL_BYTES_DEFAULT (UINT64_C(64) << 20) /* a follower may be 10 s of full load behind */
#define SNAPSHOT_RATE_DEFAULT (UINT64_C(64) << 20)  /* half of a 1 Gbit/s link, to all together */
#define FETCH_STALL_NS (UINT64_C(5) * 1000000000)   /* without a chunk: ask again, or another */
#define FETCH_GIVE_UP_NS (UINT64_C(30) * 1000000000) /* nobody has it: start over from the log */
#define FETCH_DOUBT_NS (UINT64_C(10) * 1000000000)   /* still none: a newer one would do better */
#define FETCH_AGREE_NS (UINT64_C(60) * 1000000000)   /* no majority confirms: start over */
#define SERVE_IDLE_NS (UINT64_C(60) * 1000000000)    /* a checkpoint nobody pulls may go */

static_assert((int)FETCH_CHUNK_BYTES * FETCH_WINDOW < (int)PEER_QUEUE_BYTES_MAX,
              "the chunks of a window fit the queue of a peer");
static_assert((int)CHECKPOINT_RECORD_BYTES_MAX <= (int)LOG_MANIFEST_BYTES_MAX,
              "what the log keeps of a checkpoint fits");

/* ---- storage: key-value ---- */
enum {
    KV_FAMILIES_MAX = 32, /* each costs a memtable and files */
    KV_FAMILY_NAME_MAX = 32,
    KV_PACK_VALUES = 64,              /* stored together: reading one walks past these */
    KV_PACK_BYTES = 32 << 10,         /* and reads two or three blocks of a table */
    KV_FOLDED_VALUES = 1024,          /* reading one takes some 40 ns for each of them */
    KV_FOLDED_TEXT_BYTES = 256 << 10, /* of records: a dozen quarter-hours, unpacked in 50 us */
    KV_PREFIX_BYTES_MAX = 255,
    KV_WRITE_BUFFER_BYTES = 48 << 20, /* all families; twice that while one flush runs */
    KV_FILLED_BYTES = 64 << 10,       /* of the memtable that is filled to begin a flush */
    KV_UNFLUSHED_MAX = 1 << 13,       /* commits; a killed node applies them again: 1 s */
    KV_BLOCK_CACHE_BYTES = 24 << 20,  /* a node stays under 256 MiB with 250,000 readings */
    KV_MERGE_EVERY_BYTES = 256 << 20, /* written: a few hundred small tables more */
    KV_OPEN_FILES_MAX = 256,          /* table files kept open */
    KV_READ_THROUGH_FILES = 64,       /* of a state that is read from end to end */
    KV_BACKGROUND_JOBS = 3,           /* a flush, a compaction, and small tables beside them */
};

/* ---- sessions of persons, and notes of who looked ---- */
enum {
    SESSION_S = 900,                  /* a visit to one's file; a stolen session soon is none */
    SESSION_MESSAGE_BYTES_MAX = 1024, /* what a stranger may send: names, a key, a signature */
    SESSION_ARENA_MAX = 2 << 20,      /* to decode that, with UNPACK_BYTES_EXTRA */
    SESSION_OPENS_PER_S = 1000,       /* of strangers: 40 us each, a 25th of the loop's time */
    ACCESS_LOG_DAYS = 366,            /* who asks once a year misses nothing */
    ACCESS_LOG_MIB = 256,             /* some four million notes */
    ACCESS_ENTRY_BYTES_MAX = 14 + 4 * 256, /* one note, as stored; some 70 as a rule */
    ACCESS_LOG_TRAIL_PARTIES_MAX = 4096,   /* in an hour: no clerk looks at so many */
    ACCESS_LOG_KNOWN_MAX = 32768,    /* remembered as noted: some MiB, freed in a millisecond */
    ACCESS_LOG_ITEM_BYTES_MAX = 256, /* the name of an account that is remembered so */
    ACCESS_LOG_WAITING_BYTES_MAX = 2
                                   << 20, /* of one write: three quarters hold the longest trail */
    ACCESS_LOG_JOBS_MAX = 16,             /* writes and questions that wait for a slow disk */
    ACCESS_LOG_FILE_BYTES = 4 << 20,      /* read whole, and removed whole */
    ACCESS_LOG_SCAN_BYTES = 16 << 20,     /* for one page: some 30 ms of a thread */
    ACCESS_LOG_ARENA_MAX = 4 << 20,       /* a page of the longest notes */
};
#define SESSION_CHALLENGE_NS (UINT64_C(60) * 1000000000)   /* to type a passphrase */
#define ACCESS_LOG_REPEAT_NS (UINT64_C(3600) * 1000000000) /* the same look is noted once in it */
#define ACCESS_LOG_DAY_NS (UINT64_C(86400) * 1000000000)   /* the notes of one file span no more */
static_assert(ACCESS_LOG_WAITING_BYTES_MAX < ACCESS_LOG_FILE_BYTES, "a write fits a file");
static_assert(ACCESS_LOG_FILE_BYTES <= ACCESS_LOG_SCAN_BYTES, "each page gets on");

/* ---- descriptors of a node ---- */
enum {
    FILES_OTHERS = 64, /* log, event loop, merges, a checkpoint on its way, links being dialled */
    FILES_RESERVED = KV_OPEN_FILES_MAX + KV_READ_THROUGH_FILES + PEER_CONNS_MAX + GRPC_DOOR_CONNS +
                     FILES_OTHERS, /* so that no crowd of clients stops the ledger */
    FILES_METRICS = HTTP_CONNS_MAX + HTTP_DOOR_CONNS + 2, /* more, if `metrics:` is set */
    FILES_CLIENTS_MIN = 64, /* a node that serves fewer is of no use */
};
static_assert(FILES_RESERVED + FILES_METRICS + FILES_CLIENTS_MIN < 1024,
              "the usual soft limit does");

/* ---- rules: the language (section 17 of its definition unless said otherwise) ---- */
enum {
    RULES_NAME_MAX = 40,          /* characters of a name */
    RULES_NESTING_MAX = 64,       /* of expressions */
    RULES_TREE_DEPTH_MAX = 512,   /* of an expression with its chains: 150 KiB of stack */
    RULES_DEFINED_DEPTH_MAX = 16, /* of definitions that use each other */
    RULES_DEFINED_TREE_MAX = 64,  /* depth of one's expression: together 300 KiB of stack more */
    RULES_DEFINED_TOKENS_MAX = 200000, /* of all uses of definitions, written out: a second text */
    RULES_BLOCKS_MAX = 16,             /* nesting of blocks */
    RULES_CLAUSE_MAX = 8,              /* characters of a clause number */
    RULES_REASON_MAX = 200,            /* bytes of the text after else */
    RULES_TEXT_MAX = 4096,             /* n of string(n) and bytes(n) */
    RULES_LIST_MAX = 10000,            /* items of a list, rows of a table per first key */
    RULES_PARTY_MAX = 64,              /* characters of a party name */
    RULES_KEYS_MAX = 8,                /* key fields of a table, family or tally */
    RULES_FIELDS_MAX = 256,            /* fields of a record or row */
    RULES_TYPE_NODES_MAX = 4096,       /* in a record, the inner ones counted: walks stay short */
    RULES_TYPE_DEPTH_MAX = 16, /* of records and lists: arguments have RULES_ARGS_DEPTH_MAX */
    RULES_ARGS_MAX = 60,       /* of an event: sets of them are 64-bit masks */
    RULES_SLOTS_MAX = 4096,    /* names bound in one event: 128 KiB of values */
    RULES_DECLS_MAX = 2000,    /* names of a header: found by walking */
    RULES_ELSE_IFS_MAX = 64,   /* of one chain */
    RULES_SIGNERS_MAX = 8,     /* of one event */
    RULES_TIMERS_WAITING_MAX = 10000, /* of one contract */
    RULES_TIMER_DELAY_S = 60,         /* at least, so that a timer cannot make its own loop */
    RULES_REGISTRY_LINES_MAX = 256,   /* a few currencies for each place of a region */
    RULES_REGISTRY_BYTES_MAX = 64 << 10,
    RULES_ARGS_DEPTH_MAX = 8,          /* nesting of encoded arguments */
    RULES_JSON_DEPTH_MAX = 32,         /* of an input line: arguments and what is around them */
    RULES_JSON_BYTES_MAX = 4 << 20,    /* of an input line */
    RULES_STEPS_MAX = 5000000,         /* of one event: some 40 ms */
    RULES_TESTS_STEPS_MAX = 100000000, /* of the tests of one text, which a deployment runs */
    RULES_EFFECTS_MAX = 50000,
    RULES_BYTES_MAX = 16 << 20,          /* effects and trace of one event */
    RULES_ARENA_MAX = 64 << 20,          /* as section 12.2 counts it */
    RULES_ARENA_RESERVE = 8 << 20,       /* taken before evaluation, which then asks for nothing */
    RULES_COMPILE_ARENA_MAX = 256 << 20, /* as rules/model/charges.h counts it */
    COMPACT_PAGES_BYTES = 64 << 20, /* of a program, can be evicted: four times a community's */
};
/* What rules_apply may take from its arena: section 12.2 counts 16 bytes a scalar, memory holds 32,
 * and effects exist once as structures and once as bytes. */
#define RULES_APPLY_ARENA_MAX (UINT64_C(1) << 30)

static_assert((int)RULES_PARTY_MAX == (int)NAME_BYTES_MAX, "a signer's name is a party");

/* ---- the ledger's state ---- */
enum {
    ROW_BYTES_MAX = 64 << 20,             /* a key or value in the state: the arena of one event */
    ROW_CACHE_BYTES_MAX = 32 << 20,       /* some 150,000 rows of 100 bytes stay in memory */
    ROW_CACHE_SLOT_BYTES = 96,            /* the map's own memory a row, on average */
    ROW_COUNTS_BYTES_MAX = 16 << 20,      /* 100,000 first keys whose rows are counted */
    ACCOUNTS_CACHE_BYTES_MAX = 264 << 20, /* 1.3 million; others are read when touched */
    ACCOUNTS_BLOCK_BYTES_MAX = 32 << 20,  /* more, for what one block only looks at */
    ACCOUNTS_LAG_MAX = 1 << 21, /* postings that a stored account may lack: some seconds of a
                                         start. The state's format, as are the next three */
    ACCOUNTS_LAG_SHARE = 128,   /* the 128th part of them is written at once: 40 ms */
    ACCOUNTS_WAITING_BYTES_MAX = 256 << 20, /* of accounts that lack some: a million */
    ACCOUNT_WAITING_BYTES = 240,            /* what one counts for, beside its key */
    TILES_CACHED_MAX = 16,         /* of the tree of records, 16 KiB each: two proofs' worth */
    PARTIES_MAX = 1 << 16,         /* signers of one ledger, all in memory: 40 MiB with keys */
    CONTRACTS_MAX = 4096,          /* versions of all contracts, all compiled */
    NODES_LIVE_MAX = 12,           /* rows in force: NODES_MAX less those that are leaving */
    NODES_EVER_MAX = 1024,         /* ids of one ledger, none reused: two new ones a week for
                                         ten years; 1 KiB of memory each */
    VOTERS_MIN = INSTITUTIONS_MIN, /* two voters survive nothing and cannot grow (trap T14b) */
    VOTERS_MAX = INSTITUTIONS_MAX, /* more only cost latency */
    TIMERS_WAITING_MAX = 10000,    /* of one contract (rules 1, section 17) */
    TIMERS_REFUSED_MAX = TIMERS_WAITING_MAX, /* kept of one contract: all that wait may fail */
    RECORDS_ANSWER_BYTES_MAX = 1 << 20,      /* records of one page: a quarter of a gRPC message */
    LEDGER_SECTIONS_BYTES_MAX = 64 << 20,    /* digests of eight billion records; others are read */
    LEDGER_QUERY_ARENA_MAX = 128 << 20,      /* one page of the largest rows */
    INPUTS_BYTES_MAX = 1 << 20,        /* what one event read: a month of 3000 rows takes 200 KiB */
    INPUTS_BLOCK_BYTES_MAX = 16 << 20, /* of one block: what a hostile contract adds to the disk */
    SIMULATE_STEPS_MAX = 25000000,     /* really spent by a dry run: 0.2 s of the loop, unbroken */
    SIMULATE_DETAILS_MAX = 256,       /* its accepted events that are told with effects and trace */
    TIMER_CHAIN_MAX = 4096,           /* timers that each scheduled the next: 11 years of days */
    TRACE_ANSWER_BYTES_MAX = 1 << 20, /* a longer trace is told in words only */
    EXPLAIN_TEXT_BYTES_MAX = 1 << 20, /* 200 entries, each with a list of a community's members */
};
static_assert((int)ACCOUNTS_WAITING_BYTES_MAX < (int)ACCOUNTS_CACHE_BYTES_MAX,
              "accounts that wait to be written stay in memory, and leave room");
static_assert((int)NODES_LIVE_MAX < (int)NODES_MAX, "a node may leave while another one comes");
static_assert((int)VOTERS_MAX <= (int)NODES_LIVE_MAX, "all voters have a row");
static_assert((int)INPUTS_BYTES_MAX <= (int)INPUTS_BLOCK_BYTES_MAX, "an event fits its block");
/* Changes of one block: three times REQUEST_BYTES_MAX, which bounds the text of its effects. Only a
 * contract that a majority deployed comes near. */
#define OVERLAY_BYTES_MAX (UINT64_C(4) << 30)
/* What a contract's examples may cost at deployment, as steps: five deployments fill a block. */
#define DEPLOY_STEPS ((int64_t)RULES_TESTS_STEPS_MAX)
static_assert(5 * DEPLOY_STEPS <= REQUEST_STEPS_MAX, "examples hold a node up for a second");

/* ---- proto: genesis, messages ---- */
enum {
    CA_CERTS_MAX = 4,           /* of an institution: the one in use, its successor, and spares */
    GOVERNANCE_KEYS_MAX = 8,    /* of an institution: persons who may sign for it */
    OFFICERS_MAX = 32,          /* of an institution: who registers its parties */
    SPKI_BYTES_MAX = 128,       /* a P-256 SubjectPublicKeyInfo takes 91 */
    MEASURES_MAX = 256,         /* lines of the registry (rules 1, section 4.2) */
    MEASURE_BYTES_MAX = 128,    /* one line of it */
    GENESIS_PARTIES_MAX = 4096, /* parties known from the start; later ones are registered */
    GENESIS_CONTRACTS_MAX = 64, /* contracts in force from the start */
    HEAD_INTERVAL_MS_MIN = 100, /* ten signed heads a second are as good as one a block */
    HEAD_INTERVAL_MS_DEFAULT = 1000, /* a person at a counter waits a second for a receipt */
    HEAD_INTERVAL_MS_MAX = 3600000,  /* an hour: longer, and a receipt is no answer */
    GENESIS_ARENA_MAX = 8 << 20,     /* decoding one: every list at its limit */
    PAGE_SIZE_MAX = 1000,         /* items of a page: of some 4 KiB at most, in a 4 MiB message */
    UNPACK_BYTES_FACTOR = 4,      /* memory to unpack a message: so many times its bytes, which */
    UNPACK_BYTES_EXTRA = 1 << 20, /* covers honest ones (outcomes, rows), and this */
};

#endif
