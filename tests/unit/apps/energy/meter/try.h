/* Small files as texts: what comes out of them, or what is said of them. */
#ifndef TESTS_UNIT_APPS_ENERGY_METER_TRY_H
#define TESTS_UNIT_APPS_ENERGY_METER_TRY_H

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "apps/energy/meter/meter.h"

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

#endif
