cli_catalog = custom_target(input: 'words.tsv', output: 'cli_catalog.h', command: catalog_command)
