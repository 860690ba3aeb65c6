#include "apps/formats/document/render.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "apps/formats/document/pdf.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"

enum {
    WORKERS_MAX = 16,         /* more would wait for the process that archives their files */
    PIPE_BYTES = 1 << 20,     /* what a worker renders ahead; the most that Linux usually allows */
    FILE_BYTES_MAX = 1 << 30, /* as in the PDF module */
};

static bool has_rendered_here;

static err render_into(const struct pdf_writer *writer, struct render_task task, struct buf *file,
                       struct rendered *ret, struct errtext *reterr)
{
    require(task.count > 0);
    struct pdf *pdf = writer->create();
    *ret = (struct rendered){.illegible = 0};
    for (size_t i = 0; i < task.count; i++) {
        if (!writer->add(pdf, &task.documents[i]) && ret->illegible++ == 0) {
            ret->first_illegible = i;
        }
    }
    const err e = writer->finish(pdf, file, reterr);
    writer->destroy(pdf);
    ret->file = buf_bytes(file);
    return failed(e) || !file->overflow
               ? e
               : err_fail(reterr, ERR_IO, "cannot render the PDF: it is too large");
}

static err keep_room(struct arena *a, size_t size, uint8_t **ret, struct errtext *reterr)
{
    *ret = arena_try(a, size + 1, 1);
    return *ret != NULL ? err_ok()
                        : err_fail(reterr, ERR_IO, "cannot render the PDF: it is too large");
}

err render_here(struct render_task task, struct arena *a, struct rendered *ret,
                struct errtext *reterr)
{
    const struct pdf_writer *writer = NULL;
    SCOPED(buf) file = buf_empty(FILE_BYTES_MAX);
    uint8_t *kept = NULL;
    TRY(pdf_load(&writer, reterr));
    has_rendered_here = true;
    err e = render_into(writer, task, &file, ret, reterr);
    e = failed(e) ? e : keep_room(a, file.size, &kept, reterr);
    ret->file =
        failed(e) ? bytes_of(NULL, 0) : bytes_of(memcpy(kept, file.data, file.size), file.size);
    return e;
}

size_t render_core_count(void)
{
    cpu_set_t cores;
    const int count = sched_getaffinity(0, sizeof cores, &cores) == 0 ? CPU_COUNT(&cores) : 1;
    return count < WORKERS_MAX ? (size_t)count : WORKERS_MAX;
}

/* ---- workers: of N, worker K has the tasks K, K + N and so on ---- */

struct worker {
    pid_t pid; /* 0: it has been waited for */
    FILE *replies;
};

struct render_workers {
    struct worker list[WORKERS_MAX];
    size_t count, task_count, taken;
};

/* Comes before each file. */
struct reply {
    err result;
    struct errtext why;
    size_t size, illegible, first_illegible;
};

static bool answer(const struct pdf_writer *writer, struct render_task task, FILE *to)
{
    struct reply reply = {.size = 0};
    struct rendered r;
    SCOPED(buf) file = buf_empty(FILE_BYTES_MAX);
    reply.result = render_into(writer, task, &file, &r, &reply.why);
    reply.size = failed(reply.result) ? 0 : file.size;
    reply.illegible = r.illegible;
    reply.first_illegible = r.first_illegible;
    const bool sent = fwrite(&reply, sizeof reply, 1, to) == 1 &&
                      (reply.size == 0 || fwrite(file.data, reply.size, 1, to) == 1) &&
                      fflush(to) == 0;
    return sent;
}

static err cannot_start(struct errtext *reterr)
{
    return err_fail(reterr, ERR_IO, "cannot start a process to render PDF files: %s",
                    strerror(errno));
}

static err start_worker(struct render_workers *w, const struct render_task *tasks, size_t step,
                        struct errtext *reterr)
{
    const struct pdf_writer *writer = NULL;
    const pid_t parent = getpid();
    int ends[2];
    TRY(pdf_load(&writer, reterr));
    if (pipe2(ends, O_CLOEXEC) != 0) {
        return cannot_start(reterr);
    }
    (void)fcntl(ends[1], F_SETPIPE_SZ, PIPE_BYTES);
    const pid_t pid = fork();
    if (pid == 0) {
        FILE *to = fdopen(ends[1], "w");
        /* It shares the command's lock on the archive, so it must not outlive the command. */
        bool well = to != NULL && prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && getppid() == parent;
        for (size_t i = w->count; well && i < w->task_count; i += step) {
            well = answer(writer, tasks[i], to);
        }
        _exit(well ? EXIT_SUCCESS : EXIT_FAILURE);
    }
    const err e = pid < 0 ? cannot_start(reterr) : err_ok();
    (void)close(ends[1]);
    if (failed(e)) {
        (void)close(ends[0]);
        return e;
    }
    FILE *replies = fdopen(ends[0], "r");
    require(replies != NULL);
    w->list[w->count++] = (struct worker){pid, replies};
    return err_ok();
}

err render_workers_start(const struct render_task *tasks, size_t task_count, size_t worker_count,
                         struct render_workers **ret, struct errtext *reterr)
{
    require(!has_rendered_here);
    require(worker_count >= 1 && worker_count <= WORKERS_MAX);
    const size_t count = task_count < worker_count ? task_count : worker_count;
    struct render_workers *w = mem_new(1, sizeof *w);
    w->task_count = task_count;
    *ret = w;
    while (w->count < count) {
        TRY(start_worker(w, tasks, count, reterr));
    }
    return err_ok();
}

/* Returns the status of waitpid. */
static int end_worker(struct worker *worker)
{
    int status = 0;
    if (worker->pid != 0) {
        (void)kill(worker->pid, SIGKILL);
        (void)TEMP_FAILURE_RETRY(waitpid(worker->pid, &status, 0));
        worker->pid = 0;
    }
    return status;
}

static err worker_lost(struct worker *worker, struct errtext *reterr)
{
    const int status = end_worker(worker);
    return err_fail(reterr, ERR_IO,
                    "a process that renders PDF files has ended early (%s); check the free memory, "
                    "and run the command again",
                    WIFSIGNALED(status) ? strsignal(WTERMSIG(status)) : "it failed");
}

err render_workers_take(struct render_workers *w, struct arena *a, struct rendered *ret,
                        struct errtext *reterr)
{
    require(w->taken < w->task_count);
    struct worker *worker = &w->list[w->taken++ % w->count];
    struct reply reply;
    uint8_t *file = NULL;
    if (fread(&reply, sizeof reply, 1, worker->replies) != 1) {
        return worker_lost(worker, reterr);
    }
    if (failed(reply.result)) {
        return err_fail(reterr, reply.result.code, "%s", reply.why.text);
    }
    TRY(keep_room(a, reply.size, &file, reterr));
    if (fread(file, 1, reply.size, worker->replies) != reply.size) {
        return worker_lost(worker, reterr);
    }
    *ret = (struct rendered){bytes_of(file, reply.size), reply.illegible, reply.first_illegible};
    return err_ok();
}

void render_workers_stop(struct render_workers *w)
{
    for (size_t i = 0; w != NULL && i < w->count; i++) {
        (void)end_worker(&w->list[i]);
        (void)fclose(w->list[i].replies);
    }
    free(w);
}
