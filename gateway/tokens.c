#include "gateway/tokens.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/mem.h"
#include "base/require.h"
#include "base/utf8.h"
#include "crypto/keyfile.h"
#include "gateway/http/limits.h"
#include "gateway/tls_files.h"

enum { TOKEN_BYTES_MIN = 32, TOKEN_BYTES_MAX = 1024 };

static const struct settings_token ANONYMOUS = {NULL, NULL, NULL};

/* Creates the upstream, or gives an existing one the current certificates. */
static err set_upstream(const struct tokens *t, const struct settings_token *files,
                        struct upstream **upstream, struct errtext *reterr)
{
    struct grpc_channel_options o = t->node;
    struct tls_options tls;
    TRY(node_trust_options(t->trust, &tls, reterr));
    TRY(tls_files_load(tls, files->certificate, files->private_key, &o.tls, reterr));
    if (*upstream != NULL) {
        upstream_set_tls(*upstream, o.tls);
    } else if (files == &ANONYMOUS) {
        *upstream = upstream_new(&o, "without a certificate", UPSTREAM_ANONYMOUS_CHANNELS_MAX);
    } else {
        *upstream = upstream_new(&o, files->certificate, UPSTREAM_CHANNELS_MAX);
    }
    tls_ctx_free(o.tls);
    return err_ok();
}

static void token_free(struct tokens *t, struct token *token)
{
    TAILQ_REMOVE(&t->list, token, link);
    upstream_free(token->upstream);
    for (size_t i = 0; i < sizeof token->paths / sizeof *token->paths; i++) {
        free(token->paths[i]);
    }
    free(token);
}

err tokens_open(struct tokens *t, const struct grpc_channel_options *node, struct node_trust *trust,
                struct errtext *reterr)
{
    *t = (struct tokens){.node = *node, .trust = trust};
    TAILQ_INIT(&t->list);
    return set_upstream(t, &ANONYMOUS, &t->anonymous, reterr);
}

void tokens_close(struct tokens *t)
{
    for (struct token *token = TAILQ_FIRST(&t->list), *next; token != NULL; token = next) {
        next = TAILQ_NEXT(token, link);
        token_free(t, token);
    }
    upstream_free(t->anonymous);
}

/* ---- loading ---- */

/* Strips the byte order mark and white space that an editor may add around the secret. */
static bool trim_secret(struct bytes file, struct bytes *ret)
{
    size_t from = file.size - utf8_without_mark(file).size;
    while (from < file.size && file.data[from] <= ' ') {
        from++;
    }
    while (file.size > from && file.data[file.size - 1] <= ' ') {
        file.size--;
    }
    for (size_t i = from; i < file.size; i++) {
        if (file.data[i] <= ' ' || file.data[i] > '~') {
            return false;
        }
    }
    if (file.size - from < TOKEN_BYTES_MIN) {
        return false;
    }
    *ret = bytes_of(file.data + from, file.size - from);
    return true;
}

static err hash_files(struct token *token, struct errtext *reterr)
{
    const char *path = token->files.token_file;
    struct bytes secret;
    struct buf file;
    buf_init(&file, TOKEN_BYTES_MAX);
    err e = keyfile_read_secret(path, &file, reterr);
    if (!failed(e) && trim_secret(buf_bytes(&file), &secret)) {
        sha256(secret.data, secret.size, token->hash);
    } else if (!failed(e)) {
        e = err_fail(reterr, ERR_INVALID,
                     "%s: a token is one word of 32 or more ASCII characters; make one with "
                     "`openssl rand -hex 32`",
                     path);
    }
    keyfile_wipe(&file);
    TRY(e);
    buf_init(&file, KEYFILE_BYTES_MAX);
    e = keyfile_read_public(token->files.certificate, &file, reterr);
    sha256(file.data, file.size, token->certificate_hash);
    buf_done(&file);
    return e;
}

static struct token *find_hash(const struct tokens *t, const uint8_t hash[SHA256_SIZE])
{
    struct token *token = TAILQ_FIRST(&t->list);
    while (token != NULL && (token->withdrawn || memcmp(token->hash, hash, SHA256_SIZE) != 0)) {
        token = TAILQ_NEXT(token, link);
    }
    return token;
}

static bool is_unchanged(const struct token *old, const struct token *new)
{
    return memcmp(old->hash, new->hash, SHA256_SIZE) == 0 &&
           memcmp(old->certificate_hash, new->certificate_hash, SHA256_SIZE) == 0 &&
           strcmp(old->files.certificate, new->files.certificate) == 0 &&
           strcmp(old->files.private_key, new->files.private_key) == 0;
}

static err load_one(struct tokens *t, const struct settings_token *files, struct errtext *reterr)
{
    struct token new = {.files = *files};
    if (t->count == TOKENS_MAX) {
        return err_fail(reterr, ERR_LIMIT, "%s: a gateway has at most %d tokens; run a second one",
                        files->token_file, TOKENS_MAX);
    }
    TRY(hash_files(&new, reterr));
    struct token *token = find_hash(t, new.hash);
    if (token != NULL) {
        return err_fail(reterr, ERR_INVALID, "%s: the same token as in %s; each needs its own",
                        files->token_file, token->files.token_file);
    }
    token = TAILQ_FIRST(&t->list);
    while (token != NULL && !is_unchanged(token, &new)) {
        token = TAILQ_NEXT(token, link);
    }
    if (token == NULL) {
        new.files.token_file = new.paths[0] = mem_text(files->token_file);
        new.files.certificate = new.paths[1] = mem_text(files->certificate);
        new.files.private_key = new.paths[2] = mem_text(files->private_key);
        token = mem_copy(&new, sizeof new);
        TAILQ_INSERT_TAIL(&t->list, token, link);
    }
    token->withdrawn = false;
    t->count++;
    return err_ok();
}

/* Loads a token from the settings, and checks its TLS key at once. Creating a TLS context takes
 * milliseconds, so the keys in token_dir, which may be many, are checked only on first use. */
static err check_and_load(struct tokens *t, const struct settings_token *files,
                          struct errtext *reterr)
{
    struct upstream *trial = NULL;
    TRY(set_upstream(t, files, &trial, reterr));
    upstream_free(trial);
    return load_one(t, files, reterr);
}

static void load_subdirectory(struct tokens *t, const char *dir, const char *name)
{
    static const char *const FILES[] = {"", "token", "client.crt", "client.key"};
    char paths[4][PATH_MAX];
    struct errtext why;
    struct stat facts;
    for (size_t i = 0; i < sizeof FILES / sizeof *FILES; i++) {
        snprintf(paths[i], sizeof *paths, "%.3800s/%.255s/%.16s", dir, name, FILES[i]);
    }
    if (name[0] != '.' && stat(paths[0], &facts) == 0 && /* the slash demands a directory */
        failed(load_one(t, &(struct settings_token){paths[1], paths[2], paths[3]}, &why))) {
        log_warn("a token is disabled: %s", why.text);
    }
}

static err load_directory(struct tokens *t, const char *dir, struct errtext *reterr)
{
    struct dirent **entries = NULL;
    const int count = scandir(dir, &entries, NULL, alphasort);
    if (count < 0) {
        return err_fail(reterr, ERR_IO, "token_dir: %s: %s", dir, strerror(errno));
    }
    for (int i = 0; i < count; i++) {
        load_subdirectory(t, dir, entries[i]->d_name);
        free(entries[i]);
    }
    free((void *)entries);
    return err_ok();
}

err tokens_load(struct tokens *t, const struct settings *s, struct errtext *reterr)
{
    err e = err_ok();
    t->count = 0;
    for (struct token *old = TAILQ_FIRST(&t->list); old != NULL; old = TAILQ_NEXT(old, link)) {
        old->withdrawn = true;
    }
    for (size_t i = 0; i < s->token_count; i++) {
        const err one = check_and_load(t, &s->tokens[i], reterr);
        e = failed(one) ? one : e;
    }
    TRY(s->token_dir != NULL ? load_directory(t, s->token_dir, reterr) : err_ok());
    return e;
}

/* ---- use ---- */

struct token *tokens_lookup(const struct tokens *t, struct bytes secret)
{
    uint8_t hash[SHA256_SIZE];
    sha256(secret.data, secret.size, hash);
    return find_hash(t, hash);
}

bool tokens_hold(struct tokens *t, struct token *token)
{
    struct errtext why;
    if (token->upstream == NULL && failed(set_upstream(t, &token->files, &token->upstream, &why))) {
        log_warn("a token cannot be used: %s", why.text);
        return false;
    }
    token->calls++;
    return true;
}

void tokens_release(const struct tokens *t, struct token *token)
{
    require(token->calls > 0);
    token->calls--;
    token->used_ns = loop_now_ns(t->node.loop);
}

/* A lost connection may mean that a CA was rotated or a certificate renewed. */
static void refresh(const struct tokens *t, const struct settings_token *files,
                    struct upstream *upstream, bool new_cas)
{
    struct errtext why;
    if (upstream != NULL && (upstream_take_loss(upstream) || new_cas) &&
        failed(set_upstream(t, files, &upstream, &why))) {
        log_warn("keeping the previous certificates for the node: %s", why.text);
    }
}

void tokens_poll(struct tokens *t)
{
    const bool new_cas = node_trust_take_change(t->trust);
    struct token *first = TAILQ_FIRST(&t->list);
    /* The tokens take turns, since some may still have a certificate from a revoked CA. */
    if (first != NULL && node_trust_learn(t->trust, &first->files)) {
        TAILQ_REMOVE(&t->list, first, link);
        TAILQ_INSERT_TAIL(&t->list, first, link);
    }
    refresh(t, &ANONYMOUS, t->anonymous, new_cas);
    for (struct token *token = TAILQ_FIRST(&t->list), *next; token != NULL; token = next) {
        next = TAILQ_NEXT(token, link);
        if (token->calls > 0 || loop_now_ns(t->node.loop) - token->used_ns < UPSTREAM_IDLE_NS) {
            refresh(t, &token->files, token->upstream, new_cas);
        } else if (token->withdrawn) {
            token_free(t, token);
        } else {
            upstream_free(token->upstream);
            token->upstream = NULL;
        }
    }
}
