office_sources += files(
  'cmd_retention_hold.c',
  'cmd_retention_holds.c',
  'floors.c',
  'hold_check.c',
  'hold_events.c',
  'hold_list.c',
  'hold_register.c',
  'hold_seats.c',
  'hold_seats_offer.c',
  'offline.c',
  'retention.c',
  'sweep.c',
)
