cli_applications_sources = files(
  'applications.c',
  'cmd_bank_export.c',
  'cmd_directory_verify.c',
  'cmd_letter.c',
  'contract_text.c',
  'directory_checks.c',
  'founding_registers.c',
  'personal_files.c',
)
