/* Compares the treasurer's books in import_property.c with what truly happened.
 *
 * 1. No movement is recorded twice, and a repeated import changes nothing.
 * 2. The first balance, the lines and the gap add up to the latest balance. office.c checks that
 *    each line is assigned in full or waits.
 * 3. Overlapping downloads miss nothing.
 * 4. No key assigns an order, a return or a fee to the wrong party.
 * 5. Nobody is debited after a recorded objection or for more than she owes, unless one of her
 *    lines is misassigned or unidentified. The export is played here, from the ledger and from what
 *    waits.
 * 6. One complete file and the right decisions make every debt right. */
#ifndef TESTS_UNIT_APPS_FORMATS_BANK_INVARIANTS_H
#define TESTS_UNIT_APPS_FORMATS_BANK_INVARIANTS_H

#include "tests/unit/apps/formats/bank/world.h"

enum { LINES_MAX = 2048, FILES_MAX = 128, BEFORE_ALL = -LINE_WEEK };

struct treasurer {
    uint64_t seed;
    struct world world;
    struct office office;
    const struct source *source;
    bool is_careful; /* she always overlaps her downloads, and never filters them */
    int now, downloaded;
    struct file files[FILES_MAX];
    size_t file_count;
    const struct row *rows[LINES_MAX]; /* of each line */
    int noticed[LINES_MAX];            /* the day on which she sees that it is misassigned, or 0 */
    int released[MEMBERS];             /* the day of her new mandate */
    bool is_named[PAYERS];             /* by what waits */
};

/* Fails the test with the seed, unless the invariant holds. */
void demand(const struct treasurer *t, bool holds, const char *invariant);

void check_lines(const struct treasurer *t);
void check_nothing_is_missing(struct treasurer *t);

/* Of the shares from that one on. Returns how many transfers a key has given to the wrong
 * member. */
size_t check_keys(const struct treasurer *t, size_t first_share);

const struct row *row_of(const struct treasurer *t, const struct office_line *line);
bool is_misassigned(const struct treasurer *t, const struct office_line *line);

/* The booking that the line returns, or NULL. */
struct match_booking *returned_by(const struct treasurer *t, const struct office_line *line);

/* Whether a return for that reason, which may be NULL, holds nobody. */
bool is_retried(const char *reason);

/* By a recorded line that is not misassigned. */
bool has_objected(const struct treasurer *t, int who);

/* Whether a transfer of hers is not assigned to her, or she has somebody else's share. */
bool is_in_doubt(const struct treasurer *t, int who);

/* Without `counts_all`, only as far as the office can know it. */
int64_t true_debt(const struct treasurer *t, int who, bool counts_all);

#endif
