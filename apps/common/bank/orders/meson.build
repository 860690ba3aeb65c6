office_sources += files(
  'bank_file.c',
  'bank_history.c',
  'bank_mandate.c',
  'bank_old_ids.c',
  'bank_rejections.c',
  'bank_returns.c',
  'bank_verify.c',
  'bank_visible.c',
  'cmd_bank_list_files.c',
  'cmd_bank_withdraw.c',
)
