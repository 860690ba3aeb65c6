/* Runs the programs that the doctor needs: the services' own checks, and curl. */
#ifndef CLI_DOCTOR_TOOL_H
#define CLI_DOCTOR_TOOL_H

#include "cli/doctor/doctor.h"

struct tool_result {
    int exit;           /* -1: it did not run, or was killed */
    const char *output; /* in the doctor's arena, like `error` */
    const char *error;  /* the last line of standard error */
};

/* The program is looked up in PATH. Its standard input is so many zero bytes. */
struct tool_result doctor_run(struct doctor *d, const char *const argv[], size_t input_bytes);

/* Root runs it as the owner of a service's data, who must be able to read the service's keys. */
struct tool_result doctor_run_as_service(struct doctor *d, const char *data,
                                         const char *const argv[]);

struct http_result {
    int status; /* 0: no response; -1: curl is not installed */
    const char *body;
    const char *error;
};

struct http_probe {
    const char *url;
    bool is_local;     /* an address of this machine: no proxy, and any certificate */
    size_t post_bytes; /* 0: GET */
};

struct http_result doctor_fetch(struct doctor *d, struct http_probe probe);

/* The URL of a path at the address on which a service listens. */
const char *doctor_local_url(struct doctor *d, const char *listen, bool tls, const char *path);

/* Fetches the metrics of a service. ledger_id: a node's, in hex; NULL for any other service. */
void doctor_check_metrics(struct doctor *d, const char *part, const char *listen,
                          const char *ledger_id);

#endif
