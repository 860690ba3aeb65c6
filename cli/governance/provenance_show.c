#include "cli/governance/provenance_show.h"

#include "base/scoped.h"
#include "cli/common/command.h"
#include "cli/template/provenance.h"
#include "input/json_access.h"

static const char *const STATUS[] = {[PROVENANCE_NONE] = "none",
                                     [PROVENANCE_UNKNOWN] = "unknown",
                                     [PROVENANCE_MODIFIED] = "modified",
                                     [PROVENANCE_VERIFIED] = "verified"};

json_t *provenance_settings_json(const struct template_settings *settings, struct arena *a)
{
    json_t *list = json_array();
    for (size_t i = 0; i < settings->count; i++) {
        const struct template_setting *s = &settings->list[i];
        json_array_append_new(list, json_pack("{s:s,s:s,s:s*}", "key", setting_key(s, a), "value",
                                              setting_display(s, a), "comment", s->comment));
    }
    return list;
}

json_t *provenance_violations_json(const struct violation *first)
{
    json_t *list = json_array();
    for (const struct violation *v = first; v != NULL; v = v->next) {
        json_array_append_new(list, json_pack("{s:s,s:s,s:s}", "key", v->key, "value", v->value,
                                              "condition", v->condition));
    }
    return list;
}

static const char *policy_origin(struct bytes policy, struct bytes delivered)
{
    return policy.size == 0 ? "none" : bytes_equal(policy, delivered) ? "template" : "custom";
}

static json_t *lacks_policy_json(struct bytes policy, struct bytes delivered)
{
    return json_boolean(policy.size == 0 && delivered.size > 0);
}

/* NULL unless the contract is a delivered file, byte for byte. */
static json_t *delivered_json(struct bytes contract, struct bytes policy, struct arena *a)
{
    const struct template_source *file = template_by_hash(template_hash(contract, a));
    return file == NULL ? NULL
                        : json_pack("{s:s,s:s?,s:s,s:o}", "name", file->name, "release",
                                    file->release, "policy", policy_origin(policy, file->policy),
                                    "lacks_policy", lacks_policy_json(policy, file->policy));
}

json_t *provenance_json(struct bytes contract, struct bytes policy)
{
    SCOPED(arena) a = arena_empty(TEMPLATE_ARENA_MAX);
    struct provenance p;
    template_provenance(contract, &a, &p);
    json_t *j = json_pack("{s:s,s:b,s:o*}", "status", STATUS[p.status], "has_tests", p.has_tests,
                          "delivered", delivered_json(contract, policy, &a));
    if (p.status == PROVENANCE_VERIFIED) {
        const char *origin = policy_origin(policy, p.rendered.source.policy);
        json_object_update_new(
            j,
            json_pack("{s:s,s:I,s:s,s:o,s:s,s:s}", "template", p.template_name, "template_version",
                      (json_int_t)p.template_version, "template_hash", p.template_hash, "settings",
                      provenance_settings_json(&p.rendered.settings, &a), "merged_signers",
                      p.rendered.merged_signers, "policy", origin));
        json_object_set_new(j, "lacks_policy", lacks_policy_json(policy, p.rendered.source.policy));
        json_object_set_new(j, "violations", provenance_violations_json(p.violations));
    }
    return j;
}

static void warn_of_policy(const json_t *origin, const struct reader *r)
{
    if (strcmp(json_get_text_or_null(origin, "policy"), "custom") == 0) {
        printf("%s\n", words_text(r->language, WORD_TEMPLATE_POLICY));
    } else if (json_get_bool(origin, "lacks_policy")) {
        printf("%s\n", words_text(r->language, WORD_TEMPLATE_NO_POLICY));
    }
}

static void print_verified(const json_t *p, const struct reader *r)
{
    const json_t *settings = json_object_get(p, "settings");
    const json_int_t version = json_get_int(p, "template_version");
    printf("\n%s\n",
           TOLD(r, WORD_TEMPLATE_VERIFIED, json_get_text_or_null(p, "template"),
                reader_number(r, (uint64_t)version), reader_number(r, json_array_size(settings))));
    JSON_EACH (s, settings) {
        printf("  %s: %s\n", json_get_text_or_null(s, "key"), json_get_text_or_null(s, "value"));
    }
    const json_t *violations = json_object_get(p, "violations");
    JSON_EACH (v, violations) {
        printf("%s\n",
               TOLD(r, WORD_TEMPLATE_VIOLATION, json_get_text_or_null(v, "key"),
                    json_get_text_or_null(v, "value"), json_get_text_or_null(v, "condition")));
    }
    if (json_get_text_or_null(p, "merged_signers")[0] != '\0') {
        printf("%s\n", TOLD(r, WORD_TEMPLATE_SIGNERS, json_get_text_or_null(p, "merged_signers")));
    }
    warn_of_policy(p, r);
}

static void print_delivered(const json_t *file, const struct reader *r)
{
    const char *name = json_get_text_or_null(file, "name");
    const char *release = json_get_text_or_null(file, "release");
    printf("\n%s\n", release == NULL ? TOLD(r, WORD_BUNDLED_CURRENT, name)
                                     : TOLD(r, WORD_BUNDLED_EARLIER, name, release));
    warn_of_policy(file, r);
}

bool provenance_print(const json_t *provenance, const struct reader *r)
{
    const char *status = json_get_text_or_null(provenance, "status");
    if (strcmp(status, STATUS[PROVENANCE_VERIFIED]) == 0) {
        print_verified(provenance, r);
        return true;
    }
    if (json_object_get(provenance, "delivered") != NULL) {
        print_delivered(json_object_get(provenance, "delivered"), r);
    } else if (strcmp(status, STATUS[PROVENANCE_MODIFIED]) == 0) {
        printf("\n%s\n", words_text(r->language, WORD_TEMPLATE_MODIFIED));
    } else if (strcmp(status, STATUS[PROVENANCE_UNKNOWN]) == 0) {
        printf("\n%s\n", words_text(r->language, WORD_TEMPLATE_UNKNOWN));
    } else if (!json_get_bool(provenance, "has_tests")) {
        printf("\n%s\n", words_text(r->language, WORD_UNTESTED));
    }
    return false;
}

static const char *policy_words(const json_t *origin)
{
    const char *policy = json_get_text_or_null(origin, "policy");
    return strcmp(policy, "template") == 0 ? "with its read policy"
           : strcmp(policy, "none") == 0   ? "without a read policy"
                                           : "but with ANOTHER read policy";
}

static void complain_of_verified(const json_t *p)
{
    const json_t *settings = json_object_get(p, "settings");
    const json_t *violations = json_object_get(p, "violations");
    report_progress(
        "  verified: template %s version %lld, %s; settings:", json_get_text_or_null(p, "template"),
        (long long)json_get_int(p, "template_version"), policy_words(p));
    JSON_EACH (s, settings) {
        report_progress("    %s: %s", json_get_text_or_null(s, "key"),
                        json_get_text_or_null(s, "value"));
    }
    JSON_EACH (v, violations) {
        report_warning("  %s is %s, which violates %s", json_get_text_or_null(v, "key"),
                       json_get_text_or_null(v, "value"), json_get_text_or_null(v, "condition"));
    }
    if (json_get_text_or_null(p, "merged_signers")[0] != '\0') {
        report_progress("  one party signs in two roles for: %s",
                        json_get_text_or_null(p, "merged_signers"));
    }
}

void provenance_complain(const json_t *provenance)
{
    const char *status = json_get_text_or_null(provenance, "status");
    const json_t *file = json_object_get(provenance, "delivered");
    if (strcmp(status, STATUS[PROVENANCE_VERIFIED]) == 0) {
        complain_of_verified(provenance);
    } else if (file != NULL) {
        report_progress("  verified: the delivered contract %s, %s",
                        json_get_text_or_null(file, "name"), policy_words(file));
    } else if (strcmp(status, STATUS[PROVENANCE_MODIFIED]) == 0) {
        report_warning("  it differs from the template that it names");
    } else if (strcmp(status, STATUS[PROVENANCE_UNKNOWN]) == 0) {
        report_progress("  not verified: this release lacks the template that it names");
    }
}
