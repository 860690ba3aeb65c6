/* Composed letters and invoices wait here, so that all cores render them and the archive syncs them
 * in groups. They are archived and written in their order, with the same bytes as one at a time. A
 * letter is written only after its archived copy is durable. */
#ifndef APPS_COMMON_LETTERS_LETTER_QUEUE_H
#define APPS_COMMON_LETTERS_LETTER_QUEUE_H

#include "apps/common/letters/document_output.h"
#include "apps/common/letters/issuing.h"

struct queued_letter {
    /* The letter, then any attachments. These are only in its own PDF file, not in a print file. */
    struct document *documents;
    size_t count;
    const char *stem;
    struct issuing_plan *plan; /* NULL: it is not archived, such as a draft */
};

struct letter_queue_options {
    struct issuing *run;            /* NULL if no letter has a plan */
    struct document_output *output; /* nothing else adds to it */
    struct errtext *why;            /* the output's, and with a run that of its session */
    const char *unit;               /* of the progress: "letters" */
    bool frees_plans;               /* else they outlive the queue */
    /* Optional. Writes a letter's further files, after the output has written its own. */
    err (*on_written)(void *ctx, const struct queued_letter *letter);
    void *ctx;
};

struct letter_queue;

/* What the options point to outlives the queue. */
struct letter_queue *letter_queue_new(const struct letter_queue_options *options);

/* Takes over the arena of the documents' locale, which holds them and the stem, and leaves it
 * empty. A full queue is written; this fails like issuing_complete and output_add. */
err letter_queue_add(struct letter_queue *q, const struct queued_letter *letter) ERR_MUST_USE;

/* Writes the letters that wait, and frees the queue. If `so_far` is a failure, it is returned, and
 * the unfinished print file is left out. */
err letter_queue_finish(struct letter_queue *q, err so_far) ERR_MUST_USE;

#endif
