/* How many parties each institution may have. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>

#include "base/limits.h"
#include "ledger/state/parties.h"

static size_t add_all(struct parties *p, char *institution)
{
    size_t added = 0;
    while (parties_room(p, bytes_text(institution))) {
        char name[64];
        (void)snprintf(name, sizeof name, "%s.%zu", institution, added++);
        (void)parties_add(
            p, &(struct party){.kind = PARTY_PLAIN, .name = name, .institution = institution});
    }
    return added;
}

static void nobody_takes_the_last_room(void **state)
{
    (void)state;
    const uint64_t seed[2] = {1, 2};
    struct parties p;
    parties_init(&p, (struct kv *)&p, seed); /* which is not asked here */
    char institutions[7][2] = {"a", "b", "c", "d", "e", "f", "g"};
    size_t most = PARTIES_MAX;
    for (size_t i = 0; i < 7; i++) {
        most /= 2;
        assert_int_equal(add_all(&p, institutions[i]), most);
        assert_int_equal(add_all(&p, institutions[i]), 0);
    }
    parties_done(&p);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(nobody_takes_the_last_room)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
