office_sources += files(
  'archive.c',
  'audit.c',
  'record.c',
  'seals.c',
  'sent.c',
)
