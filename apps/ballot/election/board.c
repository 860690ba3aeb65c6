#include "apps/ballot/election/board.h"

#include "apps/ballot/format/tally.h"
#include "crypto/random.h"
#include "input/json_access.h"
#include "proto/chunks.h"

enum { NUMBER_TEXT_SIZE = 24 };

struct stream {
    struct election *e;
    struct board_cursor *at;
    struct bel *out;
    uint64_t size_max;
    /* Whether the ballot in `text` belongs in the archive. */
    bool (*keeps)(struct stream *s, const json_t *args);
    const json_t *discarded;
    struct checker *checker;
    struct buf text;
    struct chunks chunks;
    bool done;
    err result;
};

struct checker {
    struct ballot_rules rules;
    struct ballot ballot;
    struct map roll, trackers;
    struct ballot_tally tally;
    json_t *discarded;
};

struct board_cursor board_start(const struct election *e)
{
    return (struct board_cursor){.position = (uint64_t)row_integer(e->row, "start")};
}

static bool has_all(const struct stream *s)
{
    return s->at->ballots >= row_integer(s->e->row, "ballots");
}

static bool has_enough(const struct stream *s)
{
    return has_all(s) || (s->size_max > 0 && s->out->size >= s->size_max);
}

static void take_entry(struct stream *s, const struct watch_entry *entry)
{
    json_auto_t *args = json_loadb((const char *)entry->args.data, entry->args.size, 0, NULL);
    const json_t *parts = json_object_get(args, "parts");
    s->at->position = entry->position + 1;
    if (parts != NULL && strcmp(row_string(args, "id"), s->e->id) == 0) {
        s->at->ballots++;
        buf_clear(&s->text);
        for (size_t i = 0; i < json_array_size(parts); i++) {
            election_join(json_array_get(parts, i), &s->text);
        }
        if (s->keeps(s, args)) {
            bel_ballot(s->out, buf_bytes(&s->text));
        }
    }
}

static void on_message(void *ctx, struct bytes message)
{
    struct stream *s = ctx;
    struct arena *arena = &s->e->s->arena;
    struct watch_reply *reply = NULL;
    if (failed(s->result)) {
        return;
    }
    arena_reset(arena);
    s->result = chunks_watch_decode(&s->chunks, message, arena, &reply, s->e->why);
    for (size_t i = 0; !failed(s->result) && i < reply->entry_count && !has_enough(s); i++) {
        take_entry(s, &reply->entries[i]);
    }
}

static void on_done(void *ctx, const struct client_result *r)
{
    struct stream *s = ctx;
    s->done = true;
    if (r->end != CLIENT_ANSWERED && !failed(s->result)) {
        s->result = err_fail(s->e->why, r->end == CLIENT_REFUSED ? ERR_DENIED : ERR_TIMEOUT,
                             "%s: %.300s", r->node, r->text);
    }
}

static void watch_once(struct stream *s)
{
    struct session *session = s->e->s;
    const struct bytes action = bytes_text("cast");
    const enum end accepted = END_ACCEPTED;
    const struct watch_request q = {.from_position = s->at->position,
                                    .contract = bytes_text(s->e->contract),
                                    .until_now = true,
                                    .actions = &action,
                                    .action_count = 1,
                                    .ends = &accepted,
                                    .end_count = 1,
                                    .chunks = true,
                                    .requests = true};
    watch_request_encode(&q, &session->request);
    s->done = false;
    s->result = err_ok();
    chunks_init(&s->chunks);
    client_start(session->client, &(struct client_call){METHOD_WATCH, buf_bytes(&session->request),
                                                        on_message, on_done, s});
    while (!s->done && !failed(s->result) && !(s->size_max > 0 && has_enough(s))) {
        client_turn(session->client, NS_PER_S);
    }
    if (!s->done) { /* The open stream refers to `s`. */
        client_free(session->client);
        session->client = NULL;
    }
    chunks_done(&s->chunks);
    buf_clear(&session->request);
}

/* A long check can outlast a session or a connection, so it resumes while it makes progress. */
static err stream_run(struct stream *s)
{
    buf_init(&s->text, ELECTION_TEXT_MAX);
    for (bool again = !has_enough(s); again;) {
        const uint64_t before = s->at->position;
        watch_once(s);
        again = s->done && failed(s->result) && s->at->position > before;
    }
    buf_done(&s->text);
    TRY(s->result);
    return has_enough(s) ? err_ok()
                         : err_fail(s->e->why, ERR_DENIED,
                                    "%s has %lld ballots, but the node sent %lld; the others are "
                                    "erased, or hidden by the read policy",
                                    s->e->id, (long long)row_integer(s->e->row, "ballots"),
                                    (long long)s->at->ballots);
}

/* ---- with checks ---- */

static err check(struct checker *c, struct bytes text, const json_t *claims, struct errtext *reterr)
{
    const struct bel_hash tracker = bel_hash_of(text);
    TRY(ballot_parse(&c->rules, text, &c->ballot, reterr));
    if (strcmp(tracker.hex, row_string(claims, "tracker")) != 0 ||
        !bytes_equal(c->ballot.credential, bytes_text(row_string(claims, "credential")))) {
        return err_fail(reterr, ERR_INVALID, "the box stated a false tracker or credential");
    }
    if (map_get(&c->roll, c->ballot.credential) == NULL) {
        return err_fail(reterr, ERR_INVALID, "the credential is not on the roll");
    }
    if (map_get(&c->trackers, bytes_text(tracker.hex)) != NULL) {
        return err_fail(reterr, ERR_INVALID, "a copy of an earlier ballot");
    }
    TRY(ballot_verify(&c->rules, &c->ballot, reterr));
    (void)map_put(&c->trackers, bytes_text(tracker.hex), c);
    ballot_tally_add(&c->tally, &c->ballot);
    return err_ok();
}

static bool is_valid(struct stream *s, const json_t *args)
{
    struct errtext why;
    if (!failed(check(s->checker, buf_bytes(&s->text), args, &why))) {
        return true;
    }
    json_array_append_new(s->checker->discarded,
                          json_pack("{sI ss ss}", "no", (json_int_t)s->at->ballots, "box",
                                    row_string(args, "box"), "reason", why.text));
    return false;
}

err board_check(struct election *e, const char *roll, struct bel *out, struct board_count *ret)
{
    struct checker *c = arena_new(&e->arena, 1, sizeof *c);
    struct board_cursor at = board_start(e);
    struct buf tally;
    TRY(election_rules(e, &c->rules));
    c->discarded = election_own(e, json_array());
    map_init(&c->roll, random_u64(), random_u64());
    map_init(&c->trackers, random_u64(), random_u64());
    ballot_tally_init(&c->tally, c->rules.options);
    json_auto_t *credentials = json_loads(roll, 0, NULL);
    for (size_t i = 0; i < json_array_size(credentials); i++) {
        (void)map_put(&c->roll, session_text(json_string_value(json_array_get(credentials, i))), c);
    }
    const err result = stream_run(
        &(struct stream){.e = e, .at = &at, .out = out, .keeps = is_valid, .checker = c});
    buf_init_in(&tally, &e->arena, ELECTION_TEXT_MAX);
    ballot_tally_print(&c->tally, &tally);
    *ret = (struct board_count){arena_text(&e->arena, buf_bytes(&tally)),
                                (int64_t)c->tally.last.count, c->discarded};
    ballot_tally_done(&c->tally);
    map_done(&c->trackers);
    map_done(&c->roll);
    return result;
}

/* ---- without ---- */

err board_discarded(struct election *e, int64_t seat, json_t **ret)
{
    json_t *rows = NULL;
    size_t equal = 0;
    int64_t previous = 0;
    TRY(election_rows(e, "discarded", NULL, &rows));
    *ret = election_own(e, json_object());
    JSON_EACH (row, rows) {
        const int64_t no = row_integer(row, "no");
        equal = no == previous ? equal + 1 : 1;
        previous = no;
        if (seat == 0 ? equal == election_majority(e) : row_integer(row, "seat") == seat) {
            json_object_set_new(*ret, arena_printf(&e->arena, "%lld", (long long)no), json_true());
        }
    }
    return err_ok();
}

static bool is_kept(struct stream *s, const json_t *args)
{
    char no[NUMBER_TEXT_SIZE];
    snprintf(no, sizeof no, "%lld", (long long)s->at->ballots);
    return !row_flag(s->discarded, no);
}

err board_copy(struct election *e, const json_t *discarded, uint64_t size_max,
               struct board_cursor *at, struct bel *out)
{
    return stream_run(&(struct stream){.e = e,
                                       .at = at,
                                       .out = out,
                                       .size_max = size_max,
                                       .keeps = is_kept,
                                       .discarded = discarded});
}
