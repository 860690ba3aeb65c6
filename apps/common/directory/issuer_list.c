#include "apps/common/directory/issuer_list.h"

#include <stdio.h>
#include <stdlib.h>

#include "cli/common/command.h"
#include "cli/common/findings_report.h"

int issuer_list_load(const struct issuer_list_request *request, struct issuer_list *ret)
{
    char name[PATH_MAX];
    struct findings findings = {0};
    *ret = (struct issuer_list){
        .owner = request->issuer, .changed = json_array(), .shared = json_array()};
    snprintf(name, sizeof name, "%s.csv", request->issuer);
    if (request->path != NULL) {
        snprintf(ret->path, sizeof ret->path, "%s", request->path);
    } else if (request->folder->in_job || !folder_find(request->folder, name, ret->path)) {
        return EXIT_DONE;
    }
    ret->found = true;
    people_read(ret->path, request->law->name, &ret->people, &findings);
    people_bind_roles(&ret->people, request->law->programs[0]);
    return findings_report(&findings) ? EXIT_DONE : EXIT_USAGE;
}

struct account_status issuer_list_account(const struct issuer_list *list, const char *party)
{
    return (struct account_status){.state = ACCOUNT_PAYABLE};
}

void issuer_list_warn(const struct issuer_list *list)
{
}

void issuer_list_done(struct issuer_list *list)
{
    people_done(&list->people);
    free(list->accounts);
    json_decref(list->changed);
    json_decref(list->shared);
    *list = (struct issuer_list){0};
}

err issuer_list_is_registered(struct law *law, const char *issuer, bool *ret)
{
    *ret = false;
    return err_ok();
}
