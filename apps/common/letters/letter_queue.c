#include "apps/common/letters/letter_queue.h"

#include <assert.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/progress.h"
#include "base/require.h"
#include "cli/common/command.h"

enum {
    GROUP_LETTERS = 50, /* synced together; their PDF files are in memory meanwhile */
    PARALLEL_MIN = 50,  /* letters; each worker first loads the fonts, which costs about ten */
    /* One worker renders a whole print file, in a quarter of the time of its letters' own files. */
    CORES_PER_VOLUME = 4,
    FILES_BYTES_MAX = 1 << 30,
};
static_assert(OUTPUT_VOLUME_MAX % GROUP_LETTERS == 0, "a print file ends with a group");

struct waiting {
    struct issuing_plan plan;
    struct arena arena;
    const char *stem;
    bool needs_own_file; /* to be rendered by a worker */
    struct rendered own_file;
};

struct letter_queue {
    struct issuing *run;
    struct document_output *output;
    struct errtext *why;
    struct waiting *letters;
    struct document *documents; /* of the letters, in one array as a print file needs them */
    size_t count, capacity, cores;
    bool parallel; /* once it is, this process renders nothing */
    struct render_workers *own_files, *volumes;
    struct arena files; /* of one group */
    struct progress progress;
};

static size_t smaller(size_t a, size_t b)
{
    return a < b ? a : b;
}

struct letter_queue *letter_queue_new(struct issuing *run, struct document_output *output)
{
    struct letter_queue *q = mem_new(1, sizeof *q);
    *q = (struct letter_queue){.run = run,
                               .output = output,
                               .why = &run->request.law->session->why,
                               .cores = render_core_count()};
    const size_t volumes = (q->cores + CORES_PER_VOLUME - 1) / CORES_PER_VOLUME;
    q->capacity = run->request.writes ? volumes * OUTPUT_VOLUME_MAX : 1;
    q->letters = mem_resize(NULL, q->capacity, sizeof *q->letters);
    q->documents = mem_resize(NULL, q->capacity, sizeof *q->documents);
    arena_init(&q->files, FILES_BYTES_MAX);
    progress_begin(&q->progress, "letters", 0,
                   run->request.law->session->given->json || run->folder.in_job);
    return q;
}

/* The first `printed` letters go into print files. */
static err start_workers(struct letter_queue *q, size_t printed)
{
    struct render_task *tasks = mem_new(q->count, sizeof *tasks);
    size_t count = 0;
    for (size_t first = 0; first < printed; first += OUTPUT_VOLUME_MAX) {
        tasks[count++] =
            (struct render_task){&q->documents[first], smaller(printed - first, OUTPUT_VOLUME_MAX)};
    }
    err e = render_workers_start(tasks, count, q->cores, &q->volumes, q->why);
    count = 0;
    for (size_t i = 0; i < q->count; i++) {
        struct waiting *w = &q->letters[i];
        w->needs_own_file =
            w->plan.action == ISSUING_ISSUE || (output_has_separate_files(q->output) &&
                                                !issuing_reprints_file(&w->plan, &q->documents[i]));
        if (w->needs_own_file) {
            tasks[count++] = (struct render_task){&q->documents[i], 1};
        }
    }
    e = failed(e) ? e : render_workers_start(tasks, count, q->cores, &q->own_files, q->why);
    free(tasks);
    return e;
}

static err archive_letter(struct letter_queue *q, size_t index)
{
    struct waiting *w = &q->letters[index];
    struct document *d = &q->documents[index];
    if (w->needs_own_file) {
        TRY(render_workers_take(q->own_files, &q->files, &w->own_file, q->why));
        w->plan.rendered = &w->own_file;
    }
    TRY(issuing_complete(q->run, &w->plan, d, q->why));
    if (d->pdf.size > 0 && d->pdf.data != w->own_file.file.data) {
        d->pdf = arena_copy(&q->files, d->pdf); /* the next letter would overwrite it */
    }
    return err_ok();
}

static err output_letter(struct letter_queue *q, size_t index, size_t printed)
{
    const struct waiting *w = &q->letters[index];
    const struct document *d = &q->documents[index];
    if (!q->parallel) {
        return output_add(q->output, d, w->stem);
    }
    TRY(output_add_rendered(q->output, d, w->stem, w->plan.rendered));
    const size_t count = index % OUTPUT_VOLUME_MAX + 1;
    if (index >= printed || (count < OUTPUT_VOLUME_MAX && index + 1 < printed)) {
        return err_ok();
    }
    struct rendered volume;
    TRY(render_workers_take(q->volumes, &q->files, &volume, q->why));
    return output_save_volume(q->output, (struct render_task){d + 1 - count, count}, &volume);
}

/* If a letter fails, those before it are still written, and its failure is returned. */
static err write_group(struct letter_queue *q, size_t first, size_t end, size_t printed)
{
    size_t archived = first;
    err archiving = err_ok();
    arena_reset(&q->files);
    archive_group_begin(&q->run->archive);
    while (archived < end && !failed(archiving = archive_letter(q, archived))) {
        archived++;
    }
    const struct errtext cause = *q->why;
    err e = archive_group_end(&q->run->archive);
    for (size_t i = first; i < archived && !failed(e); i++) {
        e = output_letter(q, i, printed);
    }
    return failed(archiving) ? err_fail(q->why, archiving.code, "%s", cause.text) : e;
}

/* `whole`: no failure has cut the last print file short. */
static err write_waiting(struct letter_queue *q, bool whole)
{
    const size_t unfinished = whole ? 0 : q->count % OUTPUT_VOLUME_MAX;
    const size_t printed = output_has_volumes(q->output) ? q->count - unfinished : 0;
    q->parallel = q->parallel || (q->cores > 1 && q->count >= PARALLEL_MIN);
    err e = q->parallel && q->count > 0 ? start_workers(q, printed) : err_ok();
    for (size_t first = 0; first < q->count && !failed(e); first += GROUP_LETTERS) {
        e = write_group(q, first, smaller(first + GROUP_LETTERS, q->count), printed);
        if (q->count > GROUP_LETTERS) {
            progress_show(&q->progress, output_count(q->output), "");
        }
    }
    render_workers_stop(q->own_files);
    render_workers_stop(q->volumes);
    q->own_files = q->volumes = NULL;
    for (; q->count > 0; q->count--) {
        issuing_plan_done(&q->letters[q->count - 1].plan);
        arena_done(&q->letters[q->count - 1].arena);
    }
    return e;
}

static void keep_text(struct arena *a, const char **text)
{
    *text = arena_text(a, bytes_text(*text));
}

err letter_queue_add(struct letter_queue *q, struct issuing_plan *plan, const struct document *d,
                     const char *stem)
{
    require(q->count < q->capacity);
    struct waiting *w = &q->letters[q->count];
    *w = (struct waiting){.plan = *plan, .arena = *d->locale.arena, .stem = stem};
    *plan = (struct issuing_plan){.action = ISSUING_COPY};
    arena_init(d->locale.arena, w->arena.size_max);
    keep_text(&w->arena, &w->plan.id.kind);
    keep_text(&w->arena, &w->plan.id.number);
    keep_text(&w->arena, &w->plan.id.who);
    keep_text(&w->arena, &w->plan.id.facts);
    q->documents[q->count] = *d;
    q->documents[q->count].locale.arena = &w->arena;
    return ++q->count == q->capacity ? write_waiting(q, true) : err_ok();
}

err letter_queue_finish(struct letter_queue *q, err so_far)
{
    const struct errtext cause = *q->why;
    err e = write_waiting(q, !failed(so_far));
    progress_end(&q->progress, output_count(q->output), "");
    if (failed(so_far)) {
        *q->why = cause;
        e = so_far;
    }
    arena_done(&q->files);
    free(q->letters);
    free(q->documents);
    free(q);
    return e;
}
