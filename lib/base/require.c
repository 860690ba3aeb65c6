#include "base/require.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/contain.h"

static _Thread_local jmp_buf *contained;

bool contain_failure(void *ctx, void (*run)(void *ctx))
{
    jmp_buf here;
    require(contained == NULL);
    if (setjmp(here) != 0) {
        contained = NULL;
        return false;
    }
    contained = &here;
    run(ctx);
    contained = NULL;
    return true;
}

static void leave_if_contained(void)
{
    if (contained != NULL) {
        longjmp(*contained, 1);
    }
}

void require_failed(const char *fact, const char *file, int line)
{
    leave_if_contained();
    fprintf(stderr, "concordat: internal error at %s:%d: require(%s)\n", file, line, fact);
    abort();
}

void die(const char *fmt, ...)
{
    va_list ap;
    leave_if_contained();
    fputs("concordat: fatal: ", stderr);
    va_start(ap, fmt);
    vfprintf(stderr, fmt, ap);
    va_end(ap);
    fputc('\n', stderr);
    abort();
}
