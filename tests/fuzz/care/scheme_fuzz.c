/* Target: the settings file of a care scheme. An accepted one has what `care apply` relies on. */
#include "apps/care/apply/scheme_file.h"
#include "base/name.h"
#include "base/require.h"
#include "cli/template/template.h"

static void check_file(const struct scheme_file *file)
{
    int32_t day = 0;
    require(scheme_name_valid(file->name));
    require(rules_day_parse(bytes_text(file->effective), &day));
    require(file->zone != NULL && file->laws != NULL && file->funders != NULL);
    require(name_party_valid(bytes_text(file->roles[ROLE_PAYER])));
    for (const struct file_funder *f = file->funders; f != NULL; f = f->next) {
        require(name_party_valid(bytes_text(f->party))); /* it becomes the name of a folder */
        for (const struct file_entry *o = f->officers; o != NULL; o = o->next) {
            require(name_party_valid(bytes_text(o->key)));
            require(scheme_file_employer(file, o->key) == f);
            require(rules_day_parse(bytes_text(o->value), &day));
        }
    }
    for (const struct file_rate *r = file->rates; r != NULL; r = r->next) {
        require(r->amount != NULL && rules_day_parse(bytes_text(r->since), &day));
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct scheme_file *file = NULL;
    struct errtext why;
    struct arena a;
    arena_init(&a, TEMPLATE_ARENA_MAX);
    if (!failed(scheme_file_parse(bytes_of(data, size), &a, &file, &why))) {
        check_file(file);
    }
    arena_done(&a);
    return 0;
}
