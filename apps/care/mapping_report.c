#include "apps/care/mapping_report.h"

#include "cli/common/show.h"

void mapping_report_print(json_t *report, json_t *mapping, const struct given *g)
{
    if (mapping != NULL && given_has(g, "out")) {
        if (report == NULL) {
            report = json_object();
        }
        json_object_set(report, "mapping", mapping);
    }
    if (report != NULL) {
        show_json_line(report);
    }
}
