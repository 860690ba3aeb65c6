office_deps = [cli_governance_dep, document_dep]
office_dep = declare_dependency(
  link_with: static_library(
    'office',
    files(
      'archive/archive.c', 'archive/audit.c', 'archive/record.c', 'archive/seals.c',
      'bank/bank_due.c', 'bank/bank_export.c', 'bank/bank_holders.c', 'bank/bank_mapping.c',
      'bank/bank_export_files.c', 'bank/bank_export_report.c', 'bank/bank_file.c',
      'bank/bank_history.c', 'bank/bank_invoices.c', 'bank/bank_obstacle.c', 'bank/bank_plans.c',
      'bank/bank_verify.c',
      'bank/bank_schema.c', 'bank/bank_tables.c', 'bank/cmd_bank_export.c', 'bank/cmd_bank_import.c',
      'bank/bank_options.c', 'bank/bank_returns.c',
      'directory/backup_age.c', 'directory/cmd_directory_owner.c',
      'directory/folder.c',
      'letters/details.c', 'letters/issuing.c',
      'letters/cmd_party_invite.c', 'letters/document_output.c', 'letters/invitation.c',
      'letters/letters.c', 'lists/list_import.c', 'lists/list_import_options.c',
      'lists/list_replaced.c', 'lists/list_submit.c',
      'directory/issuer_list.c',
      'people/cmd_directory.c',
      'people/contacts.c', 'people/counterparties.c', 'people/people.c', 'people/people_parts.c',
    ),
    dependencies: office_deps,
  ),
  dependencies: office_deps,
)
