#include "apps/ballot/election/archive.h"

#include <errno.h>
#include <unistd.h>

#include "cli/common/show.h"
#include "input/json_access.h"

err bulletin_credentials(struct election *e, const char **ret)
{
    json_t *rows = NULL;
    TRY(election_rows(e, "roll", NULL, &rows));
    for (size_t i = 0; i < json_array_size(rows); i++) {
        json_array_set(rows, i, json_object_get(json_array_get(rows, i), "credential"));
    }
    *ret = election_dump(e, rows);
    json_array_clear(rows);
    return err_ok();
}

err bulletin_setup(struct election *e, struct bel_setup *ret)
{
    ret->election = election_text(e, row_string(e->row, "key"));
    TRY(bulletin_credentials(e, &ret->credentials));
    for (size_t seat = 1; seat <= json_array_size(e->trustees); seat++) {
        struct bel unwritten;
        bel_init(&unwritten, NULL, 0);
        TRY(election_message(e, POSTED_ALL, (int64_t)seat, &ret->trustees));
        if (strcmp(bel_setup(&unwritten, *ret).hex, row_string(e->row, "setup")) == 0) {
            return err_ok();
        }
    }
    return err_fail(e->why, ERR_DENIED, "the trustees have not confirmed this setup of %s", e->id);
}

void bulletin_begin(const struct election *e, FILE *out, struct bel *ret)
{
    bel_init(ret, out, (uint64_t)election_time(e->row, "opens"));
}

err bulletin_shares(struct election *e, struct bulletin_shares *ret)
{
    ret->count = 0;
    for (int64_t place = 0; place < ELECTION_TRUSTEES_MAX; place++) {
        JSON_EACH (trustee, e->trustees) {
            const int64_t seat = row_integer(trustee, "seat");
            const char *text = "";
            if (row_integer(trustee, "step") != POSTED_SHARE ||
                row_integer(trustee, "place") != place || ret->count == ELECTION_TRUSTEES_MAX) {
                continue;
            }
            TRY(election_message(e, POSTED_SHARE, seat, &text));
            const json_t *share = election_own(e, json_loads(text, 0, NULL));
            ret->list[ret->count++] = (struct bulletin_share){seat, row_integer(share, "counted"),
                                                              row_string(share, "tally"),
                                                              row_string(share, "decryption")};
        }
    }
    return err_ok();
}

void bulletin_put_shares(const struct bulletin_shares *shares, unsigned chosen, struct bel *out)
{
    bool first = true;
    for (size_t i = 0; i < shares->count; i++) {
        const struct bulletin_share *share = &shares->list[i];
        if ((chosen >> i & 1) == 0) {
            continue;
        }
        if (first) {
            bel_tally(out, share->tally, share->counted);
        }
        first = false;
        bel_share(out, share->seat, share->decryption);
    }
}

void bulletin_put_result(struct election *e, json_t *votes, struct bel *out)
{
    bel_result(out, election_dump(e, election_own(e, json_pack("{s[O]}", "result", votes))));
}

err bulletin_put_ending(struct election *e, struct bel *out)
{
    struct bulletin_shares shares;
    json_t *votes = election_own(e, json_array());
    TRY(bulletin_shares(e, &shares));
    for (size_t i = 0; i < json_array_size(e->options); i++) {
        json_array_append(votes, json_object_get(json_array_get(e->options, i), "votes"));
    }
    bulletin_put_shares(&shares, (unsigned)row_integer(e->row, "shares"), out);
    bulletin_put_result(e, votes, out);
    return err_ok();
}

err bulletin_close(struct election *e, FILE *file, const char *path)
{
    const bool lost = ferror(file) != 0;
    return fclose(file) != 0 || lost
               ? err_fail(e->why, ERR_IO, "cannot write %s: %s", path, strerror(errno))
               : err_ok();
}

void bulletin_print_discarded(const json_t *discarded)
{
    JSON_EACH (one, discarded) {
        report_note("discarded ballot %lld from %s: %s", (long long)row_integer(one, "no"),
                    row_string(one, "box"), row_string(one, "reason"));
    }
}

static err write_all(struct election *e, struct bel *out, struct board_count *ret)
{
    struct bel_setup setup = {"", "", ""};
    const char *reported = row_string(e->row, "archive");
    TRY(bulletin_setup(e, &setup));
    (void)bel_setup(out, setup);
    TRY(board_check(e, setup.credentials, out, ret));
    if (reported[0] == '\0') {
        return err_ok();
    }
    TRY(bulletin_put_ending(e, out));
    return strcmp(bel_digest(out).hex, reported) == 0
               ? err_ok()
               : err_fail(e->why, ERR_CONFLICT,
                          "the valid ballots and the result on the ledger do not give the archive "
                          "that the trustees reported; object to %s",
                          e->id);
}

err bulletin_export(struct election *e)
{
    struct board_count count = {.tally = ""};
    struct bel out;
    TRY(election_load(e));
    const char *path = e->settings->file;
    FILE *file = fopen(path, "wxe");
    if (file == NULL) {
        return err_fail(e->why, ERR_INVALID, "cannot create %s: %s", path, strerror(errno));
    }
    bulletin_begin(e, file, &out);
    const err written = write_all(e, &out, &count);
    const err closed = bulletin_close(e, file, path);
    if (failed(written) || failed(closed)) {
        (void)unlink(path);
        return failed(closed) ? closed : written;
    }
    const bool complete = row_string(e->row, "archive")[0] != '\0';
    if (e->settings->json) {
        show_json_line(json_pack("{ss sI sO sb}", "sha256", bel_digest(&out).hex, "counted",
                                 (json_int_t)count.counted, "discarded", count.discarded,
                                 "has_result", complete));
        return err_ok();
    }
    bulletin_print_discarded(count.discarded);
    printf("written: %s, with valid ballots of %lld voters and %s\nSHA-256: %s\n", path,
           (long long)count.counted, complete ? "the result" : "no result yet",
           bel_digest(&out).hex);
    return err_ok();
}
