/* What all passes of the compiler share: the text, its tokens, the arena of the program, and the
 * one way to stop.
 *
 * The passes run in order: lex, parse, check (types, units, presence, authority), cost. The first
 * error ends the compilation: compile_fail writes the diagnostic and jumps to the frame of
 * rules_compile. Everything a pass builds lies in the arena, so a jump leaks nothing; and no pass
 * has to look at the results of another for failure. */
#ifndef RULES_COMPILE_H
#define RULES_COMPILE_H

#include <setjmp.h>

#include "base/arena.h"
#include "base/limits.h"
#include "rules/model/charges.h"
#include "rules/model/lex.h"
#include "rules/rules.h"

struct compile {
    const struct rules_env *env;
    struct arena *arena; /* the program's */
    struct bytes text;
    struct token *tokens;
    uint32_t token_count;
    uint32_t first_own_token;      /* in a test file, those before it are its contract's */
    struct rules_program *program; /* being built */
    struct rules_diag *diag;       /* the caller's */
    enum err_code code;            /* written before the jump */
    bool bare;       /* an expression by itself: blanks, characters and words are CEL's */
    bool bars_first; /* a read policy of a contract whose level has `first` */
    bool is_mutant;  /* its text may exceed the size limit of a contract */
    jmp_buf fail;
};

/* A change such as `<` to `<=` lengthens a contract, which may already have the greatest size. */
enum { MUTANT_BYTES_MAX = 2 * CONTRACT_BYTES_MAX };

static inline int contract_bytes_max(uint32_t level)
{
    return level >= 6 ? CONTRACT_BYTES_MAX : LEVEL_5_CONTRACT_BYTES_MAX;
}

static inline size_t compile_bytes_max(const struct compile *c)
{
    return c->is_mutant ? MUTANT_BYTES_MAX : (size_t)contract_bytes_max(c->env->level);
}

/* Whether the text may say what came with that level. */
static inline bool compile_knows(const struct compile *c, uint32_t level)
{
    return c->env->level >= level;
}

/* Whether a call of this name is the built-in `first`, unless a definition has the name. */
static inline bool compile_is_first(const struct compile *c, struct bytes name)
{
    return (compile_knows(c, 5) || c->bars_first) && bytes_equal(name, bytes_text("first"));
}

/* Ends the compilation with a message at a token (index into tokens). */
_Noreturn void compile_fail(struct compile *c, uint32_t token, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));

/* The same at an octet of the text, for the lexer. */
_Noreturn void compile_fail_at(struct compile *c, size_t offset, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));

/* Sets the line around a byte of the text, and its number and column. */
void compile_locate(struct bytes text, size_t offset, struct rules_diag *d);

/* Zeroed memory of the program; a contract that needs too much ends the compilation. */
void *compile_new(struct compile *c, size_t count, struct item_size item);

/* Counts so many items towards the memory limit without allocating them, and may end the
 * compilation too. */
void compile_charge(struct compile *c, size_t count, struct item_size item);

/* Zeroed memory that does not count towards the arena's limit. */
void *compile_uncharged(struct arena *a, size_t count, size_t size);

/* A zeroed compilation in an arena that has room for it. It is not on the stack, where the jump
 * would leave its members undefined. */
struct compile *compile_begin(struct arena *a);

/* printf into the program's memory. */
struct bytes compile_printf(struct compile *c, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));

/* A growing array of pointers in the program's memory. */
struct pointers {
    void **at;
    size_t count, capacity;
};
void compile_push(struct compile *c, struct pointers *list, void *item);

#endif
