server_sources += files(
  'attest.c',
  'evidence.c',
  'heads.c',
  'heads_keep.c',
  'heads_note.c',
  'heads_plan.c',
  'heads_store.c',
  'lies.c',
  'marks.c',
)
