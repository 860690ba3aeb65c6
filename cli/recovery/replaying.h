/* What `audit` and `export` share: a source by its name, a work directory, a replay with progress
 * that a signal may stop. */
#ifndef CLI_REPLAYING_H
#define CLI_REPLAYING_H

#include "cli/audit/replay.h"
#include "cli/common/session.h"

/* Options of both; put them before SESSION_OPTIONS. */
#define REPLAYING_OPTIONS                                                                          \
    {"from", "DIR", "keep the verified state in DIR and resume from it next time", false},         \
        {"from-snapshot", NULL, "replay only the blocks after the source's signed snapshot",       \
         false},                                                                                   \
        {"policy", "FILE",                                                                         \
         "independently obtained trust policy that the latest tree head must\n"                    \
         "satisfy, and the snapshot with --from-snapshot",                                         \
         false},                                                                                   \
    {                                                                                              \
        "ledger-id", "HEX", "expected ledger ID, obtained independently", false                    \
    }

enum replaying_kind { REPLAYING_NODE, REPLAYING_BACKUP, REPLAYING_DIRECTORY };

struct replaying {
    const struct given *given;
    struct session session; /* of a node, if has_session */
    bool has_session;
    enum replaying_kind kind;
    const char *name; /* of the source, as shown */
    char state[4096]; /* of a backup: its database; "": it has none yet */
    char kept[4096];  /* what `concordat backup` made: its directory; "": something else */
    struct source *source;
    char work[4096];
    bool temporary; /* the work directory goes away at the end */
    struct buf policy;
    uint64_t until_size;         /* where to stop; 0: at the end */
    uint64_t kept_height;        /* of its state */
    uint64_t snapshot_height;    /* where the work directory started; 0: at the genesis */
    bool state_verified;         /* the source's state is the signed snapshot itself */
    char tail[4096];             /* where the log behind the state is replayed; "": in work */
    bool log_follows;            /* the policy judges the end of the log, which comes later */
    struct replay_result before; /* what an earlier replay of this run checked */
    struct replay *replay;       /* NULL before replaying_run, or after a finding of the genesis */
    struct finding finding;
    struct errtext why;
};

/* Opens the source: an exported directory, what `concordat backup` made (of several the newest),
 * the data directory of a stopped node or a state database, else a node of the profile (NULL: any).
 * On failure it was said why, and the exit code is returned; the caller calls replaying_close in
 * any case. */
int replaying_open(struct replaying *r, const struct given *g, const char *source);

/* Replays to r->until_size. EXIT_DONE: r->finding says whether something is wrong. */
int replaying_run(struct replaying *r);

/* Compares the state of a backup with the one that was computed: balances, chains, rows, timers. A
 * difference is a finding. */
err replaying_state(struct replaying *r) ERR_MUST_USE;

/* Goes on with what the log of a stopped node, or of a backup, has beyond the state: to
 * r->until_size, or as far as the node has signed it. As replaying_run. */
int replaying_log(struct replaying *r);

/* The size of the newest cosigned head of the source; 0: there is none. */
err replaying_newest_head(struct replaying *r, uint64_t *ret) ERR_MUST_USE;

/* Frees all, removes a temporary work directory, returns the code. */
int replaying_close(struct replaying *r, int code);

/* Says the finding, as text or JSON. */
void replaying_tell(const struct replaying *r);

#endif
