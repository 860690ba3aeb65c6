/* Compares an untrusted bank file, line by line, with one that pain_write has made. */
#ifndef APPS_FORMATS_BANK_PAIN_COMPARE_H
#define APPS_FORMATS_BANK_PAIN_COMPARE_H

#include "base/bytes.h"

struct pain_difference {
    size_t line;           /* of the untrusted file, from 1 */
    size_t payment;        /* of the expected file, from 1; 0: before the first */
    struct bytes expected; /* a view of the line; empty at the end of the file */
};

/* True if they differ at most in indentation, time of creation, remittance texts and amendments of
 * mandates. None of these decides where money goes. */
bool pain_compare(struct bytes expected, struct bytes actual, struct pain_difference *ret);

#endif
