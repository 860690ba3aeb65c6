/* The test runner of contracts, for tests with assertions of another kind. */
#ifndef RULES_TOOLS_TEST_RUN_H
#define RULES_TOOLS_TEST_RUN_H

#include "rules/eval/eval.h"

/* Decides the `then` steps that have no value. */
struct test_assertions {
    /* NULL if the step holds, else the reason. The machine has the test's state and time. */
    const char *(*check)(const void *ctx, struct machine *m, const struct step *step);
    const void *ctx;
};

/* As rules_test_run. */
void test_run_with(const struct rules_program *program, size_t index,
                   const struct test_assertions *assertions, int64_t *steps,
                   struct rules_test_result *ret);

/* Receives each event or timer and its result; returns false to stop. */
typedef bool test_observer(void *ctx, const struct rules_event *event, const struct rules_out *out);

/* Runs a test as an example: without its `then` steps and the events that it expects to fail. */
void test_replay(const struct rules_program *program, size_t index, test_observer *observer,
                 void *ctx);

#endif
