#include "apps/ballot/election/ceremony.h"

#include <unistd.h>

#include "apps/ballot/election/archive.h"
#include "apps/ballot/election/roles.h"
#include "apps/ballot/format/code.h"
#include "crypto/keyfile.h"

static err run_step(struct tool *t, const char *step, const char *input)
{
    struct election *e = t->e;
    return tool_run(t,
                    arena_printf(&e->arena,
                                 "setup generate-trustee-key-threshold --group Ed25519 "
                                 "--threshold-context %d/%zu/%zu --step %s",
                                 (int)t->seat, election_majority(e), json_array_size(e->trustees),
                                 step),
                    input);
}

/* Writes the trustees' messages up to a step, one file per step and one line per seat. */
static err gather(struct tool *t, enum trustee_step last)
{
    static const char *const FILES[] = {"certs", "polynomials", "voutputs"};
    struct election *e = t->e;
    for (size_t i = 0; i < sizeof FILES / sizeof *FILES && i < last; i++) {
        const char *lines = "";
        for (size_t seat = 1; seat <= json_array_size(e->trustees); seat++) {
            const char *line = "";
            TRY(election_message(e, (enum trustee_step)(i + 1), (int64_t)seat, &line));
            if (line[0] != '{' || strpbrk(line, "\r\n") != NULL) {
                return err_fail(e->why, ERR_DENIED, "%s posted a malformed message; annul %s",
                                row_string(json_array_get(e->trustees, seat - 1), "who"), e->id);
            }
            lines = arena_printf(&e->arena, "%s%s%s", lines, seat > 1 ? "\n" : "", line);
        }
        TRY(tool_write(t, FILES[i], lines));
    }
    return err_ok();
}

static err make_secret(struct tool *t)
{
    struct election *e = t->e;
    const char *certificate = "";
    const char *key = "";
    TRY(run_step(t, "1", NULL));
    t->secret = election_own(e, json_pack("{ss sI ss}", "uuid", row_string(e->row, "uuid"), "seat",
                                          (json_int_t)t->seat, "name", t->output));
    TRY(tool_read(t, tool_own_file(t, "cert"), &certificate));
    TRY(tool_read(t, tool_own_file(t, "key"), &key));
    json_object_update_new(t->secret, json_pack("{ss ss}", "certificate", certificate, "key", key));
    return keyfile_write_secret(t->key_path, bytes_text(election_dump(e, t->secret)), e->why);
}

static err post_polynomial(struct tool *t)
{
    TRY(gather(t, POSTED_CERTIFICATE));
    TRY(run_step(t, "2 --certs certs", NULL));
    TRY(run_step(t, "3 --certs certs --key key", NULL));
    return tool_post(t, POSTED_POLYNOMIAL, t->output);
}

static err post_key(struct tool *t)
{
    TRY(gather(t, POSTED_POLYNOMIAL));
    TRY(run_step(t, "4 --certs certs --polynomials polynomials", NULL));
    TRY(run_step(t, "5 --certs certs --key key", tool_own_file(t, "vinput")));
    return tool_post(t, POSTED_KEY, t->output);
}

err ceremony_combine(struct tool *t)
{
    TRY(gather(t, POSTED_KEY));
    return run_step(t, "6 --certs certs --polynomials polynomials", "voutputs");
}

/* The tool checks the trustees' keys and combines them when it makes an election. */
static err compute_key(struct tool *t, const char **ret)
{
    const char *text = "";
    TRY(tool_write(t, "template", "{\"description\":\"\",\"name\":\"\",\"questions\":[]}"));
    TRY(tool_run(
        t, "setup make-election --group Ed25519 --template template --uuid " BALLOT_UUID_PATTERN,
        NULL));
    TRY(tool_read(t, "election.json", &text));
    *ret = row_string(election_own(t->e, json_loads(text, 0, NULL)), "public_key");
    return err_ok();
}

/* Nothing that is confirmed comes from another trustee's computation. */
static err confirm(struct tool *t)
{
    struct election *e = t->e;
    struct bel_setup setup = {"", "", ""};
    struct bel unwritten;
    const char *key = "";
    TRY(ceremony_combine(t));
    TRY(tool_write(t, "threshold.json", t->output));
    TRY(tool_write(t, "public_keys.jsons", ""));
    TRY(tool_run(t, "setup make-trustees", NULL));
    TRY(tool_read(t, "trustees.json", &setup.trustees));
    TRY(compute_key(t, &key));
    TRY(bulletin_credentials(e, &setup.credentials));
    setup.election = election_text(e, key);
    if (row_integer(tool_trustee(t), "step") < POSTED_ALL) {
        TRY(tool_post(t, POSTED_ALL, setup.trustees));
    }
    bel_init(&unwritten, NULL, 0);
    return election_submit(e, "confirm",
                           json_pack("{ss ss ss}", "key", key, "fingerprint",
                                     bel_hash_of(bytes_text(setup.election)).hex, "setup",
                                     bel_setup(&unwritten, setup).hex));
}

static bool all_posted(const struct election *e, enum trustee_step step)
{
    for (size_t i = 0; i < json_array_size(e->trustees); i++) {
        if (row_integer(json_array_get(e->trustees, i), "step") < step) {
            return false;
        }
    }
    return true;
}

static bool is_due(const struct tool *t, enum trustee_step step)
{
    return row_integer(tool_trustee(t), "step") == step - 1 && all_posted(t->e, step - 1);
}

static err advance(struct tool *t)
{
    const struct election *e = t->e;
    if (!election_is(e, "setup")) {
        return err_ok();
    }
    if (is_due(t, POSTED_CERTIFICATE) && access(t->key_path, F_OK) != 0) {
        TRY(make_secret(t));
    }
    TRY(tool_load_secret(t));
    if (is_due(t, POSTED_CERTIFICATE)) {
        TRY(tool_post(t, POSTED_CERTIFICATE, row_string(t->secret, "certificate")));
    }
    if (is_due(t, POSTED_POLYNOMIAL)) {
        TRY(post_polynomial(t));
    }
    if (is_due(t, POSTED_KEY)) {
        TRY(post_key(t));
    }
    const bool frozen = strcmp(row_string(e->row, "status"), "frozen") == 0;
    return frozen && all_posted(e, POSTED_KEY) && !row_flag(tool_trustee(t), "confirmed")
               ? confirm(t)
               : err_ok();
}

err trustee_make_keys(struct election *e)
{
    return tool_session(e, advance);
}
