/* What the parts of the test of libconcordat share. They know the library by concordat.h alone, and
 * run in a folder that library.py has filled. */
#ifndef TESTS_INTEGRATION_CLIENTS_LIBRARY_H
#define TESTS_INTEGRATION_CLIENTS_LIBRARY_H

#include "base/require.h"
#include "clients/c/concordat.h"

#define KINDS "kinds.test"
#define TEXTS(...) ((const char *const[]){__VA_ARGS__, NULL})

enum { PATIENCE_MS = 300000 }; /* the machine may be very busy */

extern struct concordat_error *error;

/* No error is set, and the fact holds. */
#define GOOD(fact) library_good((fact), #fact, __FILE__, __LINE__)
void library_good(bool holds, const char *fact, const char *file, int line);

/* The call fails by exactly that kind, with these words in its message; clears the error. */
#define FAILS(call, kind, words) library_fails(!(call), (kind), (words), __FILE__, __LINE__)
void library_fails(bool failed, enum concordat_kind kind, const char *words, const char *file,
                   int line);

bool same(const char *a, const char *b);

struct concordat_ledger *open_patient(const char *profile, const char *as);

/* All of clients/vectors that a program can meet. */
void library_vectors(const char *folder);

/* NULL for each argument of each function. */
void library_nulls(struct concordat_ledger *l);

/* A party of the vectors whose key the library does not see. */
struct hsm {
    struct sign_key *key;
    unsigned calls;
    enum { HSM_WELL, HSM_OFF, HSM_WRONG } state;
};
struct concordat_signer *hsm_signer(struct hsm *hsm, const char *party, const char *key_file);

#endif
