#include "tests/reference/builtin.h"

#include "rules/eval/eval.h"

enum rules_fault reference_builtin(const struct rules_program *p, struct arena *arena,
                                   const struct node *call, const struct value *args,
                                   struct value *ret)
{
    static struct machine m; /* not automatic: it is read after longjmp */
    m = (struct machine){.p = p, .arena = arena, .fault = RULES_FAULT_NONE};
    if (setjmp(m.stop) == 0) {
        call->ref.builtin->apply(&m, call, args, ret);
    }
    return m.fault;
}
