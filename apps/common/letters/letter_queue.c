#include "apps/common/letters/letter_queue.h"

#include <assert.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/progress.h"
#include "base/require.h"
#include "base/scoped.h"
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
    struct queued_letter letter;
    struct arena arena;
    bool needs_own_file; /* to be rendered by a worker */
    struct rendered own_file;
};

struct letter_queue {
    struct letter_queue_options options;
    struct waiting *letters;
    struct document *in_print; /* copies without attachments, in one array as a print file needs */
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

struct letter_queue *letter_queue_new(const struct letter_queue_options *options)
{
    const struct issuing *run = options->run;
    struct letter_queue *q = mem_new(1, sizeof *q);
    require(run == NULL || options->why == &run->request.law->session->why);
    *q = (struct letter_queue){.options = *options, .cores = render_core_count()};
    const size_t volumes = (q->cores + CORES_PER_VOLUME - 1) / CORES_PER_VOLUME;
    q->capacity = run == NULL || run->request.writes ? volumes * OUTPUT_VOLUME_MAX : 1;
    q->letters = mem_resize(NULL, q->capacity, sizeof *q->letters);
    q->in_print = mem_resize(NULL, q->capacity, sizeof *q->in_print);
    arena_init(&q->files, FILES_BYTES_MAX);
    progress_begin(&q->progress, options->unit, 0,
                   run == NULL || run->request.law->session->given->json || run->folder.in_job);
    return q;
}

static struct render_task own_task(const struct queued_letter *letter)
{
    return (struct render_task){letter->documents, letter->count};
}

static bool needs_own_file(const struct letter_queue *q, const struct queued_letter *letter)
{
    const struct issuing_plan *plan = letter->plan;
    if (plan != NULL && plan->action == ISSUING_ISSUE) {
        return true;
    }
    return output_has_separate_files(q->options.output) &&
           (plan == NULL || !issuing_reprints_file(plan, letter->documents));
}

/* The first `printed` letters go into print files. */
static err start_workers(struct letter_queue *q, size_t printed)
{
    struct errtext *why = q->options.why;
    SCOPED_FREE struct render_task *tasks = mem_new(q->count, sizeof *tasks);
    size_t count = 0;
    for (size_t first = 0; first < printed; first += OUTPUT_VOLUME_MAX) {
        tasks[count++] =
            (struct render_task){&q->in_print[first], smaller(printed - first, OUTPUT_VOLUME_MAX)};
    }
    err e = render_workers_start(tasks, count, q->cores, &q->volumes, why);
    count = 0;
    for (struct waiting *w = q->letters; w < q->letters + q->count; w++) {
        w->needs_own_file = needs_own_file(q, &w->letter);
        if (w->needs_own_file) {
            tasks[count++] = own_task(&w->letter);
        }
    }
    TRY(e);
    return render_workers_start(tasks, count, q->cores, &q->own_files, why);
}

/* Without workers, the archive and the output render a single document themselves. */
static err take_own_file(struct letter_queue *q, struct waiting *w)
{
    if (w->needs_own_file) {
        TRY(render_workers_take(q->own_files, &q->files, &w->own_file, q->options.why));
    } else if (w->letter.count > 1 && needs_own_file(q, &w->letter)) {
        TRY(render_here(own_task(&w->letter), &q->files, &w->own_file, q->options.why));
    }
    if (w->letter.count > 1) { /* the attachments' originals report a missing font */
        w->letter.documents->pdf = w->own_file.file;
    }
    return err_ok();
}

static const struct rendered *own_file_of(const struct waiting *w)
{
    return w->needs_own_file ? &w->own_file : NULL;
}

static err archive_letter(struct letter_queue *q, struct waiting *w)
{
    struct issuing_plan *plan = w->letter.plan;
    struct document *d = w->letter.documents;
    TRY(take_own_file(q, w));
    if (plan == NULL) {
        return err_ok();
    }
    plan->rendered = own_file_of(w);
    const err e = issuing_complete(q->options.run, plan, d, q->options.why);
    plan->rendered = NULL;
    if (d->pdf.size > 0 && d->pdf.data != w->own_file.file.data) {
        d->pdf = arena_copy(&q->files, d->pdf); /* the next letter would overwrite it */
    }
    return e;
}

static err output_letter(struct letter_queue *q, size_t index, size_t printed)
{
    struct document_output *output = q->options.output;
    const struct waiting *w = &q->letters[index];
    const struct document *d = w->letter.documents;
    if (!q->parallel) {
        return output_add(output, d, w->letter.stem);
    }
    TRY(output_add_rendered(output, d, w->letter.stem, own_file_of(w)));
    const size_t count = index % OUTPUT_VOLUME_MAX + 1;
    if (index >= printed || (count < OUTPUT_VOLUME_MAX && index + 1 < printed)) {
        return err_ok();
    }
    struct rendered volume;
    TRY(render_workers_take(q->volumes, &q->files, &volume, q->options.why));
    q->in_print[index].pdf = d->pdf; /* a print file of one letter is the letter as issued */
    return output_save_volume(output, (struct render_task){&q->in_print[index + 1 - count], count},
                              &volume);
}

/* If a letter fails, those before it are still written, and its failure is returned. */
static err write_group(struct letter_queue *q, size_t first, size_t end, size_t printed)
{
    const struct letter_queue_options *o = &q->options;
    size_t archived = first;
    err archiving = err_ok();
    arena_reset(&q->files);
    if (o->run != NULL) {
        archive_group_begin(&o->run->archive);
    }
    while (archived < end && !failed(archiving = archive_letter(q, &q->letters[archived]))) {
        archived++;
    }
    const struct errtext cause = *o->why;
    err e = o->run == NULL ? err_ok() : archive_group_end(&o->run->archive);
    for (size_t i = first; i < archived && !failed(e); i++) {
        e = output_letter(q, i, printed);
        if (!failed(e) && o->on_written != NULL) {
            e = o->on_written(o->ctx, &q->letters[i].letter);
        }
    }
    return failed(archiving) ? err_fail(o->why, archiving.code, "%s", cause.text) : e;
}

/* `whole`: no failure has cut the last print file short. */
static err write_waiting(struct letter_queue *q, bool whole)
{
    const size_t unfinished = whole ? 0 : q->count % OUTPUT_VOLUME_MAX;
    const size_t printed = output_has_volumes(q->options.output) ? q->count - unfinished : 0;
    q->parallel = q->parallel || (q->cores > 1 && q->count >= PARALLEL_MIN);
    err e = q->parallel && q->count > 0 ? start_workers(q, printed) : err_ok();
    for (size_t first = 0; first < q->count && !failed(e); first += GROUP_LETTERS) {
        e = write_group(q, first, smaller(first + GROUP_LETTERS, q->count), printed);
        if (q->count > GROUP_LETTERS) {
            progress_show(&q->progress, output_count(q->options.output), "");
        }
    }
    render_workers_stop(q->own_files);
    render_workers_stop(q->volumes);
    q->own_files = q->volumes = NULL;
    for (; q->count > 0; q->count--) {
        struct waiting *w = &q->letters[q->count - 1];
        if (q->options.frees_plans) {
            issuing_plan_done(w->letter.plan);
        }
        arena_done(&w->arena);
    }
    return e;
}

err letter_queue_add(struct letter_queue *q, const struct queued_letter *letter)
{
    require(q->count < q->capacity);
    require(letter->count == 1 || (letter->count > 1 && letter->plan == NULL));
    struct arena *arena = letter->documents->locale.arena;
    struct waiting *w = &q->letters[q->count];
    *w = (struct waiting){.letter = *letter, .arena = *arena};
    arena_init(arena, w->arena.size_max);
    for (size_t i = 0; i < letter->count; i++) {
        letter->documents[i].locale.arena = &w->arena;
    }
    q->in_print[q->count] = *letter->documents;
    return ++q->count == q->capacity ? write_waiting(q, true) : err_ok();
}

err letter_queue_finish(struct letter_queue *q, err so_far)
{
    const struct errtext cause = *q->options.why;
    err e = write_waiting(q, !failed(so_far));
    progress_end(&q->progress, output_count(q->options.output), "");
    if (failed(so_far)) {
        *q->options.why = cause;
        e = so_far;
    }
    arena_done(&q->files);
    free(q->letters);
    free(q->in_print);
    free(q);
    return e;
}
