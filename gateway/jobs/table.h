/* The allowlist of jobs: each is a `concordat` command and the inputs that a caller may supply.
 * Request data reaches a command line only through a row of table.c. */
#ifndef GATEWAY_JOBS_TABLE_H
#define GATEWAY_JOBS_TABLE_H

#include "base/bytes.h"

enum job_callers {
    JOB_ANYBODY,  /* a person's session, or a token */
    JOB_MANAGERS, /* the session of a party in `managers`, or a token */
    JOB_STAFF,    /* a token */
    JOB_INVITERS, /* a manager's session; JOB_GUARD runs in it, then the registrar's job */
};

enum job_kind {
    JOB_WORD,  /* letters, digits and ._:+-=, from a letter or digit on: it names no other folder */
    JOB_TEXT,  /* any one line: only for what the command never takes for a path */
    JOB_KEY,   /* "ed25519:..." */
    JOB_FLAG,  /* "true" or "false" */
    JOB_FILE,  /* the files of this role; in anybody's job, only managers' may be large */
    JOB_PARTY, /* the session's, and no part of the request */
    JOB_LISTS, /* the contract's folder, or the whole directory if the job takes no contract;
                  no part of the request */
    JOB_LABELS, /* the gateway's own presentation files, if any; no part of the request */
};

enum {
    JOB_NEEDED = 1,
    JOB_ARGUMENT = 2, /* behind "--", in the order of the row; else --NAME=VALUE */
    JOB_MANY = 4,     /* files, or a value in each line */
    /* For a JOB_FILE, in a job with an input "contract" (gateway/jobs/directory.h): */
    JOB_STORED = 8,    /* without an upload, the caller's stored list */
    JOB_RETURNED = 16, /* the command copies that list into the response */
    /* For a JOB_WORD that names a contract: what the command may do in that contract's folder of
     * the directory. A job writes to at most one folder. */
    JOB_READS = 32,    /* implied for "contract" if the job takes a stored list */
    JOB_ISSUES = 64,   /* also add to the archive */
    JOB_WRITES = 128,  /* also replace lists */
    JOB_GUARDED = 256, /* JOB_GUARD gets this input too */
    /* For a JOB_FLAG that is no part of the command: without it, JOB_STORED has no effect. */
    JOB_ENABLES_STORED = 512,
    /* For a JOB_PARTY: the command reads the issuer's stored list for her. Only for a command that
     * prints no more of the list than the caller's own documents contain. */
    JOB_RECIPIENT = 1024,
};

/* The registrar is not confined, so it opens no list. It starts only if this exits with 0. */
#define JOB_GUARD "directory check-listed --json"

enum { JOB_INPUTS_MAX = 24 };

struct job_input {
    const char *name; /* NULL: the row ends */
    enum job_kind kind;
    unsigned flags;
};

struct job {
    const char *name;
    enum job_callers callers;
    const char *words; /* the command; files that it writes below out/ are returned */
    struct job_input inputs[JOB_INPUTS_MAX + 1];
};

/* Returns NULL after the last job. */
const struct job *job_table_at(size_t index);

/* Returns NULL if there is no such job. */
const struct job *job_table_find(struct bytes name);

/* Invitations, and the jobs named directory-* except the check of an upload. */
bool job_needs_directory(const struct job *job);

/* The jobs that change people lists. */
bool job_needs_signature(const struct job *job);

bool job_uses_registrar(const struct job *job);

/* Its messages may then quote other people's cells. */
bool job_reads_issuers_list(const struct job *job);

/* This job runs while the gateway's node is down, and asks the gateways too. */
bool job_is_status(const struct job *job);

bool job_has_input(const struct job *job, const char *name);

bool job_takes(const struct job *job, enum job_kind kind);

#endif
