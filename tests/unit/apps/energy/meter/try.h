/* Small files as texts: what comes out of them, or what is said of them. */
#ifndef TESTS_UNIT_APPS_ENERGY_METER_TRY_H
#define TESTS_UNIT_APPS_ENERGY_METER_TRY_H

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "apps/energy/meter/meter.h"
#include "tests/unit/findings_print.h"

#define TRY_NOW UINT64_C(1800000000) /* January 2027 */

/* Writes a file with a name that ends so; the caller unlinks it. */
static inline char *try_file(const char *name, const char *text)
{
    static char path[256];
    char folder[] = "/tmp/concordat-try-XXXXXX";
    if (mkdtemp(folder) == NULL) {
        abort();
    }
    snprintf(path, sizeof path, "%s/%s", folder, name);
    FILE *f = fopen(path, "wb");
    if (f == NULL || fputs(text, f) < 0 || fclose(f) != 0) {
        abort();
    }
    return path;
}

static inline void try_remove(char *path)
{
    (void)unlink(path);
    *strrchr(path, '/') = '\0';
    (void)rmdir(path);
}

/* "UNIX point mWh\n..." of all readings; with faults, all findings and "FAULT " before them. */
static inline char *try_files(const char *const *paths, size_t count,
                              const struct meter_options *given)
{
    static char text[1 << 20];
    struct meter_options o = {0};
    struct meter *m;
    struct errtext why;
    struct buf out;
    if (given != NULL) {
        o = *given;
    }
    o.now_s = TRY_NOW;
    if (failed(meter_open(paths, count, &o, &m, &why))) {
        snprintf(text, sizeof text, "ERROR %s", why.text);
        return text;
    }
    buf_init(&out, sizeof text - 1);
    if (meter_faults(m) > 0) {
        findings_print(meter_findings(m), "FAULT ", &out);
    } else {
        struct meter_reading r;
        while (meter_next(m, &r)) {
            buf_printf(&out, "%lld %s %lld\n", (long long)r.start_s,
                       meter_point_at(m, r.point)->name, (long long)r.mwh);
        }
    }
    memcpy(text, out.data, out.size);
    text[out.size] = '\0';
    buf_done(&out);
    meter_free(m);
    return text;
}

static inline char *try_text(const char *name, const char *text, const struct meter_options *o)
{
    char *path = try_file(name, text);
    const char *const paths[] = {path};
    char *result = try_files(paths, 1, o);
    try_remove(path);
    return result;
}

/* "POINT mWh/share", with "-" for no share, a line a reading; then all findings. The texts are the
 * files "a" and "b", which may be NULL. */
static inline const char *try_shares(const char *a, const char *b, struct meter_options o)
{
    static char text[1 << 16];
    char names[2][256];
    const char *const paths[] = {names[0], names[1]};
    struct meter *m = NULL;
    struct errtext why;
    struct meter_reading r;
    struct buf out;
    snprintf(names[0], sizeof names[0], "%s", try_file("a", a));
    snprintf(names[1], sizeof names[1], "%s", try_file("b", b == NULL ? "" : b));
    o.now_s = TRY_NOW;
    buf_init(&out, sizeof text - 1);
    if (failed(meter_open(paths, b == NULL ? 1 : 2, &o, &m, &why))) {
        buf_printf(&out, "ERROR %s", why.text);
    } else {
        while (meter_faults(m) == 0 && meter_next(m, &r)) {
            buf_printf(&out, "%s %lld/", meter_point_at(m, r.point)->name, (long long)r.mwh);
            if (r.has_allocation) {
                buf_printf(&out, "%lld\n", (long long)r.allocated_mwh);
            } else {
                buf_put_text(&out, "-\n");
            }
        }
        findings_print(meter_findings(m), meter_faults(m) > 0 ? "FAULT " : "# ", &out);
    }
    memcpy(text, out.data, out.size);
    text[out.size] = '\0';
    buf_done(&out);
    meter_free(m);
    try_remove(names[0]);
    try_remove(names[1]);
    return text;
}

/* Whether a result of try_shares has exactly these readings, and a finding with these words. */
static inline bool try_gives(const char *result, const char *readings, const char *words)
{
    const size_t size = strlen(readings);
    const bool right = strncmp(result, readings, size) == 0 &&
                       strchr("#FE", result[size]) != NULL && strstr(result, words) != NULL;
    if (!right) {
        fprintf(stderr, "got:\n%s\n", result);
    }
    return right;
}

#endif
