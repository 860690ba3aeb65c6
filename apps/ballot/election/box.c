/* A ballot box makes the contract's checks first, so that a refusal leaves no record. */
#include <errno.h>

#include "apps/ballot/election/roles.h"
#include "apps/ballot/format/bel.h"
#include "cli/common/show.h"

enum { BALLOTS_PER_BOX_MAX = 5 }; /* of one credential, as in the contract */

struct casting {
    struct election *e;
    const char *box, *credential;
    struct bytes text;
    struct bel_hash tracker;
    json_t *answer;
};

static err refuse(const struct casting *c, const char *reason, const char *message)
{
    json_object_update_new(c->answer, json_pack("{ss ss}", "refused", reason, "message", message));
    return (err){ERR_CANCELLED};
}

static err check_admission(const struct casting *c)
{
    struct election *e = c->e;
    json_t *rows = NULL;
    TRY(election_rows(e, "roll", json_pack("[s]", c->credential), &rows));
    if (json_array_size(rows) == 0) {
        return refuse(c, "roll", "the credential is not on the roll");
    }
    const bool voted = row_flag(json_array_get(rows, 0), "voted");
    json_array_clear(rows);
    if (voted) {
        TRY(election_rows(e, "ballot", json_pack("[ss]", c->credential, c->box), &rows));
    }
    for (size_t i = 0; i < json_array_size(rows); i++) {
        if (strcmp(row_string(json_array_get(rows, i), "tracker"), c->tracker.hex) == 0) {
            return err_ok(); /* a retry gets its first answer, also after the close */
        }
    }
    if (!election_is(e, "open")) {
        return refuse(c, "closed", "voting is not open");
    }
    return json_array_size(rows) < BALLOTS_PER_BOX_MAX
               ? err_ok()
               : refuse(c, "limit", "this box already has five ballots for this credential");
}

static err check(struct casting *c)
{
    struct ballot_rules rules;
    struct ballot ballot;
    struct errtext why;
    if (failed(election_rules(c->e, &rules))) {
        return refuse(c, "closed", "voting is not open");
    }
    if (failed(ballot_parse(&rules, c->text, &ballot, &why))) {
        return refuse(c, "invalid", why.text);
    }
    c->credential = arena_text(&c->e->arena, ballot.credential);
    TRY(check_admission(c));
    return failed(ballot_verify(&rules, &ballot, &why)) ? refuse(c, "invalid", why.text) : err_ok();
}

err box_sign_in(struct election *e)
{
    json_t *rows = NULL;
    TRY(election_sign_in(e, NULL));
    TRY(election_load_row(e));
    const char *party = e->signers.list[0].party;
    TRY(election_rows(e, "ballot_box", json_pack("[s]", party), &rows));
    return json_array_size(rows) == 1
               ? err_ok()
               : err_fail(e->why, ERR_DENIED, "%s is not a ballot box of %s", party, e->id);
}

err box_cast(struct election *e, struct bytes text, bool receipt, json_t *answer)
{
    struct casting c = {e, e->signers.list[0].party, "", text, bel_hash_of(text), answer};
    const char *proof = NULL;
    uint8_t hash[SHA256_SIZE];
    char tracker[BALLOT_HASH_TEXT_SIZE];
    const err checked = check(&c);
    if (failed(checked)) {
        return json_object_get(answer, "refused") != NULL ? err_ok() : checked;
    }
    TRY(election_submit_once(e, "cast",
                             json_pack("{ss ss ss so}", "box", c.box, "credential", c.credential,
                                       "tracker", c.tracker.hex, "parts", election_split(text)),
                             receipt ? &proof : NULL));
    sha256(text.data, text.size, hash);
    ballot_hash_text(hash, tracker);
    json_object_update_new(answer, json_pack("{ss ss*}", "tracker", tracker, "receipt", proof));
    return err_ok();
}

/* Keeps one byte more than a ballot may have, so that a longer line is refused. */
static bool read_line(FILE *file, struct buf *line)
{
    int c = getc_unlocked(file);
    const bool found = c != EOF;
    buf_clear(line);
    for (; c != EOF && c != '\n'; c = getc_unlocked(file)) {
        if (c != '\r' && line->size <= BALLOT_BYTES_MAX) {
            buf_put_u8(line, (uint8_t)c);
        }
    }
    return found;
}

static err cast_lines(struct election *e, FILE *file)
{
    json_t *answer = election_own(e, json_object());
    struct buf line;
    size_t refused = 0;
    buf_init_in(&line, &e->arena, ELECTION_TEXT_MAX);
    for (size_t number = 1; read_line(file, &line); number++) {
        if (line.size == 0) {
            continue;
        }
        json_object_clear(answer);
        TRY(box_cast(e, buf_bytes(&line), false, answer));
        const bool taken = json_object_get(answer, "refused") == NULL;
        refused += !taken;
        if (e->settings->json) {
            show_json_line(json_incref(answer));
        } else {
            printf("line %zu: %s %s\n", number, taken ? "tracker" : "refused:",
                   row_string(answer, taken ? "tracker" : "message"));
        }
    }
    if (ferror(file)) {
        return err_fail(e->why, ERR_INVALID, "%s: %s", e->settings->file, strerror(errno));
    }
    return refused == 0 ? err_ok() : err_fail(e->why, ERR_DENIED, "ballots refused: %zu", refused);
}

err box_cast_file(struct election *e)
{
    TRY(box_sign_in(e));
    FILE *file = fopen(e->settings->file, "re");
    if (file == NULL) {
        return err_fail(e->why, ERR_INVALID, "%s: %s", e->settings->file, strerror(errno));
    }
    const err result = cast_lines(e, file);
    (void)fclose(file);
    return result;
}
