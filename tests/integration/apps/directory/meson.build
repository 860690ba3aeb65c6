scripts += {
  'directory_answers': [files('directory_answers.py'), []],
  'directory_backup': [files('directory_backup.py'), []],
  'directory_edits': [files('directory_edits.py'), []],
  'directory_lists': [files('directory_lists.py'), []],
  'directory_signed': [files('directory_signed.py'), []],
  'list_import': [files('list_import.py'), []],
  'list_order': [files('list_order.py'), []],
  'mail_service': [files('mail_service.py'), []],
}
