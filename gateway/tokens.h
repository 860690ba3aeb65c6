/* Bearer tokens: each maps to a client certificate, with connections to the node while it is in
 * use. They come from `tokens` and `token_dir` in the configuration. Loop thread only. */
#ifndef GATEWAY_TOKENS_H
#define GATEWAY_TOKENS_H

#include <sys/queue.h>

#include "crypto/sha256.h"
#include "gateway/node_trust.h"
#include "gateway/upstream.h"

enum { TOKENS_MAX = 4096 };

struct token {
    TAILQ_ENTRY(token) link;
    struct settings_token files; /* views of `paths` */
    char *paths[3];
    uint8_t hash[SHA256_SIZE], certificate_hash[SHA256_SIZE];
    struct upstream *upstream; /* NULL while unused */
    size_t calls;              /* that hold it */
    uint64_t used_ns;
    bool withdrawn; /* or replaced; it is freed after its last call */
};

struct tokens {
    struct grpc_channel_options node; /* without `tls` */
    struct node_trust *trust;
    struct upstream *anonymous; /* for callers without a token */
    TAILQ_HEAD(, token) list;
    size_t count; /* not withdrawn */
};

/* Starts without tokens. Fails with IO or INVALID if the CA file is unusable. Call tokens_close
 * also after a failure. */
err tokens_open(struct tokens *t, const struct grpc_channel_options *node, struct node_trust *trust,
                struct errtext *reterr) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void tokens_close(struct tokens *t);

/* Replaces the set; unchanged tokens keep their connections. An unusable token is left out and
 * never delays the withdrawal of another. That is an error for one under `tokens`, and a warning
 * in the log for one in `token_dir`. */
err tokens_load(struct tokens *t, const struct settings *s, struct errtext *reterr) ERR_MUST_USE;

/* Returns NULL if the token is unknown or withdrawn. */
struct token *tokens_lookup(const struct tokens *t, struct bytes secret);

/* Holds the token for one call, and sets token->upstream. Returns false if its files have become
 * unusable. */
bool tokens_hold(struct tokens *t, struct token *token);
void tokens_release(const struct tokens *t, struct token *token);

/* Once a second: closes what is unused, and rereads certificates after a lost connection. */
void tokens_poll(struct tokens *t);

#endif
