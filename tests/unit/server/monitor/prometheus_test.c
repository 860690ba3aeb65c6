/* Prometheus' text format: labels of any text, and histograms that add up. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "server/monitor/prometheus.h"

static void expect(struct buf *b, const char *text)
{
    if (!bytes_equal(buf_bytes(b), bytes_text(text))) {
        fail_msg("not '%s' but '%.*s'", text, (int)b->size, (const char *)b->data);
    }
    buf_clear(b);
}

static void samples_are_as_prometheus_reads_them(void **state)
{
    const struct label labels[] = {{"a", bytes_text("x\"y\\z\n")}, {"b", bytes_text("")}};
    struct buf b;
    buf_init(&b, 4096);
    prometheus_family(&b, "up", "gauge", "It is up.");
    expect(&b, "# HELP up It is up.\n# TYPE up gauge\n");
    prometheus_sample(&b, "up", NULL, 0, 1);
    expect(&b, "up 1\n");
    prometheus_sample(&b, "up", labels, 2, -0.25);
    expect(&b, "up{a=\"x\\\"y\\\\z\\n\",b=\"\"} -0.25\n");
    prometheus_sample(&b, "height", NULL, 0, 123456789012345.0);
    expect(&b, "height 123456789012345\n");
    buf_done(&b);
}

static void histograms_count_up(void **state)
{
    const struct label method = {"method", bytes_text("Submit")};
    struct latency_buckets took = {.sum_ns = 0};
    struct buf b;
    buf_init(&b, 4096);
    latency_count(&took, 400000);
    latency_count(&took, 3000000);
    latency_count(&took, UINT64_C(20000000000));
    prometheus_latency(&b, "t", &method, 1, &took);
    buf_put_u8(&b, '\0');
    const char *text = (const char *)b.data;
    static const char *const lines[] = {
        "t_bucket{method=\"Submit\",le=\"0.00025\"} 0\n",
        "t_bucket{method=\"Submit\",le=\"0.0005\"} 1\n",
        "t_bucket{method=\"Submit\",le=\"0.0025\"} 1\n",
        "t_bucket{method=\"Submit\",le=\"0.005\"} 2\n",
        "t_bucket{method=\"Submit\",le=\"10\"} 2\n",
        "t_bucket{method=\"Submit\",le=\"+Inf\"} 3\n",
        "t_sum{method=\"Submit\"} 20.0034\n",
        "t_count{method=\"Submit\"} 3\n",
    };
    for (size_t i = 0; i < sizeof lines / sizeof *lines; i++) {
        text = strstr(text, lines[i]);
        assert_non_null(text);
    }
    buf_clear(&b);
    prometheus_latency(&b, "t", NULL, 0, &took);
    buf_put_u8(&b, '\0');
    assert_non_null(strstr((const char *)b.data, "t_bucket{le=\"0.0005\"} 1\n"));
    buf_done(&b);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(samples_are_as_prometheus_reads_them),
        cmocka_unit_test(histograms_count_up),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
