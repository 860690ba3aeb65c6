/* With --index: after all crashes, snapshots, repairs and prunings, the row index finds each row by
 * each of its texts. */
#ifndef TESTS_SIM_PRODUCT_CHECK_INDEX_H
#define TESTS_SIM_PRODUCT_CHECK_INDEX_H

struct machine;

void check_index(struct machine *m);

#endif
