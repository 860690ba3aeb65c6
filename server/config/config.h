/* The configuration of one node: a YAML file of flat keys.
 * config_keys.h lists them, and `concordatd --example-config` prints them with their meaning.
 * Relative paths are relative to the folder of the file. One that begins with
 * ${CREDENTIALS_DIRECTORY}/ is in the folder where systemd puts what LoadCredential= names. */
#ifndef SERVER_CONFIG_H
#define SERVER_CONFIG_H

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/log.h"

struct config {
    char *institution, *node;                  /* owned, as all texts here */
    char *data, *genesis, *genesis_signatures; /* absolute or relative to the process */
    char *listen_client, *listen_peer;         /* host:port */
    char *certificate, *private_key;
    char *head_key;  /* signs heads of the tree; never NULL */
    char *bootstrap; /* NULL: none */
    char *metrics;   /* host:port; NULL: none */
    char *backups;   /* directory of `concordat backup`; NULL: not known */
    char *peer_fallbacks;
    char *refuse_peers; /* NULL: none */
    uint32_t auto_refuse_s;
    char *service_parties; /* NULL: none */
    uint32_t person_quota_mib, security_log_per_s;
    uint32_t election_timeout_ms, heartbeat_ms;
    uint32_t workers;
    uint32_t clients_max;
    uint32_t disk_low_mib, disk_stop_mib;
    uint32_t scrub_period_s, scrub_rate_mib;
    uint32_t block_ahead_max_s;
    uint32_t session_s, looks_days, looks_mib, index_mib;
    uint32_t memory_mib; /* 0: as memory_limit.h finds it */
    uint64_t checkpoint_bytes, log_tail_bytes, log_segment_bytes, snapshot_rate;
    enum log_level log_level;
    char *file; /* it was read from; NULL: it was made otherwise */
};

/* Reads the file. On failure *ret is empty and reterr says FILE:LINE: what is wrong and which keys
 * there are. Errors: IO, INVALID (unknown, missing or repeated key, bad value), LIMIT. */
err config_load(const char *path, struct config *ret, struct errtext *reterr) ERR_MUST_USE;

/* A node that runs takes from the file, read again, what it can use at once; ret names the keys
 * that differ and wait for its next start, "" if there are none. What was there is in *fresh. */
void config_take(struct config *now, struct config *fresh, char *ret, size_t size);

/* The address of that node in peer_fallbacks, as a view; empty if it has none. */
struct bytes config_peer_fallback(const struct config *c, struct bytes node);

bool config_is_service_party(const struct config *c, struct bytes party);

/* Frees the texts; accepts an all-zero struct. */
void config_done(struct config *c);

/* Prints a file with all keys, what they mean and their defaults; those that may be left out are
 * comments. */
void config_print_example(FILE *to);

#endif
