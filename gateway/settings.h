/* The gateway's configuration: a YAML file in the manner of the node's. A new key is a field here
 * and a row of KEYS in settings.c; the example, the manual page and the configuration reference
 * follow from that. */
#ifndef GATEWAY_SETTINGS_H
#define GATEWAY_SETTINGS_H

#include <stdio.h>

#include "base/arena.h"
#include "base/log.h"
#include "config/config_file.h"
#include "gateway/http/proxies.h"

enum { SETTINGS_LIST_MAX = CONFIG_LIST_MAX };

struct settings_token {
    const char *token_file, *certificate, *private_key;
};

struct settings_contracts {
    const char *names[SETTINGS_LIST_MAX];
    size_t count;
};

struct settings {
    struct arena arena; /* holds all texts */
    const char *path;
    const char *node_address, *institution, *node, *authority;
    const char *listen;
    const char *metrics;                   /* NULL: none */
    const char *certificate, *private_key; /* both NULL: plain */
    const char *origins[SETTINGS_LIST_MAX];
    size_t origin_count;
    struct proxies trusted_proxies;
    struct settings_token tokens[SETTINGS_LIST_MAX];
    size_t token_count;
    const char *token_dir;        /* NULL: none */
    const char *pages, *profile;  /* NULL: none */
    const char *desk, *registrar; /* likewise */
    const char *presentations;    /* likewise */
    const char *site_paths[SETTINGS_LIST_MAX];
    size_t site_path_count;
    const char *site_root; /* NULL: none */
    const char *managers[SETTINGS_LIST_MAX];
    size_t manager_count;
    struct settings_contracts invitations; /* "*", CONTRACT or CONTRACT=PREFIX */
    uint32_t invitations_per_day;
    const char *directory; /* NULL: none, as for the following */
    const char *mail_status;
    const char *institution_name, *institution_logo, *institution_color, *institution_address,
        *institution_phone;
    const char *institution_email, *institution_iban, *institution_privacy;
    const char *institution_accessibility;
    uint32_t person_calls_per_s, person_streams;
    uint32_t address_calls_per_s, address_streams, address_connections;
    uint32_t connections_max, streams_max;
    uint32_t security_log_per_s;
    bool require_passkey, job_failover;
    uint32_t sign_out_s;                                          /* 0: never */
    const char *public_party, *public_party_key, *credential_key; /* NULL: none */
    struct settings_contracts check_mandates, check_documents, ballots;
    uint32_t public_jobs_per_s;
    uint32_t request_s, stall_s;
    enum log_level log_level;
};

/* Fails with IO, or with INVALID and the file, line and remedy. Call settings_done also after a
 * failure. */
err gateway_settings_load(const char *path, struct settings *ret,
                          struct errtext *reterr) ERR_MUST_USE;

void settings_done(struct settings *s);

/* Whether the web UI shares its origin with those of other ledgers. */
bool settings_share_site(const struct settings *s);

/* Prints a configuration with all keys, their meaning and their defaults. */
void settings_print_example(FILE *to);

#endif
