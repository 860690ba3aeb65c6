#include "apps/ballot/election/tool.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "apps/formats/text/locale.h"
#include "crypto/keyfile.h"
#include "input/plain_text.h"
#include "storage/dir.h"

#define HOW_TO_INSTALL                                                                             \
    "trustees need belenios-tool 3: `apt install belenios-tool` on Debian 13, or "                 \
    "`deploy/fetch-belenios /usr/local` on Debian 12; BELENIOS_TOOL can give its absolute path"

enum { WORDS_MAX = 24 };

const char *tool_path(struct tool *t, const char *name)
{
    return arena_printf(&t->e->arena, "%s/%s", t->folder, name);
}

err tool_write(struct tool *t, const char *name, const char *text)
{
    const char *line = text[0] == '\0' ? "" : arena_printf(&t->e->arena, "%s\n", text);
    return keyfile_write_public(tool_path(t, name), bytes_text(line), t->e->why);
}

err tool_read(struct tool *t, const char *name, const char **ret)
{
    struct buf text;
    buf_init(&text, ELECTION_TEXT_MAX);
    const err result = keyfile_read_public(tool_path(t, name), &text, t->e->why);
    const bool newline = text.size > 0 && text.data[text.size - 1] == '\n';
    *ret = arena_text(&t->e->arena, bytes_of(text.data, text.size - newline));
    keyfile_wipe(&text);
    return result;
}

/* Returns 0 or an errno value. */
static int spawn(const struct tool *t, char *const *argv, const char *input, pid_t *ret)
{
    const int create = O_WRONLY | O_CREAT | O_TRUNC;
    posix_spawn_file_actions_t files;
    posix_spawnattr_t attributes;
    sigset_t none;
    sigemptyset(&none);
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_addchdir_np(&files, t->folder);
    posix_spawn_file_actions_addopen(&files, STDIN_FILENO, input, O_RDONLY, 0);
    posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, "output", create, 0600);
    posix_spawn_file_actions_addopen(&files, STDERR_FILENO, "errors", create, 0600);
    const int error = posix_spawnp(ret, argv[0], &files, &attributes, argv, environ);
    posix_spawn_file_actions_destroy(&files);
    posix_spawnattr_destroy(&attributes);
    return error;
}

err tool_run(struct tool *t, const char *arguments, const char *input)
{
    struct election *e = t->e;
    const char *named = getenv("BELENIOS_TOOL");
    const char *errors = "";
    char *argv[WORDS_MAX + 1] = {
        arena_text(&e->arena, bytes_text(named != NULL ? named : "belenios-tool"))};
    char *rest = arena_text(&e->arena, bytes_text(arguments));
    pid_t child = 0;
    int status = 0;
    for (size_t i = 1; i < WORDS_MAX && rest != NULL; i++) {
        argv[i] = strsep(&rest, " ");
    }
    const int error = spawn(t, argv, input != NULL ? input : "/dev/null", &child);
    if (error != 0) {
        return err_fail(e->why, ERR_UNSUPPORTED, "%s: %s; " HOW_TO_INSTALL, argv[0],
                        strerror(error));
    }
    if (TEMP_FAILURE_RETRY(waitpid(child, &status, 0)) != child || !WIFEXITED(status)) {
        return err_fail(e->why, ERR_IO, "belenios-tool was killed; repeat the command");
    }
    if (WEXITSTATUS(status) == 0) {
        return tool_read(t, "output", &t->output);
    }
    TRY(tool_read(t, "errors", &errors));
    return err_fail(e->why, ERR_DENIED, "`belenios-tool %s` failed: %s", arguments,
                    plain_text(&e->arena, errors));
}

/* A minor release may not read another's keys. */
static err check_version(struct tool *t)
{
    struct election *e = t->e;
    const char *recorded = row_string(e->row, "tool");
    TRY(tool_run(t, "--version", NULL));
    if (strncmp(t->output, "3.", 2) != 0) {
        return err_fail(e->why, ERR_UNSUPPORTED, "found version %.20s; " HOW_TO_INSTALL, t->output);
    }
    t->version =
        arena_text(&e->arena, bytes_of(t->output, 2 + strspn(t->output + 2, "0123456789")));
    if (recorded[0] != '\0' && strcmp(recorded, t->version) != 0) {
        return err_fail(e->why, ERR_UNSUPPORTED,
                        "%s uses belenios-tool %s, not %s; set BELENIOS_TOOL to that version",
                        e->id, plain_text(&e->arena, recorded), t->version);
    }
    return err_ok();
}

const json_t *tool_trustee(const struct tool *t)
{
    return json_array_get(t->e->trustees, (size_t)t->seat - 1);
}

static err find_seat(struct tool *t)
{
    struct election *e = t->e;
    const char *party = e->signers.list[0].party;
    for (t->seat = 1; tool_trustee(t) != NULL; t->seat++) {
        if (strcmp(row_string(tool_trustee(t), "who"), party) == 0) {
            return err_ok();
        }
    }
    return err_fail(e->why, ERR_DENIED, "%s is not a trustee of %s", party, e->id);
}

err tool_session(struct election *e, err (*work)(struct tool *t))
{
    struct tool t = {.e = e, .key_path = e->settings->secret};
    struct errtext why;
    if (t.key_path == NULL) {
        return err_fail(e->why, ERR_INVALID, "give --secret FILE, your key for this election");
    }
    if (e->settings->node == NULL) {
        return err_fail(e->why, ERR_INVALID,
                        "give --node with your own institution's node; a trustee trusts no other");
    }
    TRY(election_sign_in(e, NULL));
    tempdir_hold();
    TRY(tempdir_make(NULL, t.folder, e->why));
    err result = tempdir_watch(e->why);
    if (!failed(result)) {
        result = election_load(e);
    }
    if (!failed(result)) {
        result = find_seat(&t);
    }
    if (!failed(result)) {
        result = check_version(&t);
    }
    if (!failed(result)) {
        result = work(&t);
    }
    if (failed(dir_remove(t.folder, &why))) {
        report_warning("delete %s, which holds a copy of your key: %s", t.folder, why.text);
    }
    // cppcheck-suppress returnDanglingLifetime ; an err holds no pointer
    return result;
}

err tool_load_secret(struct tool *t)
{
    struct election *e = t->e;
    struct buf text;
    const char *posted = "";
    buf_init(&text, ELECTION_TEXT_MAX);
    const err result = keyfile_read_secret(t->key_path, &text, e->why);
    t->secret = election_own(e, json_loadb((const char *)text.data, text.size, 0, NULL));
    keyfile_wipe(&text);
    TRY(result);
    TRY(election_message(e, POSTED_CERTIFICATE, t->seat, &posted));
    if (strcmp(row_string(t->secret, "uuid"), row_string(e->row, "uuid")) != 0 ||
        row_integer(t->secret, "seat") != t->seat ||
        (row_integer(tool_trustee(t), "step") > 0 &&
         strcmp(posted, row_string(t->secret, "certificate")) != 0)) {
        return err_fail(e->why, ERR_INVALID, "%s is not the key of %s for %s", t->key_path,
                        e->signers.list[0].party, e->id);
    }
    return tool_write(t, "key", row_string(t->secret, "key"));
}

const char *tool_own_file(struct tool *t, const char *suffix)
{
    return arena_printf(&t->e->arena, "%s.%s", row_string(t->secret, "name"), suffix);
}

err tool_post(struct tool *t, enum trustee_step step, const char *text)
{
    TRY(election_submit(t->e, "post",
                        json_pack("{si ss so}", "step", (int)step, "tool", t->version, "parts",
                                  election_split(bytes_text(text)))));
    return election_load(t->e);
}
