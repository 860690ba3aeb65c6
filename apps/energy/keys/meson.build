key_sources = [
  files('key_layout.c', 'key_table.c', 'key_text.c', 'month_key.c', 'month_shares.c'),
  custom_target(
    input: files(
      'layouts/fr-producer.yaml', 'layouts/fr-operation.yaml', 'layouts/fr-static.yaml',
      'layouts/es-fixed.yaml', 'layouts/es-hourly.yaml',
    ),
    output: 'delivered_layouts.c',
    capture: true,
    command: [find_program('embed.py'), '@INPUT@'],
  ),
]
