#include "cli/common/proofs.h"
#include "proto/chunks.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static err io(const char *path, struct errtext *reterr)
{
    return err_fail(reterr, ERR_IO, "%s: %s", path, strerror(errno));
}

err proofs_write(const char *path, struct bytes content, struct errtext *reterr)
{
    char beside[4096];
    FILE *f = stdout;
    if (path != NULL) {
        int n = snprintf(beside, sizeof beside, "%s.part", path);
        if (n < 0 || (size_t)n >= sizeof beside) {
            return err_fail(reterr, ERR_LIMIT, "the name of the file is too long");
        }
        f = fopen(beside, "wb");
        if (f == NULL) {
            return io(beside, reterr);
        }
    }
    bool good = fwrite(content.data, 1, content.size, f) == content.size && fflush(f) == 0;
    if (path == NULL) {
        return good ? err_ok() : io("standard output", reterr);
    }
    good = fsync(fileno(f)) == 0 && good;
    good = fclose(f) == 0 && good;
    if (!good || rename(beside, path) != 0) {
        err e = io(path, reterr);
        (void)unlink(beside);
        return e;
    }
    return err_ok();
}

err proofs_remove_stale(const char *path, struct errtext *reterr)
{
    struct stat file;
    if (path == NULL || stat(path, &file) != 0 || !S_ISREG(file.st_mode)) {
        return err_ok();
    }
    if (unlink(path) != 0) {
        return err_fail(reterr, ERR_IO, "%s is left from an earlier run, and cannot be removed: %s",
                        path, strerror(errno));
    }
    return err_ok();
}

/* One page after the other, into the text. */
static err gather(struct session *s, struct prove_statement_request *q, struct buf *text,
                  uint32_t *ret_marks)
{
    uint64_t size = 0;
    for (bool more = true; more;) {
        struct bytes answer;
        struct prove_statement_reply *r = NULL;
        q->page_token = buf_bytes(&s->token);
        prove_statement_request_encode(q, &s->request);
        TRY(session_ask(s, METHOD_PROVE_STATEMENT, &answer));
        TRY(prove_statement_reply_decode(answer, &s->arena, &r, &s->why));
        if (text->size > 0 && r->size != size) {
            return err_fail(&s->why, ERR_CONFLICT,
                            "the pages are of two checkpoints: run the command again");
        }
        size = r->size;
        buf_put_bytes(text, r->text);
        *ret_marks = r->marks;
        more = session_next_page(s, r->next_page_token);
    }
    return text->overflow ? err_fail(&s->why, ERR_LIMIT,
                                     "the statement has over %d bytes: ask for a part of it",
                                     STATEMENT_BYTES_MAX)
                          : err_ok();
}

err proofs_statement(struct session *s, const struct prove_statement_request *q, const char *path,
                     uint32_t *ret_marks)
{
    struct prove_statement_request page = *q;
    struct buf text;
    buf_init(&text, STATEMENT_BYTES_MAX);
    err e = gather(s, &page, &text, ret_marks);
    if (!failed(e)) {
        e = proofs_write(path, buf_bytes(&text), &s->why);
    }
    buf_done(&text);
    return e;
}

/* Takes one record off the stream. */
struct content {
    struct session *s;
    struct record_content *found;
    uint64_t position;
    struct chunks chunks;
    bool done, taken;
    err e;
};

static void on_record(void *ctx, struct bytes message)
{
    struct content *c = ctx;
    struct watch_reply *r = NULL;
    if (failed(c->e) || c->taken) {
        return;
    }
    c->e = chunks_watch_decode(&c->chunks, message, &c->s->arena, &r, &c->s->why);
    if (!failed(c->e) && r->entry_count > 0 && r->entries[0].position == c->position) {
        const struct watch_entry *w = &r->entries[0];
        *c->found = (struct record_content){arena_copy(&c->s->arena, w->outcome),
                                            arena_copy(&c->s->arena, w->effects), w->filtered};
        c->taken = true;
    }
}

static void on_watch_done(void *ctx, const struct client_result *r)
{
    struct content *c = ctx;
    c->done = true;
    if (r->end != CLIENT_ANSWERED && !failed(c->e) && !c->taken) {
        c->e = err_fail(&c->s->why, r->end == CLIENT_REFUSED ? ERR_DENIED : ERR_TIMEOUT,
                        "%s: %.300s", r->node, r->text);
    }
}

/* The record's outcome and effects: the stream is left after the first record. */
static err get_content(struct content *c)
{
    struct session *s = c->s;
    struct watch_request q = {.from_position = c->position, .until_now = true, .chunks = true};
    buf_clear(&s->request);
    watch_request_encode(&q, &s->request);
    struct client_call call = {.path = METHOD_WATCH,
                               .message = buf_bytes(&s->request),
                               .on_message = on_record,
                               .on_done = on_watch_done,
                               .ctx = c};
    chunks_init(&c->chunks);
    /* A stream is not retried by the client: the node may be down, or not the officer's own. */
    for (size_t i = 0; i == 0 || (i <= s->profile.node_count && err_is(c->e, ERR_TIMEOUT)); i++) {
        c->done = false;
        c->e = err_ok();
        client_start(s->client, &call);
        while (!c->done && !c->taken && !failed(c->e)) {
            client_turn(s->client, NS_PER_S);
        }
    }
    chunks_done(&c->chunks);
    TRY(c->e);
    return c->taken ? err_ok()
                    : err_fail(&s->why, ERR_NOT_FOUND, "the node does not show record %llu",
                               (unsigned long long)c->position);
}

err proofs_content(struct session *s, uint64_t position, struct record_content *ret)
{
    return get_content(&(struct content){.s = s, .found = ret, .position = position});
}
