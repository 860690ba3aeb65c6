/* A trustee decrypts only the tally that she has computed from checked ballots, and only one: the
 * difference between two tallies would reveal votes. */
#include <errno.h>
#include <unistd.h>

#include "apps/ballot/election/archive.h"
#include "apps/ballot/election/ceremony.h"
#include "apps/ballot/election/roles.h"
#include "crypto/keyfile.h"

#define TOOL_ARCHIVE "election.bel"

struct counting {
    struct tool *t;
    struct election *e;
    struct bel_setup setup;
    struct bulletin_shares shares;
    const struct bulletin_share *own;
};

/* The tool needs no ballots to decrypt, which saves most of its time and memory. */
static err open_for_tool(struct counting *c, struct bel *ret)
{
    const char *path = tool_path(c->t, TOOL_ARCHIVE);
    bulletin_begin(c->e, fopen(path, "we"), ret);
    if (ret->out == NULL) {
        return err_fail(c->e->why, ERR_IO, "cannot create %s: %s", path, strerror(errno));
    }
    (void)bel_setup(ret, c->setup);
    return err_ok();
}

/* The contract allows one decryption too, but a ledger restored from a backup forgets it. */
static err pin_tally(struct counting *c, const char *tally)
{
    struct election *e = c->e;
    const char *path = arena_printf(&e->arena, "%s.tally", c->t->key_path);
    const struct bel_hash hash = bel_hash_of(bytes_text(tally));
    struct buf pinned;
    if (access(path, F_OK) != 0) {
        return keyfile_write_secret(path, bytes_text(hash.hex), e->why);
    }
    buf_init_in(&pinned, &e->arena, ELECTION_TEXT_MAX);
    TRY(keyfile_read_public(path, &pinned, e->why));
    return bytes_equal(buf_bytes(&pinned), bytes_text(hash.hex))
               ? err_ok()
               : err_fail(e->why, ERR_CONFLICT,
                          "%s shows that this key has decrypted another tally; a second one would "
                          "reveal votes",
                          path);
}

static err post_share(struct counting *c, const struct board_count *count)
{
    struct election *e = c->e;
    struct tool *t = c->t;
    struct bel archive;
    TRY(ceremony_combine(t));
    TRY(open_for_tool(c, &archive));
    bel_tally(&archive, count->tally, count->counted);
    TRY(bulletin_close(e, archive.out, t->folder));
    TRY(tool_run(t,
                 arena_printf(&e->arena,
                              "election decrypt-threshold --key key --decryption-key %s "
                              "--trustee-id %d",
                              tool_own_file(t, "dkey"), (int)t->seat),
                 NULL));
    json_t *share = json_pack("{sI ss ss%}", "counted", (json_int_t)count->counted, "tally",
                              count->tally, "decryption", t->output, strcspn(t->output, "\n"));
    return tool_post(t, POSTED_SHARE, election_dump(e, election_own(e, share)));
}

static err decrypt(struct counting *c)
{
    struct election *e = c->e;
    struct board_count count = {.tally = ""};
    struct bel unwritten;
    const int64_t minimum = row_integer(e->row, "min_turnout");
    TRY(tool_load_secret(c->t));
    bulletin_begin(e, NULL, &unwritten);
    TRY(board_check(e, c->setup.credentials, &unwritten, &count));
    bulletin_print_discarded(count.discarded);
    if (count.counted < minimum) {
        return err_fail(
            e->why, ERR_DENIED,
            "%s is not decrypted: the turnout is %lld, below the minimum of %lld; annul it", e->id,
            (long long)count.counted, (long long)minimum);
    }
    TRY(pin_tally(c, count.tally));
    json_t *numbers = election_own(e, json_array());
    for (size_t i = 0; i < json_array_size(count.discarded); i++) {
        json_array_append(numbers, json_object_get(json_array_get(count.discarded, i), "no"));
    }
    TRY(election_submit_list(e, "discard", "numbers", numbers));
    return post_share(c, &count);
}

static bool is_majority_for_own_tally(const struct counting *c, unsigned chosen)
{
    for (size_t i = 0; i < c->shares.count; i++) {
        const struct bulletin_share *share = &c->shares.list[i];
        if ((chosen >> i & 1) != 0 &&
            (share->counted != c->own->counted || strcmp(share->tally, c->own->tally) != 0)) {
            return false;
        }
    }
    return (size_t)__builtin_popcount(chosen) == election_majority(c->e);
}

/* DENIED: a partial decryption is invalid. */
static err combine(struct counting *c, unsigned chosen, json_t **ret_votes)
{
    struct bel archive;
    TRY(open_for_tool(c, &archive));
    bulletin_put_shares(&c->shares, chosen, &archive);
    TRY(bulletin_close(c->e, archive.out, c->t->folder));
    TRY(tool_run(c->t, "election compute-result", NULL));
    const json_t *result = election_own(c->e, json_loads(c->t->output, 0, NULL));
    *ret_votes = json_array_get(json_object_get(result, "result"), 0);
    return err_ok();
}

static err report(struct counting *c, unsigned chosen, json_t *votes)
{
    struct election *e = c->e;
    struct board_cursor at = board_start(e);
    struct bel archive;
    json_t *discarded = NULL;
    TRY(board_discarded(e, c->t->seat, &discarded));
    bulletin_begin(e, NULL, &archive);
    (void)bel_setup(&archive, c->setup);
    TRY(board_copy(e, discarded, 0, &at, &archive));
    bulletin_put_shares(&c->shares, chosen, &archive);
    bulletin_put_result(e, votes, &archive);
    return election_submit(e, "report",
                           json_pack("{sO sI si ss}", "votes", votes, "counted",
                                     (json_int_t)c->own->counted, "shares", (int)chosen, "archive",
                                     bel_digest(&archive).hex));
}

/* Takes the valid majority with the lowest bits. Later arrivals cannot change that choice, so all
 * trustees get the same archive. */
static err report_if_possible(struct counting *c)
{
    struct election *e = c->e;
    TRY(bulletin_shares(e, &c->shares));
    for (size_t i = 0; i < c->shares.count; i++) {
        if (c->shares.list[i].seat == c->t->seat) {
            c->own = &c->shares.list[i];
        }
    }
    if (c->own == NULL || c->shares.count < election_majority(e)) {
        return err_ok();
    }
    for (unsigned chosen = 1; chosen < 1U << c->shares.count; chosen++) {
        json_t *votes = NULL;
        if (!is_majority_for_own_tally(c, chosen)) {
            continue;
        }
        const err result = combine(c, chosen, &votes);
        if (!err_is(result, ERR_DENIED)) {
            return failed(result) ? result : report(c, chosen, votes);
        }
        report_warning("%s", e->why->text);
    }
    return err_fail(e->why, ERR_DENIED,
                    "your partial decryption is recorded, but another is invalid or for a "
                    "different tally; repeat the command after a further trustee has counted");
}

static err count_ballots(struct tool *t)
{
    struct election *e = t->e;
    struct counting c = {.t = t, .e = e};
    if (election_is(e, "counted") || election_is(e, "certified")) {
        return err_ok();
    }
    if (!election_is(e, "closed")) {
        return err_fail(e->why, ERR_DENIED,
                        "only a closed election is decrypted; the phase of %s is '%s'", e->id,
                        election_phase(e, e->row));
    }
    TRY(bulletin_setup(e, &c.setup));
    if (row_integer(tool_trustee(t), "step") < POSTED_SHARE) {
        TRY(decrypt(&c));
    }
    return report_if_possible(&c);
}

err trustee_count(struct election *e)
{
    return tool_session(e, count_ballots);
}
