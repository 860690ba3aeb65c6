# One target a decoder. The short run is a test; for a long one: NAME_fuzz -max_total_time=600.
# What any member can send to the language has three times as long: a minute together.
# They begin with the contracts and examples of the project, meter files with small ones: seeds.py.
fuzz_longer = ['rules_text', 'rules_lines', 'rules_args', 'rules_pair']
# folder: [targets, their dependencies, further sources]
foreach folder, parts : {
  'ballot': [['ballot'], [ballot_dep], []],
  'bank': [['camt', 'mt940', 'csv', 'pain002'], [bank_dep], []],
  'care': [['caseload', 'scheme', 'visits'], [care_app_dep], []],
  'client': [['conditions', 'recovery'], [client_dep, ledger_world_dep], []],
  'config': [['yaml'], [server_dep, gateway_dep], []],
  'consensus': [['frame', 'driver'], [consensus_dep], files('../unit/consensus/lab.c')],
  'crypto': [
    ['cert', 'identity', 'proof', 'receipt', 'tilepath', 'snapshot', 'statement'], [crypto_dep], [],
  ],
  'document': [
    ['bitmap', 'letter', 'svg'], [document_dep, pdf_deps],
    files('../../apps/formats/document/pdf_bitmap.c', '../../apps/formats/document/pdf_svg.c'),
  ],
  'gateway': [['json', 'http1', 'credential'], [gateway_dep], []],
  'ledger': [
    ['apply', 'attestations', 'erase_list', 'folded', 'inputs', 'recovery'], [ledger_world_dep], [],
  ],
  'meter': [['workbook', 'documents', 'table', 'curve'], [meter_dep], []],
  'list': [['events'], [energy_app_dep], []],
  'energy': [['prices', 'key_layout'], [energy_app_dep], []],
  'net': [['frame', 'http', 'session', 'wire'], [net_dep], files('../unit/net/echo.c')],
  'proto': [
    ['envelope', 'block', 'record', 'genesis', 'service', 'chunks'], [proto_dep, protobuf_c_dep], [],
  ],
  'rules': [
    ['num', 'civil', 'text', 'lines', 'args', 'pair', 'layout', 'told', 'policy', 'expand'],
    [rules_dep, crypto_dep], [],
  ],
  'server': [['frames', 'heads', 'identity', 'bootstrap', 'manifest'], [server_dep], []],
  'storage': [['segment', 'root', 'repair'], [storage_dep], files('../unit/storage/simdisk.c')],
  'template': [['settings'], [template_dep, rules_dep, crypto_dep], []],
  'verify': [['certificate'], [verify_dep], []],
}
  foreach target : parts[0]
    name = folder + '_' + target
    seeds = []
    if fuzz_longer.contains(name) or folder in ['ballot', 'bank', 'care', 'config', 'document', 'energy', 'gateway', 'list', 'meter', 'template', 'verify']
      seeds = [files(folder / 'seeds.py'), target]
    elif name in ['rules_policy', 'rules_expand']
      seeds = [files('rules/seeds.py'), target]
    endif
    test(
      name,
      fuzz_smoke,
      args: [
        executable(
          name + '_fuzz',
          # The bank's parsers share one entry point and differ in their seeds.
          [files(folder / (folder == 'bank' ? 'camt' : target) + '_fuzz.c'), parts[2]],
          include_directories: root_inc,
          c_args: ['-fsanitize=fuzzer', '-Wno-missing-field-initializers'],
          link_args: '-fsanitize=fuzzer',
          dependencies: parts[1],
        ),
        fuzz_longer.contains(name) ? '3' : '1',
        seeds,
      ],
      suite: 'fuzz-smoke',
      timeout: 60, # tests/run multiplies it by the seconds of fuzzing
    )
  endforeach
endforeach
