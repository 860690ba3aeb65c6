gateway_sources += files(
  'arguments.c',
  'directory.c',
  'messages.c',
  'presentations.c',
  'process.c',
  'rights.c',
  'sandbox.c',
  'signature.c',
  'table.c',
)
