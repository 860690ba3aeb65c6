# Expected results as data. A file's cases are counted, so none can be lost unnoticed.
foreach name, data : {
  'apportion_vectors': 'apportion.csv',
  'auction_vectors': 'auction.json',
  'calendar_vectors': 'calendar.json',
  'keys_vectors': 'keys.json',
}
  test(
    name,
    executable(
      name,
      files(name + '.c', 'vectors.c'),
      dependencies: [rules_leaf_dep, jansson_dep, cmocka_dep],
    ),
    args: files('data' / data),
    suite: 'vectors',
  )
endforeach

# The same through the language.
test(
  'language_vectors',
  executable(
    'language_vectors',
    files('language_vectors.c', 'contract_run.c', 'vectors.c'),
    dependencies: [rules_dep, crypto_dep, jansson_dep, cmocka_dep],
  ),
  args: files('data/apportion.csv', 'data/calendar.json'),
  suite: 'vectors',
)

# The texts that the language is specified with, events, and the exact bytes that they give.
# The contracts that are delivered have grown since and have bytes of their own below.
rules_vectors = executable(
  'rules_vectors',
  'rules_test.c',
  dependencies: [rules_dep, crypto_dep],
)
foreach name : ['solar', 'local', 'care', 'market', 'pages']
  test(
    'rules_vectors_' + name,
    rules_vectors,
    args: [
      files('rules' / name + '.rules'),
      files('rules' / name + '.events.jsonl'),
      files('rules' / name + '.results.jsonl'),
    ],
    suite: 'vectors',
  )
endforeach

# The conformance suite of CEL, third-party data (docs/internals/testing.md); skipped without it.
test(
  'cel_vectors',
  executable(
    'cel_vectors',
    'cel_vectors.c', 'cel_select.c', 'cel_textproto.c', '../reference/expr.c',
    dependencies: [rules_dep, crypto_dep],
  ),
  suite: 'vectors',
)

# Every message of the compiler and of the input check has a case that says it.
test(
  'rules_messages_complete',
  python,
  args: [files('rules_messages.py'), concordat, meson.project_source_root()],
  suite: 'vectors',
  timeout: 300,
)

# What authors meet: messages, mended characters, warnings, `contract try`.
test('authoring', python, args: [files('authoring.py'), concordat], suite: 'vectors', timeout: 300)
test(
  'unguarded_property',
  python,
  args: [files('unguarded_property.py'), concordat],
  suite: 'vectors',
  timeout: 300,
)

# What the pages say, against the code.
test(
  'docs_examples',
  python,
  args: [files('docs_examples.py'), concordat],
  suite: 'vectors',
  timeout: 120,
)
test(
  'second_implementation',
  python,
  args: [files('../second/compare.py'), concordat],
  suite: 'vectors',
  timeout: 600,
)
test(
  'docs_formats',
  executable('docs_formats', 'docs_formats.c', dependencies: [rules_dep, crypto_dep]),
  args: files('../../docs/reference/formats/rules.md'),
  suite: 'vectors',
)
test(
  'docs_editor',
  python,
  args: [
    files('docs_editor.py'),
    meson.project_source_root() / 'contracts/editor',
    files('../../contracts/certificates.rules'),
  ],
  suite: 'vectors',
)

# The contracts that are delivered: their own tests, their bounds, what they share.
contract_files = []
foreach name : [
  'ballot',
  'care',
  'care-office',
  'care-recovery',
  'certificates',
  'community',
  'directory',
  'documents',
  'holds',
  'local',
  'mandates',
  'market',
  'requests',
  'tax',
  'transfer',
  'trigger',
  'vote',
]
  contract_files += files('../../contracts' / name + '.rules')
endforeach
test(
  'contracts_vectors',
  executable(
    'contracts_vectors',
    'contracts_vectors.c',
    dependencies: [rules_dep, crypto_dep, cmocka_dep],
  ),
  args: contract_files,
  suite: 'vectors',
)

test(
  'contracts_expansions',
  python,
  args: [files('contracts_expansions.py'), concordat, meson.project_source_root() / 'contracts'],
  suite: 'vectors',
)

test(
  'contracts_full',
  python,
  args: [files('contracts_full.py'), concordat, meson.project_source_root() / 'contracts'],
  suite: 'vectors',
  timeout: 300,
)

if get_option('b_sanitize') == 'none' # a judgement on texts, and long
  test(
    'contracts_quality',
    python,
    args: [files('contracts_quality.py'), concordat, contract_files],
    suite: 'vectors',
    timeout: 900,
  )
  test(
    'contracts_examples',
    python,
    args: [files('contracts_quality.py'), '--no-mutations', concordat, contract_files],
    suite: 'vectors',
    timeout: 300,
  )
  contracts_mutator = executable(
    'contracts_mutator',
    'contracts_mutator.c',
    dependencies: [rules_dep, crypto_dep],
  )
  foreach name : ['sample', 'rounding']
    test(
      'contracts_mutants_' + name,
      python,
      args: [files('contracts_mutants.py'), name, contracts_mutator],
      suite: 'vectors',
      timeout: 300,
    )
  endforeach
endif

# Cases from real life, each with what must come out: every file of cases/.
test(
  'contracts_cases',
  python,
  args: [files('contracts_cases.py'), concordat],
  suite: 'vectors',
  timeout: 300,
)

test(
  'contracts_punctual',
  python,
  args: [files('contracts_punctual.py'), concordat],
  suite: 'vectors',
  timeout: 300,
)

# Programs written against the released contracts still fit the delivered ones.
test('contracts_bank', python, args: [files('contracts_bank.py'), concordat], suite: 'vectors', timeout: 120)
test('contracts_tax', python, args: [files('contracts_tax.py'), concordat], suite: 'vectors', timeout: 120)
foreach name : [
  'contracts_community_days',
  'contracts_forgetting_care',
  'contracts_forgetting_community',
  'contracts_forgetting_tax',
]
  test(name, python, args: [files(name + '.py'), concordat], suite: 'vectors', timeout: 120)
endforeach
test('contracts_care_growth', python, args: [files('contracts_care_growth.py'), concordat], suite: 'vectors', timeout: 120)
test('contracts_funders', python, args: [files('contracts_funders.py'), concordat], suite: 'vectors')
test('contracts_clauses', python, args: files('contracts_clauses.py'), suite: 'vectors')
test('contracts_policies', python, args: [files('contracts_policies.py'), concordat], suite: 'vectors', timeout: 300)
test('contracts_templates', python, args: [files('contracts_templates.py'), concordat], suite: 'vectors', timeout: 300)
test('contracts_optional', python, args: [files('contracts_optional.py'), concordat], suite: 'vectors')
test('contracts_schema', python, args: [files('contracts_schema.py'), concordat], suite: 'vectors', timeout: 120)

# Ten kinds of faults as properties of every text, and that each finds its kind in the released ones.
contracts_probe = executable(
  'contracts_probe',
  'contracts_probe.c',
  dependencies: [rules_dep, crypto_dep],
)
if get_option('b_sanitize') == 'none' # a judgement on texts
  foreach name, more : {'contracts_kinds': [], 'contracts_kinds_released': ['--released']}
    test(
      name,
      python,
      args: [files('contracts_kinds.py'), concordat, contracts_probe, more],
      suite: 'vectors',
      timeout: 600,
    )
  endforeach
  test(
    'contracts_strangers',
    python,
    args: [files('contracts_strangers.py'), concordat, contracts_probe],
    suite: 'vectors',
    timeout: 600,
  )
endif

# The delivered texts take over from the released ones on a ledger that has lived.
contracts_ledger = executable(
  'contracts_ledger',
  'contracts_ledger.c',
  c_args: ['-Wno-missing-field-initializers'],
  dependencies: [ledger_world_dep, rules_dep, jansson_dep],
)
test(
  'contracts_succession',
  python,
  args: [files('contracts_succession.py'), contracts_ledger],
  suite: 'vectors',
  timeout: 600,
)

# Random events through the contracts; --seed repeats a run.
rules_property = executable(
  'rules_property',
  'rules_property.c', 'rules_random.c',
  dependencies: [rules_dep, crypto_dep],
)
test(
  'rules_property',
  rules_property,
  args: ['--count', '100000', contract_files],
  suite: 'vectors',
  timeout: 300,
)

# Random events through a ledger that is restarted and one that is not. A change of one of its
# contracts, or of what a record holds, changes the digest on purpose: the test prints it.
ledger_replay = executable(
  'ledger_replay',
  'ledger_replay.c', 'rules_random.c',
  c_args: ['-Wno-missing-field-initializers'],
  dependencies: [ledger_world_dep, rules_dep],
)
test(
  'ledger_replay',
  ledger_replay,
  args: [
    meson.project_source_root(),
    '--count', get_option('b_sanitize') == 'none' ? '100000' : '10000',
    '--digest', '5b45a8d315973c8c8b2c16625a313818193b61c549b8dc98e37b7399300ee681',
  ],
  suite: 'vectors',
  timeout: 1200,
)

# The same bytes from other compilers and without optimisation; all builds: tests/matrix/run.py.
if get_option('b_sanitize') == 'none' # it makes its own builds
  test(
    'rules_matrix',
    python,
    args: [files('../matrix/run.py'), '--reduced'],
    suite: 'vectors',
    timeout: 900,
  )
endif

# Expected results through the contracts that cover them.
foreach name, about : {
  'contracts_auction': [['market'], 'auction.json'],
  'contracts_care': [['care', 'care-recovery'], 'care.json'],
  'contracts_currency': [['local'], 'currency.json'],
}
  texts = []
  foreach text : about[0]
    texts += files('../../contracts' / text + '.rules')
  endforeach
  test(
    name,
    executable(
      name,
      files(name + '.c', 'contract_run.c', 'vectors.c'),
      dependencies: [rules_dep, crypto_dep, jansson_dep, cmocka_dep],
    ),
    args: [texts, files('data' / about[1])],
    suite: 'vectors',
  )
endforeach

# What each contract emits and when its timers fire, which tests in a text cannot see: the exact
# bytes of a short life.
foreach name : [
  'care',
  'certificates',
  'documents',
  'local',
  'mandates',
  'market',
  'tax',
  'trigger',
  'vote',
]
  test(
    'contracts_life_' + name,
    rules_vectors,
    args: [
      files('../../contracts' / name + '.rules'),
      files('contracts_events' / name + '.events.jsonl'),
      files('contracts_events' / name + '.results.jsonl'),
    ],
    suite: 'vectors',
  )
endforeach

# What the client libraries are tested with.
clients_vectors = meson.project_source_root() / 'clients' / 'vectors'
test(
  'clients_vectors',
  executable('clients_vectors', 'clients_vectors.c', dependencies: [client_dep]),
  args: clients_vectors,
  suite: 'vectors',
)

test(
  'ballot_trustees',
  find_program('python3'),
  args: [files('ballot_trustees.py'), concordat],
  suite: 'vectors',
)
