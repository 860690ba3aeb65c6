#include "gateway/jobs/process.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <libgen.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <jansson.h>

#include "base/hex.h"
#include "base/log.h"
#include "base/require.h"
#include "crypto/keyfile.h"
#include "gateway/http/limits.h"
#include "gateway/jobs/messages.h"
#include "gateway/jobs/rights.h"
#include "gateway/jobs/sandbox.h"
#include "gateway/json/json.h"
#include "storage/dir.h"

#define PREFIX "concordat-desk-"

#if defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#define SANITIZED
#endif
#elif defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define SANITIZED
#endif

enum { EXIT_REFUSED = 1, EXIT_USAGE = 2, EXIT_UNKNOWN = 3, EXIT_NOT_RUN = 127 };
enum { ENVIRONMENT_MAX = 16, READABLE_MAX = 128, LOOK_EVERY_NS = 5000000 };

/* The index of a million people, with their earlier versions. */
static const rlim_t STAGED_FILE_BYTES_MAX = (rlim_t)4 << 30;

struct place {
    const struct job_process *job;
    struct arena arena;
    const char *path;
    int folder, work; /* open, or -1 */
    struct directory_use directory;
    int exit_code; /* of the last command */
    bool as_registrar;
    bool has_run; /* a command, which may have changed the folder's files */
};

static const char *temporary(void)
{
    const char *named = getenv("TMPDIR");
    return named != NULL && named[0] == '/' ? named : "/tmp";
}

static const char *inside(struct place *p, const char *name)
{
    return arena_printf(&p->arena, "%s/%s", p->path, name);
}

static err furnish(const struct job_process *w, struct place *p, struct errtext *reterr)
{
    p->folder = open(p->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (p->folder >= 0 && mkdirat(p->folder, "tmp", 0700) == 0 &&
        mkdirat(p->folder, "work", 0700) == 0 && mkdirat(p->folder, "work/out", 0700) == 0) {
        p->work = openat(p->folder, "work", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    }
    if (p->work < 0) {
        return err_fail(reterr, ERR_IO, "a folder cannot be made: %s", strerror(errno));
    }
    if (w->profile == NULL) {
        return err_ok();
    }
    TRY(job_arguments_write_file(p->folder, "profile.json", bytes_text(w->profile), reterr));
    if (w->party_key.size > 0) {
        return job_arguments_write_file(p->folder, "party.key", w->party_key, reterr);
    }
    return w->session == NULL
               ? err_ok()
               : job_arguments_write_file(p->folder, "session", bytes_text(w->session), reterr);
}

/* ---- the process ---- */

/* The institution's, which is public. NULL if there is none. */
static const char *letterhead_folder(const struct job_process *w, struct arena *a)
{
    char real[PATH_MAX];
    if (w->directory == NULL ||
        realpath(arena_printf(a, "%s/" FOLDER_LETTERHEAD, w->directory), real) == NULL) {
        return NULL;
    }
    return arena_text(a, bytes_text(real));
}

/* Passes on only a few of the gateway's variables, because others may name its keys. */
static char **make_environment(const struct job_process *w, struct place *p)
{
    static const char *const KEPT[] = {"TZDIR", "LD_LIBRARY_PATH", "ASAN_OPTIONS", "UBSAN_OPTIONS",
                                       "CONCORDAT_INSTANCE"};
    struct arena *a = &p->arena;
    char **all = arena_new(a, ENVIRONMENT_MAX, sizeof *all);
    char **at = all;
    *at++ =
        arena_printf(a, "CONCORDAT_PROFILE=%s", p->as_registrar ? w->registrar : "../profile.json");
    *at++ = arena_printf(a, "HOME=%s/tmp", p->path);
    *at++ = arena_printf(a, "TMPDIR=%s/tmp", p->path);
    *at++ = arena_printf(a, "LC_ALL=C.UTF-8");
    *at++ = arena_printf(a, "CONCORDAT_MESSAGES=json-seq");
    *at++ = arena_printf(a, "CONCORDAT_DIRECTORY=" DIRECTORY_LINKS);
    *at++ = arena_printf(a, "CONCORDAT_STAGING=" DIRECTORY_STAGING);
    const char *letterhead = letterhead_folder(w, a);
    if (letterhead != NULL) {
        *at++ = arena_printf(a, "CONCORDAT_LETTERHEAD=%s", letterhead);
    }
    for (size_t i = 0; i < sizeof KEPT / sizeof *KEPT; i++) {
        const char *value = getenv(KEPT[i]);
        if (value != NULL) {
            *at++ = arena_printf(a, "%s=%s", KEPT[i], value);
        }
    }
    return all;
}

struct path_list {
    const char *items[READABLE_MAX + 1];
    size_t count;
};

static void add_path(struct path_list *list, struct arena *a, const char *path)
{
    if (path != NULL && path[0] == '/' && list->count < READABLE_MAX) {
        list->items[list->count++] = arena_text(a, bytes_text(path));
    }
}

/* With the places where apps/formats/document/pdf.c looks for its module. */
static void add_program(struct path_list *list, struct arena *a, const char *program)
{
    char real[PATH_MAX];
    if (realpath(program, real) != NULL) {
        add_path(list, a, real);
        const char *folder = dirname(real);
        add_path(list, a, arena_printf(a, "%s/../" PDF_BUILD_DIR, folder));
        add_path(list, a, arena_printf(a, "%s/../" PDF_MODULE_DIR, folder));
    }
}

/* Outside its folder, the command needs itself, the attached folders of the directory, and what
 * its profile and environment name. */
static void list_readable(const struct job_process *w, struct arena *a, struct path_list *ret)
{
    json_t *profile = json_loads(w->profile, 0, NULL);
    const json_t *cas = json_object_get(profile, "ca");
    const char *libraries = getenv("LD_LIBRARY_PATH");
    add_program(ret, a, w->order.program);
    for (size_t i = 0; i < w->order.directory->readable_count; i++) {
        add_path(ret, a, w->order.directory->readable[i]);
    }
    add_path(ret, a, w->order.directory->marks);
    add_path(ret, a, letterhead_folder(w, a));
    add_path(ret, a, json_string_value(json_object_get(profile, "cert")));
    add_path(ret, a, json_string_value(json_object_get(profile, "key")));
    for (size_t i = 0; i < json_array_size(cas); i++) {
        add_path(ret, a, json_string_value(json_array_get(cas, i)));
    }
    json_decref(profile);
    add_path(ret, a, getenv("TZDIR"));
    for (char *rest = libraries != NULL ? arena_printf(a, "%s", libraries) : NULL; rest != NULL;) {
        add_path(ret, a, strsep(&rest, ":"));
    }
}

static bool limit(unsigned resource, rlim_t most)
{
    struct rlimit now;
    return getrlimit(resource, &now) == 0 &&
           (now.rlim_cur <= most || setrlimit(resource, &(struct rlimit){most, most}) == 0);
}

static bool redirect(int folder, const char *name, int flags, int to)
{
    const int fd = openat(folder, name, flags, 0600);
    return fd >= 0 && dup2(fd, to) == to;
}

/* Between fork and exec of a process with threads: system calls alone. */
static bool prepare_child(const struct place *p, pid_t parent)
{
    const bool writes = p->directory.writable != NULL;
    const int output = O_WRONLY | O_CREAT | O_TRUNC;
    sigset_t none;
    sigemptyset(&none);
    signal(SIGPIPE, SIG_DFL);
#ifndef SANITIZED /* whose shadow memory counts */
    if (!limit(RLIMIT_DATA, (rlim_t)JOB_MEMORY_MIB << 20)) {
        return false;
    }
#endif
    if (setsid() < 0 || prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != parent ||
        !limit(RLIMIT_CORE, 0) ||
        !limit(RLIMIT_FSIZE, writes ? STAGED_FILE_BYTES_MAX : JOB_BODY_BYTES_MAX) ||
        fchdir(p->work) != 0 || !redirect(AT_FDCWD, "/dev/null", O_RDONLY, STDIN_FILENO) ||
        !redirect(p->folder, "output", output, STDOUT_FILENO) ||
        !redirect(p->folder, "messages", output, STDERR_FILENO)) {
        return false;
    }
    (void)prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0); /* a service's, for port 443 */
    if (writes &&
        (dup2(p->directory.lock, FOLDER_JOB_FD) < 0 || fcntl(FOLDER_JOB_FD, F_SETFD, 0) != 0)) {
        return false;
    }
    /* Ours close at exec in any case. */
    (void)close_range(writes ? FOLDER_JOB_FD + 1 : STDERR_FILENO + 1, UINT_MAX, 0);
    return sigprocmask(SIG_SETMASK, &none, NULL) == 0;
}

static bool has_ended(pid_t child)
{
    siginfo_t info = {0};
    return waitid(P_PID, (id_t)child, &info, WEXITED | WNOHANG | WNOWAIT) != 0 || info.si_pid != 0;
}

static err run(const struct job_process *w, struct place *p, char **argv, int *ret_exit,
               struct errtext *reterr)
{
    char **environment = make_environment(w, p);
    const pid_t parent = getpid();
    int status = 0;
    /* The registrar's jobs need its key, and take no files. */
    const bool confined = !p->as_registrar && sandbox_available();
    struct path_list readable = {.count = 0};
    if (confined) {
        list_readable(w, &p->arena, &readable);
    }
    p->has_run = true;
    const pid_t child = fork();
    if (child == 0) {
        if (prepare_child(p, parent) && (!confined || sandbox_enter(p->path, readable.items))) {
            execve(argv[0], argv, environment);
        }
        _exit(EXIT_NOT_RUN);
    }
    if (child < 0) {
        return err_fail(reterr, ERR_IO, "no process can be made: %s", strerror(errno));
    }
    while (!has_ended(child) && !atomic_load(&w->unwanted)) {
        nanosleep(&(struct timespec){0, LOOK_EVERY_NS}, NULL);
    }
    kill(child, SIGKILL);
    kill(-child, SIGKILL);
    if (waitpid(child, &status, 0) != child) {
        return err_fail(reterr, ERR_IO, "the command is lost: %s", strerror(errno));
    }
    if (atomic_load(&w->unwanted)) {
        return (err){ERR_AGAIN};
    }
    if (WIFSIGNALED(status) && WTERMSIG(status) == SIGXFSZ) {
        return err_fail(reterr, ERR_LIMIT, "the job writes too much; ask for less at once");
    }
    if (WIFSIGNALED(status)) {
        return err_fail(reterr, ERR_IO, "the command has ended by signal %d; it may use %d MiB",
                        WTERMSIG(status), JOB_MEMORY_MIB);
    }
    *ret_exit = WEXITSTATUS(status);
    return *ret_exit != EXIT_NOT_RUN
               ? err_ok()
               : err_fail(reterr, ERR_IO, "the command cannot be run; see `desk` in the settings");
}

/* The caller gets the exit code and the message with which a command reports this failure. */
static err answer_as_command(struct place *p, err e, const char *why, struct errtext *reterr)
{
    const char *message = arena_printf(&p->arena, "concordat: %s\n", why);
    TRY(job_arguments_write_file(p->folder, "output", bytes_text(""), reterr));
    TRY(job_arguments_write_file(p->folder, "messages", bytes_text(message), reterr));
    if (err_is(e, ERR_TIMEOUT)) {
        p->exit_code = EXIT_UNKNOWN;
    } else if (err_is(e, ERR_DENIED)) {
        p->exit_code = EXIT_REFUSED;
    } else {
        p->exit_code = EXIT_USAGE;
    }
    return (err){ERR_DENIED};
}

/* Fails with DENIED if the rights cannot be read. The job's folder then has the response. */
static err read_rights(void *ctx, const char *contract, struct list_rights *ret,
                       struct errtext *reterr)
{
    struct place *p = ctx;
    struct errtext why;
    require(!p->has_run); /* only then is the profile still the gateway's own text */
    const struct job_rights_query query = {
        .profile = inside(p, "profile.json"), .contract = contract, .unwanted = &p->job->unwanted};
    const err e = job_rights_read(query, &p->arena, ret, &why);
    return failed(e) ? answer_as_command(p, e, why.text, reterr) : e;
}

/* Fails with DENIED if the guard refuses. Its output is then the response. */
static err run_guard(void *ctx, char **argv, struct errtext *reterr)
{
    struct place *p = ctx;
    TRY(run(p->job, p, argv, &p->exit_code, reterr));
    return p->exit_code == 0 ? err_ok() : (err){ERR_DENIED};
}

/* ---- the answer ---- */

static err too_much(struct errtext *reterr)
{
    return err_fail(reterr, ERR_LIMIT,
                    "the job's answer is over %d MiB, or over %d files; ask for less at once",
                    JOB_ANSWER_BYTES_MAX >> 20, JOB_FILES_MAX);
}

enum file_form { AS_BASE64, AS_TEXT };

static err put_file(const char *path, enum file_form form, struct buf *ret, struct errtext *reterr)
{
    struct buf content;
    buf_init(&content, JOB_ANSWER_BYTES_MAX);
    err e = keyfile_read_public(path, &content, reterr);
    if (!failed(e) && form == AS_TEXT) {
        json_put_quoted(ret, buf_bytes(&content));
    } else if (!failed(e)) {
        buf_put_text(ret, "\"");
        char *room = (char *)buf_room(ret, base64_length(content.size) + 1);
        if (room != NULL) {
            base64_encode(buf_bytes(&content), room);
            buf_added(ret, base64_length(content.size));
        }
        buf_put_text(ret, "\"");
    }
    buf_done(&content);
    return err_is(e, ERR_LIMIT) || ret->overflow ? too_much(reterr) : e;
}

static err put_messages(const char *path, bool redact, struct buf *ret, struct errtext *reterr)
{
    struct buf content;
    buf_init(&content, JOB_ANSWER_BYTES_MAX);
    const err e = keyfile_read_public(path, &content, reterr);
    if (!failed(e)) {
        job_messages_put(buf_bytes(&content), redact, ret);
    }
    buf_done(&content);
    return err_is(e, ERR_LIMIT) || ret->overflow ? too_much(reterr) : e;
}

static int by_name(const FTSENT **a, const FTSENT **b)
{
    return strcmp((*a)->fts_name, (*b)->fts_name);
}

static err put_files(FTS *walk, size_t root_size, struct buf *ret, struct errtext *reterr)
{
    size_t count = 0;
    for (const FTSENT *at; (at = fts_read(walk)) != NULL;) {
        if (at->fts_info == FTS_DNR || at->fts_info == FTS_ERR || at->fts_info == FTS_NS) {
            return err_fail(reterr, ERR_IO, "a file cannot be read: %s", strerror(at->fts_errno));
        }
        if (at->fts_info != FTS_F || at->fts_level == 0) {
            continue;
        }
        if (++count > JOB_FILES_MAX) {
            return too_much(reterr);
        }
        buf_put_text(ret, count > 1 ? ",{\"name\":" : "{\"name\":");
        json_put_quoted(ret, bytes_text(at->fts_path + root_size + 1));
        buf_put_text(ret, ",\"content\":");
        TRY(put_file(at->fts_path, AS_BASE64, ret, reterr));
        buf_put_text(ret, "}");
    }
    return err_ok();
}

static err put_answer(const struct job *job, struct place *p, int code, struct buf *ret,
                      struct errtext *reterr)
{
    char *const roots[] = {arena_printf(&p->arena, "%s/work/out", p->path), NULL};
    buf_printf(ret, "{\"exit\":%d,\"output\":", code);
    TRY(put_file(inside(p, "output"), AS_TEXT, ret, reterr));
    buf_put_text(ret, ",");
    TRY(put_messages(inside(p, "messages"), job_reads_issuers_list(job), ret, reterr));
    buf_put_text(ret, ",\"files\":[");
    FTS *walk = fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR, by_name);
    if (walk == NULL) {
        return err_fail(reterr, ERR_IO, "a folder cannot be read: %s", strerror(errno));
    }
    const err e = put_files(walk, strlen(roots[0]), ret, reterr);
    fts_close(walk);
    buf_put_text(ret, "]}\n");
    return ret->overflow ? too_much(reterr) : e;
}

/* ---- folders ---- */

static err work_in(struct job_process *w, struct place *p, struct buf *ret, struct errtext *reterr)
{
    char **argv = NULL;
    TRY(furnish(w, p, reterr));
    w->order.folder = p->work;
    const err e = job_arguments_read(&w->order, buf_bytes(&w->body), &p->arena, &argv, reterr);
    buf_done(&w->body);
    if (p->exit_code != 0 && err_is(e, ERR_DENIED)) {
        return put_answer(w->order.job, p, p->exit_code, ret, reterr);
    }
    TRY(e);
    p->as_registrar = w->registrar_started = w->registrar != NULL;
    TRY(atomic_load(&w->unwanted) ? (err){ERR_AGAIN} : run(w, p, argv, &p->exit_code, reterr));
    TRY(directory_commit(&p->directory, w->order.party, reterr));
    return put_answer(w->order.job, p, p->exit_code, ret, reterr);
}

static void remove_folder(const char *path)
{
    struct errtext why;
    if (failed(dir_remove(path, &why))) {
        log_error("the job runner leaves files behind: %s", why.text);
    }
}

err job_process_run(struct job_process *w, struct buf *ret, struct errtext *reterr)
{
    char path[PATH_MAX];
    struct place p = {.job = w, .path = path, .folder = -1, .work = -1};
    snprintf(path, sizeof path, "%.4000s/" PREFIX "%d-XXXXXX", temporary(), (int)getpid());
    if (mkdtemp(path) == NULL) {
        return err_fail(reterr, ERR_IO, "no folder can be made in $TMPDIR: %s", strerror(errno));
    }
    arena_init(&p.arena, JOB_ARGUMENTS_ARENA_BYTES);
    p.directory = (struct directory_use){.root = w->directory,
                                         .work = inside(&p, "work"),
                                         .arena = &p.arena,
                                         .read_rights = read_rights,
                                         .ctx = &p};
    w->order.directory = &p.directory;
    w->order.run_guard = run_guard;
    w->order.ctx = &p;
    const err e = work_in(w, &p, ret, reterr);
    w->order.directory = NULL;
    w->order.ctx = NULL;
    directory_detach(&p.directory);
    arena_done(&p.arena);
    if (p.work >= 0) {
        close(p.work);
    }
    if (p.folder >= 0) {
        close(p.folder);
    }
    remove_folder(path);
    return e;
}

static bool is_left_behind(const char *name)
{
    char *end = NULL;
    const long pid =
        strncmp(name, PREFIX, strlen(PREFIX)) == 0 ? strtol(name + strlen(PREFIX), &end, 10) : 0;
    return pid > 0 && pid <= INT_MAX && *end == '-' &&
           (pid == getpid() || (kill((pid_t)pid, 0) != 0 && errno == ESRCH));
}

void job_process_sweep(void)
{
    char path[PATH_MAX];
    struct stat facts;
    DIR *all = opendir(temporary());
    if (all == NULL) {
        return;
    }
    for (const struct dirent *at; (at = readdir(all)) != NULL;) {
        snprintf(path, sizeof path, "%.3800s/%s", temporary(), at->d_name);
        if (is_left_behind(at->d_name) && lstat(path, &facts) == 0 && S_ISDIR(facts.st_mode) &&
            facts.st_uid == geteuid()) {
            remove_folder(path);
        }
    }
    closedir(all);
}
