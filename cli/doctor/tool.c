#include "cli/doctor/tool.h"

#include <errno.h>
#include <pwd.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/require.h"
#include "net/address.h"

enum { STREAMS = 3, OUTPUT_BYTES_MAX = 8 << 20 };

/* Without the white space at its end. */
static char *read_all(struct doctor *d, int fd)
{
    const off_t end = lseek(fd, 0, SEEK_END);
    const size_t most = end < 0 ? 0 : end > OUTPUT_BYTES_MAX ? OUTPUT_BYTES_MAX : (size_t)end;
    char *text = arena_new(&d->arena, most + 1, 1);
    ssize_t size = pread(fd, text, most, 0);
    while (size > 0 && strchr(" \r\n", text[size - 1]) != NULL) {
        size--;
    }
    text[size < 0 ? 0 : size] = '\0';
    return text;
}

/* Returns 0 or an errno value. */
static int spawn(const char *const argv[], const int streams[STREAMS], pid_t *ret)
{
    posix_spawn_file_actions_t files;
    posix_spawn_file_actions_init(&files);
    for (int i = 0; i < STREAMS; i++) {
        posix_spawn_file_actions_adddup2(&files, streams[i], i);
    }
    const int error = posix_spawnp(ret, argv[0], &files, NULL, (char *const *)argv, environ);
    posix_spawn_file_actions_destroy(&files);
    return error;
}

struct tool_result doctor_run(struct doctor *d, const char *const argv[], size_t input_bytes)
{
    int streams[STREAMS];
    pid_t child = 0;
    int status = 0;
    for (int i = 0; i < STREAMS; i++) {
        streams[i] = memfd_create("doctor", MFD_CLOEXEC);
        require(streams[i] >= 0);
    }
    require(ftruncate(streams[STDIN_FILENO], (off_t)input_bytes) == 0);
    const int error = spawn(argv, streams, &child);
    const bool ended =
        error == 0 && TEMP_FAILURE_RETRY(waitpid(child, &status, 0)) == child && WIFEXITED(status);
    const char *errors = read_all(d, streams[STDERR_FILENO]);
    const char *last_line = strrchr(errors, '\n');
    const struct tool_result result = {
        .exit = ended ? WEXITSTATUS(status) : -1,
        .output = read_all(d, streams[STDOUT_FILENO]),
        .error = error != 0          ? arena_printf(&d->arena, "%s: %s", argv[0], strerror(error))
                 : last_line != NULL ? last_line + 1
                                     : errors};
    for (int i = 0; i < STREAMS; i++) {
        close(streams[i]);
    }
    return result;
}

struct tool_result doctor_run_as_service(struct doctor *d, const char *data,
                                         const char *const argv[])
{
    enum { WORDS = 16 };
    struct stat owner;
    struct passwd entry;
    struct passwd *user = NULL;
    char texts[4096];
    /* systemd reads credentials as root, and hands them over. */
    if (geteuid() != 0 || getenv("CREDENTIALS_DIRECTORY") != NULL || data == NULL ||
        stat(data, &owner) != 0 || owner.st_uid == 0 ||
        getpwuid_r(owner.st_uid, &entry, texts, sizeof texts, &user) != 0 || user == NULL) {
        return doctor_run(d, argv, 0);
    }
    const char *words[WORDS] = {"setpriv", arena_printf(&d->arena, "--reuid=%u", owner.st_uid),
                                arena_printf(&d->arena, "--regid=%u", owner.st_gid),
                                "--init-groups"};
    for (size_t from = 0, to = 4; argv[from] != NULL; from++, to++) {
        require(to + 1 < WORDS);
        words[to] = argv[from];
    }
    return doctor_run(d, words, 0);
}

struct http_result doctor_fetch(struct doctor *d, struct http_probe probe)
{
    enum { STATUS_DIGITS = 3, ARGUMENTS = 24 };
    const char *argv[ARGUMENTS] = {"curl",      "--disable",   "--silent",     "--show-error",
                                   "--globoff", "--proto",     "=http,https",  "--max-time",
                                   "15",        "--write-out", "%{http_code}", "--url",
                                   probe.url};
    size_t count = 0;
    while (argv[count] != NULL) {
        count++;
    }
    if (probe.is_local) {
        argv[count++] = "--insecure";
        argv[count++] = "--noproxy";
        argv[count++] = "*";
    }
    if (probe.post_bytes > 0) {
        argv[count++] = "--json";
        argv[count++] = "@-";
    }
    const struct tool_result r = doctor_run(d, argv, probe.post_bytes);
    const size_t size = strlen(r.output);
    if (r.exit < 0 || size < STATUS_DIGITS) {
        return (struct http_result){.status = r.exit < 0 ? -1 : 0, .body = "", .error = r.error};
    }
    const char *first_error = r.exit == 0 ? "" : r.error;
    return (struct http_result){
        .status = (int)strtol(r.output + size - STATUS_DIGITS, NULL, 10),
        .body = arena_printf(&d->arena, "%.*s", (int)(size - STATUS_DIGITS), r.output),
        .error = first_error};
}

const char *doctor_local_url(struct doctor *d, const char *listen, bool tls, const char *path)
{
    struct address at = {.host = "", .port = ""};
    struct errtext why;
    const bool is_any = failed(address_parse(listen, &at, &why)) ||
                        strcmp(at.host, "0.0.0.0") == 0 || strcmp(at.host, "::") == 0;
    const char *address = is_any ? arena_printf(&d->arena, "localhost:%s", at.port) : listen;
    return arena_printf(&d->arena, "%s://%s%s", tls ? "https" : "http", address, path);
}

void doctor_check_metrics(struct doctor *d, const char *part, const char *listen,
                          const char *ledger_id)
{
    const char *url = doctor_local_url(d, listen, false, "/metrics");
    const struct http_result r = doctor_fetch(d, (struct http_probe){url, .is_local = true});
    const bool is_of_a_node = strstr(r.body, "\nconcordat_node_info{") != NULL;
    if (r.status < 0) {
        diagnosis_add(doctor_part(d, part), DIAGNOSIS_SKIPPED, "install curl", "%s", r.error);
    } else if (is_of_a_node && (ledger_id == NULL || strstr(r.body, ledger_id) == NULL)) {
        diagnosis_add(doctor_part(d, part), DIAGNOSIS_PROBLEM,
                      "give each service of each ledger its own port in `metrics`",
                      "%s has the metrics of another service or ledger", url);
    } else if (r.status == 200 && strstr(r.body, "\nconcordat_") != NULL) {
        diagnosis_add(doctor_part(d, part), DIAGNOSIS_OK, NULL, "%s has the metrics", url);
    } else {
        diagnosis_add(doctor_part(d, part), DIAGNOSIS_PROBLEM,
                      "restart the service; if another program has this port, change `metrics`",
                      "%s has no metrics", url);
    }
}
