/* What must never happen, looked at after each step. All figures are kept up incrementally. */
#ifndef TESTS_SIM_PRODUCT_CHECK_H
#define TESTS_SIM_PRODUCT_CHECK_H

#include "ledger/ledger.h"
#include "storage/logstore.h"
#include "tests/sim/product/machine.h"

/* Of an epoch of the ledger, whose log is one of its own. */
struct checker *checker_new(struct world *w);
void checker_free(struct checker *c);

/* The log begins behind this entry, with so many voters. */
void checker_begin(struct checker *c, uint64_t index, uint32_t count);

/* The last entry that is durable on the machine's disk. */
void check_last(const struct machine *m, uint64_t *ret_term, uint64_t *ret_index);

/* The last committed entry of those that it has. */
uint64_t check_common(const struct machine *m);

/* The accounts of each contract sum to zero. */
void check_sums(struct machine *m);

/* A turn of the machine's loop is over. */
void check_turn(struct machine *m);

/* The machine's process is gone. */
void check_gone(struct machine *m);

/* The machine's log was opened and says this. */
void check_recovered(struct machine *m, struct logstore *log, const struct logstore_recovered *r);

/* A job was handed to the log; it was reported as durable. */
void check_submitted(struct machine *m, const struct logstore_job *job);
void check_durable(struct machine *m, const struct logstore_job *job);

/* A frame leaves for another node. */
void check_sent(struct machine *m, uint64_t to, uint8_t type, struct bytes frame);

/* The machine's node has opened its state, or another one. */
void check_state_opened(struct machine *m);

/* The node signs the head of the tree at this size. */
void check_signing(struct machine *m, uint64_t size);

/* A block was applied. */
void check_applied(struct machine *m, const struct ledger_result *result);

/* All has healed and is quiet: all nodes must be equal. */
void check_end(struct world *w);

/* All nodes are there, level and as the table wishes; or what is not well. */
bool check_is_well(const struct world *w, struct errtext *ret);

/* The last configuration that is known to be committed: bit number. */
uint32_t check_voters(const struct world *w);
uint32_t check_members(const struct world *w);

/* The entry with the last record that the machine has signed; 0: none. */
uint64_t check_signed_index(const struct machine *m);

/* Its log has lost the entries from this one on. */
void check_tail_lost(struct machine *m, uint64_t first);

/* The machine has an empty disk: nothing is expected to be there. */
void check_wiped(struct machine *m);

#endif
