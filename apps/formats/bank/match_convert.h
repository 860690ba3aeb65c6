/* Bookings that have no line: those entered by hand, and all that releases up to 0.6 have made.
 *
 * The bookings of one name stand in for a line. When a statement shows that line, it is recorded
 * under their name with them as its shares, so nothing is booked twice. That converts an upgraded
 * ledger as far as its statements are imported again, and no further. */
#ifndef APPS_FORMATS_BANK_MATCH_CONVERT_H
#define APPS_FORMATS_BANK_MATCH_CONVERT_H

#include "apps/formats/bank/match.h"

/* The line of that reference, or else what stands in for it in m->lineless. */
struct bank_line *match_line_or_stand_in(struct match *m, const char *ref, int32_t day);

/* Adds m->skips to the stand-ins, and gives these their amounts. After the bookings are added. */
void match_finish_stand_ins(struct match *m);

/* Names the account's new lines, and adds the steps that set their earlier skips aside. */
void match_name_lines(struct match *m, struct line_account *account);

/* Prepares the two functions below, and must be called again when words have been taken. */
void match_index_unlinked(struct match *m);

/* The stand-in that the item may repeat if it is money of `who`, or NULL. */
const struct bank_line *match_find_entered(const struct match *m, const struct match_item *item,
                                           const char *who);

/* The same among the bookings of contracts outside this import. */
const struct match_booking *match_find_elsewhere(const struct match *m,
                                                 const struct match_item *item);

#endif
