/* Composed letters wait here, so that all cores render them and the archive syncs them in groups.
 * They are archived and written in their order, with the same bytes as one at a time. A letter is
 * written only after its archived copy is durable.
 *
 * Reasons of failures are in the session's `why`. */
#ifndef APPS_COMMON_LETTERS_LETTER_QUEUE_H
#define APPS_COMMON_LETTERS_LETTER_QUEUE_H

#include "apps/common/letters/document_output.h"
#include "apps/common/letters/issuing.h"

struct letter_queue;

/* Both outlive the queue, and nothing else adds to the output. */
struct letter_queue *letter_queue_new(struct issuing *run, struct document_output *output);

/* Takes over the plan and the arena of the document's locale, and leaves both empty. `stem` is in
 * that arena. A full queue is written; this fails like issuing_complete and output_add. */
err letter_queue_add(struct letter_queue *q, struct issuing_plan *plan, const struct document *d,
                     const char *stem) ERR_MUST_USE;

/* Writes the letters that wait, and frees the queue. If `so_far` is a failure, it is returned, and
 * the unfinished print file is left out. */
err letter_queue_finish(struct letter_queue *q, err so_far) ERR_MUST_USE;

#endif
