/* Comparisons for qsort and bsearch. */
#ifndef BASE_COMPARE_H
#define BASE_COMPARE_H

#include <string.h>

/* Orders an array of C strings by their bytes. */
static inline int compare_texts(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

#endif
