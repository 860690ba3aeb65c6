/* Runs a pure computation on unverified data, so that a failed `require` or an exhausted arena ends
 * the computation instead of the process. For data whose only complete check is that computation.
 *
 * The function is left by longjmp. It must take no locks, do no I/O, change no shared state and
 * allocate only from an arena that the caller frees. Any thread. */
#ifndef BASE_CONTAIN_H
#define BASE_CONTAIN_H

/* Returns false if `run` was aborted. */
bool contain_failure(void *ctx, void (*run)(void *ctx));

#endif
