/* A trustee at work: belenios-tool 3 as a separate process in a temporary directory, and her key
 * file. The tool is $BELENIOS_TOOL, or is found in $PATH. */
#ifndef APPS_BALLOT_ELECTION_TOOL_H
#define APPS_BALLOT_ELECTION_TOOL_H

#include "apps/ballot/election/election.h"
#include "storage/tempdir.h"

struct tool {
    struct election *e;
    const char *version;  /* "3.0" */
    const char *key_path; /* --secret */
    int64_t seat;
    json_t *secret;     /* uuid, seat, name, certificate, key */
    const char *output; /* of the last run, without the final newline */
    char folder[SCRATCH_PATH_SIZE];
};

/* Loads the election, checks the trustee and the tool's version, calls `work` and cleans up. */
err tool_session(struct election *e, err (*work)(struct tool *t)) ERR_MUST_USE;

/* Runs the tool with arguments that are separated by spaces. `input` names a file, or is NULL.
 * Fails with DENIED if it exited with an error. */
err tool_run(struct tool *t, const char *arguments, const char *input) ERR_MUST_USE;

/* Files in the temporary directory. Writing adds a final newline, and reading removes it. */
const char *tool_path(struct tool *t, const char *name);
err tool_write(struct tool *t, const char *name, const char *text) ERR_MUST_USE;
err tool_read(struct tool *t, const char *name, const char **ret) ERR_MUST_USE;

/* Reads the key file, and gives the tool the file `key`. */
err tool_load_secret(struct tool *t) ERR_MUST_USE;

/* The name under which the tool writes this trustee's file with that suffix. */
const char *tool_own_file(struct tool *t, const char *suffix);

/* The trustee's row. */
const json_t *tool_trustee(const struct tool *t);

/* Posts the trustee's next message and reloads the election. */
err tool_post(struct tool *t, enum trustee_step step, const char *text) ERR_MUST_USE;

#endif
