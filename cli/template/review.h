/* What a user should read before proposing a rendered contract. */
#ifndef CLI_TEMPLATE_REVIEW_H
#define CLI_TEMPLATE_REVIEW_H

#include "cli/template/build.h"

/* Appends a line for each default that is worth checking, and one for merged signers. */
void template_notes(const struct contract_template *t, const struct template_build *built,
                    struct buf *out);

/* The first events of the template's first test, run with the user's parties, currency and terms,
 * and the resulting changes of balances. Nothing if the template has no test. Returns a warning if
 * an event faults, otherwise NULL. */
const char *template_example(const struct contract_template *t, const struct template_build *built,
                             struct buf *out);

/* `program` is the contract with the example; the views last for the call. */
typedef void template_example_step(void *ctx, const struct rules_program *program,
                                   const struct rules_event *event, const struct rules_out *result);

/* The same events for a compiled contract. None unless it is a delivered template, or verifiably
 * rendered from one, and the example fits its settings. */
void template_example_of(const struct rules_program *program, template_example_step *on_step,
                         void *ctx);

#endif
