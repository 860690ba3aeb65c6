#include "cli/applications/applications.h"

#include "apps/common/directory/open_amounts.h"
#include "apps/common/retention/hold_seats.h"
#include "cli/applications/parts.h"

const struct applications APPLICATIONS = {
    .add_registers = founding_add_registers,
    .show_contract_text = contract_show_text,
    .print_contract_changes = contract_print_changes,
    .offer_hold_roles = hold_seats_offer,
    .warn_of_balances = open_amounts_warn_of_balances,
    .export_personal_files = export_personal_files,
    .profile_directory = directory_of_profile,
    .check_directory = directory_check,
};
