ledger_sources += files(
  'attestations.c',
  'chain.c',
  'confirmations.c',
  'policy.c',
  'signer.c',
  'trust_list.c',
  'trust_list_text.c',
)
