server_sources += files(
  'clocks.c',
  'future_blocks.c',
  'ledger_time.c',
  'peer_clock.c',
)
