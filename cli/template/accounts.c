#include "cli/template/accounts.h"

#include <string.h>

#include "input/iban.h"

static bool is_account(const struct template_setting *s)
{
    if (s->kind != SETTING_TERM) {
        return false;
    }
    const char *last_break = strrchr(s->name, '_');
    return strcmp(last_break == NULL ? s->name : last_break + 1, "iban") == 0;
}

/* A term such as `needs_iban` is a switch. */
static bool states_account(const char *text)
{
    return text[0] != '\0' && strcmp(text, "true") != 0 && strcmp(text, "false") != 0;
}

static err check_values(const struct template_setting *s, struct errtext *reterr)
{
    for (size_t i = 0; i < s->count; i++) {
        char compact[IBAN_SIZE];
        const char *text = s->values[i].text;
        const char *problem = states_account(text) ? iban_parse(text, compact) : NULL;
        if (problem != NULL) {
            return setting_refuse(s, reterr, "'%s': %s", text, problem);
        }
    }
    return err_ok();
}

err template_check_accounts(const struct template_settings *settings, struct errtext *reterr)
{
    for (size_t i = 0; i < settings->count; i++) {
        if (is_account(&settings->list[i])) {
            TRY(check_values(&settings->list[i], reterr));
        }
    }
    return err_ok();
}
