/* A source for disaster recovery, opened without modifying it: the data directory of a stopped or
 * crashed node, a state database, a backup, or an export.
 *
 *   source --copy--> scratch/N --apply the rest of the log--> the recovered ledger
 *
 * The state is only as recent as its last flush; the log holds later entries. One disk cannot show
 * which of them were committed, so all are applied to the copy. That preserves every acknowledged
 * request on this disk. Single-threaded. */
#ifndef CLI_BACKUP_RECOVERY_SOURCE_H
#define CLI_BACKUP_RECOVERY_SOURCE_H

#include "cli/audit/replay.h"
#include "ledger/ledger.h"
#include "storage/kv.h"
#include "storage/tempdir.h"

enum recovery_source_kind {
    RECOVERY_SOURCE_DATA,
    RECOVERY_SOURCE_STATE,
    RECOVERY_SOURCE_EXPORT,
    RECOVERY_SOURCE_BACKUP
};

struct recovery_source {
    const char *name; /* as given; the caller's */
    enum recovery_source_kind kind;
    char dir[SCRATCH_PATH_SIZE]; /* where it is: of several backups the newest */
    bool readable;               /* false: why says place, cause and remedy, and failure its kind */
    err failure;
    struct errtext why; /* readable: "" or what is doubtful about it */
    bool has_log;       /* then, of its last entry: */
    uint64_t term, index;
    uint64_t kept_head; /* records under the newest cosigned head that its state keeps; 0: none */
    uint64_t cosigned;  /* records that a majority has cosigned, as far as is known */
    uint64_t applied;   /* records that were committed for certain; >= cosigned */
    struct ledger_head head; /* with all that the log has */
    struct ledger *ledger;   /* of the copy, as kv */
    struct kv *kv;
    char copy[SCRATCH_PATH_SIZE];
    struct source *source; /* of what was computed */
    struct replay *replay;
    uint64_t log_first; /* has_log: its first entry */
    const char *base;   /* the source whose state replaces its own; NULL: none */
    /* Of recovery_rewind: the source that continues it, and the height where the replay began. */
    const struct recovery_source *rewound_from;
    uint64_t replayed_from;
};

/* Opens a source into an all-zero struct, with its copy in scratch/NUMBER. Whatever is wrong with
 * the source itself is told by `readable`. silent: no progress on standard error. */
void recovery_source_open(struct recovery_source *s, const char *name, const char *scratch,
                          size_t number, bool silent);

/* Makes open sources readable whose state is damaged or missing, by applying their log to the state
 * of another source that it continues. Exports do not serve: they have no log indexes. */
void recovery_source_combine(struct recovery_source sources[], size_t count, bool silent);

/* Exchanges the copy of a state, for which nobody but the source vouches, by one that is computed
 * from its genesis and its blocks, in another folder of scratch. Of an exported directory that is
 * done already. CORRUPT: something is wrong with it; IO, FULL. */
err recovery_source_compute(struct recovery_source *s, const char *scratch, bool silent,
                            struct errtext *reterr) ERR_MUST_USE;

/* Makes recovery_source_compute start from the source's signed snapshot (signed_snapshot.h), and
 * returns its height; 0: there is none. The policy may be empty. Fails with CORRUPT if it does not
 * verify. Can also fail with IO or FULL. */
err recovery_source_use_snapshot(const struct recovery_source *s, const char *scratch,
                                 struct bytes policy, uint64_t *ret_height,
                                 struct errtext *reterr) ERR_MUST_USE;

/* Frees everything but the copy; accepts an all-zero struct. */
void recovery_source_close(struct recovery_source *s);

/* The height up to which both have the same blocks. Fails with IO or CORRUPT. */
err recovery_source_fork(const struct recovery_source *a, const struct recovery_source *b,
                         uint64_t *ret, struct errtext *reterr) ERR_MUST_USE;

/* How many records there are up to a height that it has. Fails with IO or CORRUPT. */
err recovery_source_size_at(const struct recovery_source *s, uint64_t height, uint64_t *ret,
                            struct errtext *reterr) ERR_MUST_USE;

/* Does `a` reach further than `b`? After a recovery everything does. Between logs the last entry
 * decides, first by term: so the choice has everything that was acknowledged, if any of them has
 * it. What has no log holds committed blocks alone, and is compared block by block. Fails with IO
 * or CORRUPT. */
err recovery_source_further(const struct recovery_source *a, const struct recovery_source *b,
                            bool *ret, struct errtext *reterr) ERR_MUST_USE;

/* Among sources of one ledger, finds the readable one that reaches furthest, from which a recovery
 * continues. *ret is NULL if none is readable. Fails with IO or CORRUPT. */
err recovery_source_furthest(const struct recovery_source sources[], size_t count,
                             const struct recovery_source **ret,
                             struct errtext *reterr) ERR_MUST_USE;

#endif
