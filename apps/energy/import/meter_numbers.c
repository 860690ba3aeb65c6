#include "apps/energy/import/meter_numbers.h"

#include <stdio.h>

#include "apps/common/directory/folder.h"
#include "apps/common/directory/list_in_force.h"
#include "apps/energy/import/member_points.h"
#include "base/mem.h"
#include "rules/host/lookup.h"

void meter_numbers_read(const char *path, const char *contract, struct points_list *ret,
                        struct findings *findings)
{
    struct findings own = {0};
    if (!member_points_read(path, contract, true, ret, &own)) {
        findings_done(&own);
        points_read(path, ret, &own);
    }
    for (const struct finding *f = own.faults; f < own.faults + own.fault_count; f++) {
        find_fault(findings, &(struct place){.file = path, .line = f->first.line},
                   bytes_text(f->detail), "%s", f->message.text);
    }
    findings_done(&own);
    for (struct meter_known *k = ret->known; k < ret->known + ret->count; k++) {
        if (k->point == NULL) {
            k->point = mem_text(k->id);
        }
    }
}

static err find_stored(struct law *law, struct folder *folder, struct list_in_force *list,
                       char ret[PATH_MAX])
{
    char organiser[PARTY_SIZE];
    char name[NAME_MAX + 1];
    const struct bytes role = rules_party_in_role(law_today(law), bytes_text("organiser"));
    (void)snprintf(organiser, sizeof organiser, "%.*s", (int)role.size, (const char *)role.data);
    TRY(in_force_find(law, folder, organiser, list));
    (void)snprintf(name, sizeof name, "%s.csv", list->stored.owner);
    if (!folder_find(folder, name, ret)) {
        return err_fail(&law->session->why, ERR_INVALID,
                        "the ledger holds no meter numbers, and no member list of %s is stored; "
                        "give it with --points FILE",
                        law->name);
    }
    return err_ok();
}

err meter_numbers_find_stored(struct law *law, const char *directory, char ret[PATH_MAX])
{
    struct folder folder = {0};
    struct list_in_force list = {0};
    err e = folder_open(directory, law->session, law->name, &folder);
    if (!failed(e)) {
        e = find_stored(law, &folder, &list, ret);
    }
    in_force_done(&list);
    folder_close(&folder);
    return e;
}
