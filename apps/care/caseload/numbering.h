/* Whose numbers a file has. A number becomes a name behind its funder's party, and that name stays
 * after a merger or a handover. So a successor has several series, whose numbers may be equal. */
#ifndef APPS_CARE_CASELOAD_NUMBERING_H
#define APPS_CARE_CASELOAD_NUMBERING_H

#include "apps/care/caseload/columns.h"
#include "base/arena.h"
#include "base/err.h"

struct law;

struct numbering {
    const char **funders; /* whose numbers the file may have */
    size_t count;
    const char **strangers; /* the scheme's other funders */
    size_t stranger_count;
    const char *successor; /* who has taken this funder over, or NULL */
};

/* The funder that `funder` is today, and all that it has taken over. The result is in the arena.
 * Fails with DENIED, TIMEOUT or INVALID. */
err numbering_read(const struct law *care, const char *funder, struct arena *a,
                   struct numbering *ret) ERR_MUST_USE;

bool numbering_has(const struct numbering *n, const char *funder);

/* "dam.wmo, oss.wmo". */
const char *numbering_text(const struct numbering *n, struct arena *a);

struct number_search {
    enum case_subject subject;
    struct bytes number;
    bool (*exists)(const void *ctx, enum case_subject subject, const char *name);
    const void *ctx;
    const char *name, *funder; /* of the last one that was found; the name is in the arena */
};

/* Returns how many of the funders have the number. */
size_t numbering_find(const struct numbering *n, struct number_search *search, struct arena *a);

/* Whether the number is this name in the series of one of the funders. */
bool numbering_means(const struct numbering *n, enum case_subject subject, const char *number,
                     const char *name, struct arena *a);

/* Whether a full name is from the series of one of the funders. */
bool numbering_is_own(const struct numbering *n, enum case_subject subject, const char *name,
                      struct arena *a);

/* Whether a full name is from the series of one of the strangers. */
bool numbering_is_strange(const struct numbering *n, enum case_subject subject, const char *name,
                          struct arena *a);

#endif
