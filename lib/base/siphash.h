/* SipHash-1-3 (Aumasson, Bernstein 2012: one compression round, three finalisation rounds), for
 * hash tables whose keys may be chosen to collide. Any thread. */
#ifndef BASE_SIPHASH_H
#define BASE_SIPHASH_H

#include <stdint.h>

#include "base/bytes.h"

/* Its lower half; the seed is a secret of the process. */
uint32_t siphash(const uint64_t seed[2], struct bytes b);

#endif
