/* A proposal in everyday words. The texts are those of the council's pages,
 * pages/words/proposals.tsv, whose comments say which row applies. Results live in the reader's
 * arena. */
#ifndef CLI_GOVERNANCE_SENTENCES_H
#define CLI_GOVERNANCE_SENTENCES_H

#include "cli/common/i18n.h"
#include "proto/service.h"

enum { SENTENCES_MAX = 5 };

struct sentences {
    const char *list[SENTENCES_MAX];
    size_t count;
};

/* Returns what the proposal asks for, or NULL if only a newer release knows its action or
 * setting. */
const char *sentences_title(const struct proposal_shown *p, const struct reader *r);

/* What holds after it and before it, and what cannot be undone. */
struct sentences sentences_change(const struct proposal_shown *p, const struct reader *r);

enum host_warning {
    HOST_WARNING_NEW,         /* a node would give the institution all data */
    HOST_WARNING_MOST_VOTERS, /* it could commit alone */
};

const char *sentences_host_warning(enum host_warning warning, struct bytes institution,
                                   const struct reader *r);

/* The same in English, on standard error. */
void sentences_warn(enum host_warning warning, struct bytes institution);

/* How it is decided, as far as the node has stated that. */
struct sentences sentences_rule(const struct proposal_shown *p, const struct reader *r);

#endif
