/* OpenSSL's random numbers, from a seed. Keys and certificates decide the ledger's ID, and so the
 * bytes of every request; with other bytes, a log entry can compress to another size. */
#ifndef TESTS_SIM_PRODUCT_SEAM_RAND_H
#define TESTS_SIM_PRODUCT_SEAM_RAND_H

#include <stdint.h>

void seam_rand_seed(uint64_t seed);

#endif
