#include "apps/care/apply/run.h"

#include <stdio.h>

#include "base/require.h"
#include "cli/common/show.h"
#include "rules/host/lookup.h"

void run_report(struct run *r, enum step_state state, const char *what, const char *detail)
{
    static const char *const STATES[] = {
        [STEP_PLANNED] = "planned", [STEP_DONE] = "done",           [STEP_PROPOSED] = "proposed",
        [STEP_WRITTEN] = "written", [STEP_WAITING] = "waiting",     [STEP_FAILED] = "failed",
        [STEP_KEPT] = "kept",       [STEP_UNCHECKED] = "unchecked",
    };
    r->differences += state < STEP_UNCHECKED;
    if (state == STEP_FAILED) {
        r->code = EXIT_REFUSED;
    }
    json_array_append_new(r->steps,
                          json_pack("{ss so so*}", "state", STATES[state], "what",
                                    show_text(bytes_text(what)), "detail",
                                    detail == NULL ? NULL : show_text(bytes_text(detail))));
    if (r->given->json) {
        return;
    }
    printf("%-10s %s", STATES[state], what);
    for (const char *line = detail; line != NULL && *line != '\0';) {
        const size_t size = strcspn(line, "\n");
        printf("%s%.*s", line == detail ? (size > 0 ? ": " : "") : "\n             ", (int)size,
               line);
        line += size + (line[size] == '\n');
    }
    printf("\n");
    (void)fflush(stdout);
}

static bool add_once(json_t *list, const char *text)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (strcmp(json_string_value(json_array_get(list, i)), text) == 0) {
            return false;
        }
    }
    return json_array_append_new(list, show_text(bytes_text(text))) == 0;
}

void run_warn(struct run *r, const char *text)
{
    if (add_once(r->warnings, text)) {
        report_warning("%s", text);
    }
}

void run_then(struct run *r, const char *text)
{
    (void)add_once(r->next, text);
}

void run_then_party(struct run *r, const char *party)
{
    run_then(r,
             RUN_TEXT(r, "%s runs `concordat care apply %s` with its own profile", party, r->path));
}

void run_print_summary(const struct run *r)
{
    if (r->given->json) {
        show_json_line(json_pack("{ss sI sO sO sO}", "contract", r->file->contracts[CONTRACT_CARE],
                                 "differences", (json_int_t)r->differences, "steps", r->steps,
                                 "warnings", r->warnings, "next", r->next));
        return;
    }
    if (r->differences == 0) {
        printf("Nothing to change in %s.\n", r->file->contracts[CONTRACT_CARE]);
    } else if (r->is_dry) {
        printf("\nThis was a dry run; nothing was changed.\n");
    }
    for (size_t i = 0; i < json_array_size(r->next); i++) {
        printf("%s  %zu. %s\n", i == 0 ? "\nNext:\n" : "", i + 1,
               json_string_value(json_array_get(r->next, i)));
    }
}

err run_law(struct run *r, enum care_contract contract, struct law **ret)
{
    const char *name = r->file->contracts[contract];
    const bool is_deployed = version_list_find(&r->deployed, bytes_text(name)) != NULL;
    if (is_deployed && r->laws[contract].count == 0) {
        TRY(law_load(r->session, name, &r->laws[contract]));
    }
    *ret = is_deployed ? &r->laws[contract] : NULL;
    return err_ok();
}

err run_refresh(struct run *r)
{
    for (size_t i = 0; i < CARE_CONTRACTS; i++) {
        law_done(&r->laws[i]);
        r->laws[i] = (struct law){0};
    }
    return version_list_fetch(r->session, &r->arena, &r->deployed);
}

const char *run_role_holder(struct run *r, const struct rules_program *p, enum care_role role)
{
    const struct bytes party = rules_party_in_role(p, bytes_text(CARE_ROLE_NAMES[role]));
    return party.size == 0 ? NULL : arena_text(&r->arena, party);
}

const char *run_path(struct run *r, const char *path)
{
    require(r->signer == NULL);
    const char *slash = strrchr(r->path, '/');
    return slash == NULL || path[0] == '/'
               ? path
               : RUN_TEXT(r, "%.*s/%s", (int)(slash - r->path), r->path, path);
}

const char *run_request_path(struct run *r)
{
    const char *out = given_value(r->given, "out");
    return ++r->request_files == 1 ? out : RUN_TEXT(r, "%s.%zu", out, r->request_files);
}

bool run_has_key(const struct run *r, const char *party)
{
    return r->signer != NULL ? strcmp(party, r->signer) == 0
                             : profile_key_path(&r->session->profile, party) != NULL;
}
