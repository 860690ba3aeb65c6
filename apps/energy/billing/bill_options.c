#include "apps/energy/billing/bill_options.h"

bool bill_options_for_sending(const struct bill_options *options)
{
    return options->mail != NULL || options->xml != NULL;
}

bool bill_options_write_documents(const struct bill_options *options)
{
    return options->out != NULL || options->html != NULL || options->pdf != NULL ||
           options->mail != NULL || options->xml != NULL;
}

bool bill_options_write_files(const struct bill_options *options)
{
    return bill_options_write_documents(options) || options->xlsx != NULL || options->csv != NULL ||
           options->journal != NULL;
}
