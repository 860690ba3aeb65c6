/* Renders documents as PDF files, in this process or in several others at once. */
#ifndef APPS_FORMATS_DOCUMENT_RENDER_H
#define APPS_FORMATS_DOCUMENT_RENDER_H

#include "apps/formats/document/document.h"
#include "base/err.h"

/* The documents of one file; at least one. */
struct render_task {
    const struct document *documents;
    size_t count;
};

struct rendered {
    struct bytes file;
    size_t illegible;       /* documents with a character that no installed font has */
    size_t first_illegible; /* the index of the first in its task */
};

/* The file is in the arena. IO. */
err render_here(struct render_task task, struct arena *a, struct rendered *ret,
                struct errtext *reterr) ERR_MUST_USE;

/* How many workers are useful: the cores that this process may use, up to a limit. */
size_t render_core_count(void);

struct render_workers;

/* Forks at most `worker_count` processes, which render the tasks as they are now. Each waits while
 * its files are not taken. Threads would share Cairo's font caches, which are not safe for that.
 * This process must not have rendered anything, since Pango's threads do not survive a fork. The
 * caller stops *ret, also after a failure. IO. */
err render_workers_start(const struct render_task *tasks, size_t task_count, size_t worker_count,
                         struct render_workers **ret, struct errtext *reterr) ERR_MUST_USE;

/* Waits for the next task's file, which is put in the arena. IO, also if its worker has died. */
err render_workers_take(struct render_workers *w, struct arena *a, struct rendered *ret,
                        struct errtext *reterr) ERR_MUST_USE;

/* Ends the processes, whether they are done or not. Accepts NULL. */
void render_workers_stop(struct render_workers *w);

#endif
