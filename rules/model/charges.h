/* What each structure counts towards the memory limit of a compilation. Ledgers record which
 * contracts exceed that limit, so a charge never changes, however its structure does. The charges
 * are the sizes that release 0.6 had on x86-64. */
#ifndef RULES_MODEL_CHARGES_H
#define RULES_MODEL_CHARGES_H

#include <stddef.h>
#include <stdint.h>

struct item_size {
    size_t allocated, charged;
};

struct block;
struct bytes;
struct compile;
struct definition;
struct emitted;
struct event;
struct fact;
struct family;
struct field;
struct local;
struct measure;
struct node;
struct party;
struct path;
struct policy_assertion;
struct policy_rule;
struct policy_statement;
struct policy_target;
struct record;
struct rules_policy;
struct rules_subject;
struct slot_facts;
struct step;
struct stmt;
struct table;
struct tally;
struct term;
struct term_value;
struct test;
struct token;
struct type;
struct value;

/* clang-format off */
#define CHARGE_OF(item)                                                                            \
    _Generic((typeof(item) *)NULL,                                                                 \
        char *: 1,                                                                                 \
        uint8_t *: 1,                                                                              \
        bool *: 1,                                                                                 \
        uint32_t *: 4,                                                                             \
        void **: 8,                                                                                \
        struct node **: 8,                                                                         \
        const struct node **: 8,                                                                   \
        struct stmt **: 8,                                                                         \
        struct block *: 16,                                                                        \
        struct bytes *: 16,                                                                        \
        struct compile *: 272,                                                                     \
        struct definition *: 56,                                                                   \
        struct emitted *: 8224,                                                                    \
        struct event *: 216,                                                                       \
        struct fact *: 32,                                                                         \
        struct family *: 176,                                                                      \
        struct field *: 32,                                                                        \
        struct local *: 56,                                                                        \
        struct measure *: 160,                                                                     \
        struct node *: 256,                                                                        \
        struct party *: 40,                                                                        \
        struct path *: 568,                                                                        \
        struct policy_assertion *: 272,                                                            \
        struct policy_rule *: 352,                                                                 \
        struct policy_statement *: 64,                                                             \
        struct policy_target *: 72,                                                                \
        struct record *: 32,                                                                       \
        struct rules_policy *: 176,                                                                \
        struct rules_subject *: 40,                                                                \
        struct slot_facts *: 16,                                                                   \
        struct step *: 184,                                                                        \
        struct stmt *: 448,                                                                        \
        struct table *: 152,                                                                       \
        struct tally *: 48,                                                                        \
        struct term *: 56,                                                                         \
        struct term_value *: 64,                                                                   \
        struct test *: 48,                                                                         \
        struct token *: 56,                                                                        \
        struct type *: 192,                                                                        \
        struct value *: 32)
/* clang-format on */

/* Takes a type or an expression, as sizeof does. One without a charge does not compile. */
#define ITEM_SIZE(item) ((struct item_size){sizeof(item), CHARGE_OF(item)})

#endif
