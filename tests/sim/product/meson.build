# What the product calls and the simulation stands in for is defined by the program's own objects,
# which the linker takes before the libraries'; what is only looked at is wrapped.
sim_wraps = []
foreach name : [
  'consensus_open', 'consensus_close', 'ledger_open', 'ledger_close', 'ledger_apply_finish',
  'ledger_apply_void', 'heads_plan_signing', 'clocks_leader',
  'logstore_open', 'logstore_close', 'logstore_submit', 'logstore_completed', 'logstore_stats',
  'ledger_block_apply', 'levels_admit', 'sign_check', 'cert_from_der', 'cert_free',
  'timer_blocks_due', 'timer_blocks_proposed',
]
  sim_wraps += '-Wl,--wrap=' + name
endforeach

sim_sources = files(
  'clock_faults.c',
  'swarm.c', 'swarm_book.c',
  'backup.c', 'bootstrap.c', 'check.c', 'check_end.c', 'check_heads.c', 'client.c', 'council.c', 'council_book.c', 'deeds.c', 'directed.c', 'disk.c', 'faults.c', 'fixture.c', 'keepers.c', 'keyring.c', 'kv_store.c', 'machine.c', 'model.c', 'officer.c', 'polls.c', 'recover.c', 'releases.c', 'roster.c', 'seam_cert.c', 'seam_edge.c',
  'seam_grpc.c', 'seam_kv.c', 'seam_kv_peek.c', 'seam_kv_prune.c', 'seam_log.c', 'seam_loop.c', 'seam_peer.c', 'seam_probe.c', 'seam_product.c', 'seam_rand.c',
  'space.c',
  'liveness.c', 'pruning.c', 'seeds.c', 'signing.c', 'sim.c', 'tails.c', 'view.c', 'world.c',
  'dishonest.c', 'check_index.c', 'desk.c', 'go_back.c',
)

sim_product = executable(
  'sim',
  sim_sources,
  include_directories: root_inc,
  c_args: [hot_args, '-DSOURCE_ROOT="@0@"'.format(meson.project_source_root())],
  link_args: sim_wraps,
  dependencies: [cli_dep, server_dep, rules_dep],
)

# The same with bugs, one at a time; each must be found.
bug_wraps = []
foreach name : [
  'ledger_timer_backlog_if_resumed', 'timer_backlog_load', 'timer_blocks_contracts_turn',
  'apply_tail', 'checkpoint_verdict', 'consensus_change', 'consensus_promote', 'consensus_read',
  'identity_judge', 'members_second', 'plan_make',
  'inflight_move', 'kv_batch_put', 'kv_commit', 'kv_get',
  'log_group_decode', 'memlog_truncate', 'peer_send', 'raft_step', 'refusal_send', 'seam_kv_takes',
  'seam_log_files',
  'future_blocks_storable', 'ledger_time_advance', 'peer_refuse_for_a_while',
  'frame_request_is_read', 'resume_signed', 'starts_classify',
  'submit_leadership_lost', 'submit_sweep', 'heads_accepted', 'heads_mark_read',
  'heads_mark_write', 'heads_plan_ripe', 'ledger_tree_root', 'levels_supported_by',
  'threshold_count',
  'govern_nodes_remove_all', 'govern_recover_check', 'headkeys_set', 'logstore_peek',
  'recovery_annex_abandon', 'recovery_annex_new', 'recovery_source_furthest', 'watch_request_decode',
  'consensus_arriving', 'mesh_healthy_voters', 'slow_link_first_unsent', 'step_down_second',
  'ignored_refused', 'ignored_second', 'peer_is_refused',
  'disk_budget_ask', 'disk_turn_take', 'kv_purge',
  'lost_tail_record', 'resend_acknowledged', 'signatures_confirm',
  'deed_quorum', 'govern_apply', 'govern_vote', 'ledger_institutions', 'request_check', 'settings_load',
]
  bug_wraps += '-Wl,--wrap=' + name
endforeach

sim_bugs = executable(
  'sim_bugs',
  sim_sources + files('bugs.c', 'bugs_clocks.c', 'bugs_council.c', 'bugs_dishonest.c', 'bugs_liveness.c', 'bugs_recover.c', 'bugs_space.c', 'bugs_timers.c'),
  include_directories: root_inc,
  c_args: [
    '-DSOURCE_ROOT="@0@"'.format(meson.project_source_root()),
    '-DSIM_PLANTED',
  ],
  link_args: sim_wraps + bug_wraps,
  # The test build of the driver comes first: its guards can be switched off.
  dependencies: [consensus_test_dep, cli_dep, server_dep, rules_dep],
)

# Under sanitizers a history costs ten times as much, and the planted bugs show nothing more.
sim_sanitized = get_option('b_sanitize') != 'none'

# Random histories: options, first seed, number of seeds in CI, and number under sanitizers.
# The full tier adds NAME_more, with as many further seeds.
foreach name, run : {
  'product_1': [[], 1, 25, 8],
  # The level of new ledgers: institutions vote from the start on.
  'product_council': [['--level', '4'], 1001, 20, 5],
  # Timers multiply, and institutions pause their contract.
  'product_brakes': [['--level', '5'], 1, 7, 1],
  'product_pruning': [['--prune'], 2001, 15, 3],
  'product_small_disks': [['--small-disks'], 3001, 6, 2],
  # Clocks jump, nodes start with old ones, and a leader lies about the time.
  'product_clocks': [['--clocks', '--level', '4', '--steps', '8000'], 1, 6, 2],
  # The same with pauses, recoveries, and erasures on small disks. Two hosts always need a recovery.
  'product_protections': [['--clocks', '--level', '6', '--small-disks', '--nodes', '4', '--steps', '6000'], 1, 3, 1],
  # Hung disks, slow links and cut links.
  'product_liveness': [['--liveness', '--level', '4'], 1, 50, 5],
  # A leader ignores requests, during the other faults and after them.
  'product_dishonest': [['--dishonest', '--level', '4', '--steps', '4000'], 1, 8, 2],
  # Voters stop, or lose their log tails, while the others lag.
  'product_lagging': [['--lagging', '--level', '4'], 1, 20, 3],
  # Two institutions run two voters each, and one of them loses both disks.
  'product_two_hosts': [['--nodes', '4', '--level', '4', '--steps', '3000'], 1, 6, 2],
}
  count = sim_sanitized ? run[3] : run[2]
  foreach suffix, first : {'': run[1], '_more': run[1] + count}
    test(
      name + suffix,
      sim_product,
      args: [run[0], '--seed', first.to_string(), '--count', count.to_string()],
      suite: 'sim',
      timeout: 600,
    )
  endforeach
endforeach

foreach first : [51, 101, 151]
  test(
    'product_@0@'.format(first),
    sim_product,
    args: ['--seed', first.to_string(), '--count', sim_sanitized ? '15' : '50'],
    suite: 'sim',
    timeout: 600,
  )
endforeach

# An old source was compared with one that had pruned more.
test(
  'product_pruning_recovery',
  sim_product,
  args: ['--prune', '--seed', '9100365'],
  suite: 'sim',
)

# A lost log tail brings back a superseded entry, which the node applies and then rolls back.
test(
  'product_superseded_tail',
  sim_product,
  args: ['--prune', '--seed', '9401918'],
  suite: 'sim',
)

# Four leaders in a row commit one block each, and each gives it to governance.
test(
  'product_short_terms',
  sim_product,
  args: ['--level', '5', '--small-disks', '--index', '--seed', '1799044585127'],
  suite: 'sim',
)

test(
  'product_index',
  sim_product,
  args: ['--index', '--prune', '--seed', '4001', '--count', sim_sanitized ? '2' : '20'],
  suite: 'sim',
  timeout: 600,
)

foreach bug : sim_sanitized ? [] : ['space-unchecked', 'rewrite-unwatched', 'turns-ignored']
  test(
    'product_bug_' + bug,
    sim_bugs,
    args: ['--bug', bug, '--small-disks', '--profile', 'calm', '--count', '100'],
    suite: 'sim',
    timeout: 600,
  )
endforeach

# A leader whose disk becomes slow hands over.
test(
  'product_slow_leader',
  sim_product,
  args: ['--slow-leader', '--profile', 'calm', '--count', '4'],
  suite: 'sim',
  timeout: 300,
)

# A leader whose clock is wrong does not make the ledger's time so.
test(
  'product_wrong_clock',
  sim_product,
  args: ['--wrong-clock', '--profile', 'calm', '--count', '4'],
  suite: 'sim',
  timeout: 300,
)

# Timer blocks must not overtake a payment, as they do if the leader waits to gather requests.
test(
  'product_payment_before_timers',
  sim_product,
  args: ['--level', '5', '--seed', '4011039', '--count', '2'],
  suite: 'sim',
)

# A follower misses a step of ledger time, and a node that took it has been silent since.
test(
  'product_stale_time_report',
  sim_product,
  args: ['--level', '5', '--clocks', '--dishonest', '--seed', '7900343'],
  suite: 'sim',
)

# Only the followers still count the clock of a node that has lost power, and miss a step.
test(
  'product_dead_clock',
  sim_product,
  args: ['--level', '5', '--small-disks', '--index', '--seed', '4023019'],
  suite: 'sim',
)

# A recovery votes down a proposal that another one follows.
test(
  'product_recovery_ends_follower',
  sim_product,
  args: ['--level', '5', '--seed', '150'],
  suite: 'sim',
)

# A joining node forwards a request, and then waits over 30 s for its first checkpoint.
test(
  'product_joiner_forwards',
  sim_product,
  args: ['--level', '5', '--small-disks', '--seed', '7910543'],
  suite: 'sim',
)

# A returning voter needs a snapshot whose other signer is down.
test(
  'product_snapshot_signer_down',
  sim_product,
  args: ['--level', '3', '--seed', '7310022'],
  suite: 'sim',
)

# The leader's log and its successor's state hang at the same time.
test(
  'product_hung_successor',
  sim_product,
  args: ['--liveness', '--level', '2', '--seed', '202685'],
  suite: 'sim',
)

# All machines but one burn, twice.
test(
  'product_burn',
  sim_product,
  args: ['--burn', '--profile', 'calm', '--count', '4'],
  suite: 'sim',
  timeout: 300,
)

# Seeds that found something once.
test(
  'product_seeds',
  sim_product,
  args: ['--seeds', files('../seeds.txt')],
  suite: 'sim',
  timeout: 600,
)

test(
  'product_council_seeds',
  sim_product,
  args: ['--level', '2', '--seeds', files('../seeds_council.txt')],
  suite: 'sim',
  timeout: 600,
)

# The same seed gives the same bytes.
test(
  'product_same',
  find_program('same.sh'),
  args: [sim_product],
  suite: 'sim',
  timeout: 300,
)

# Bug, greatest number of histories until it is found; denied is too rare for a suite.
foreach bug : sim_sanitized ? [] : [
  ['term-unsynced', 50],
  ['log-unsynced', 50],
  ['vote-forgotten', 20],
  ['gate', 20],
  ['ack-early', 20],
  ['old-term-commit', 100],
  ['truncation', 200],
  ['torn-tail', 100],
  ['stale-read', 200],
  ['stale-height', 50],
  ['double-apply', 50],
  ['half-batch', 100],
  ['snapshot-tail', 400],
  ['apply-unstored', 20],
  ['two-blocks', 400],
  ['forgotten-request', 200],
  ['early-answer', 20],
  ['false-refusal', 50],
  ['lost-unknown', 400],
  ['promote-early', 400],
  ['old-quorum', 400],
  ['two-changes', 400],
  ['self-demoted', 400],
  ['wiped-votes', 400],
  ['removed-stays', 100],
  ['joiner-lost', 400],
  ['state-error', 100],
  ['head-early', 400],
  ['head-forgotten', 100],
  ['head-alone', 50],
  ['head-other', 20],
  ['copy-heard', 50],
  ['signed-lost', 50],
]
  test(
    'product_bug_' + bug[0],
    sim_bugs,
    args: ['--bug', bug[0], '--count', bug[1].to_string(), '--off', 'upgrade,recover'],
    suite: 'sim',
    timeout: 600,
  )
endforeach

# Those of levels.
foreach bug : sim_sanitized ? [] : [
  ['level-unasked', 50],
  ['level-deaf', 400],
  ['decree-unsigned', 50],
]
  test(
    'product_bug_' + bug[0],
    sim_bugs,
    args: ['--bug', bug[0], '--count', bug[1].to_string(), '--off', 'recover'],
    suite: 'sim',
    timeout: 600,
  )
endforeach

# Those of institutions that decide together.
foreach bug : sim_sanitized ? [] : [
  ['votes-twice', 50],
  ['settings-forgotten', 20],
  ['proposals-forgotten', 20],
  ['revoked-counts', 20],
  ['left-counts', 100],
  ['left-votes', 100],
]
  test(
    'product_bug_' + bug[0],
    sim_bugs,
    args: ['--bug', bug[0], '--count', bug[1].to_string(), '--level', '2', '--off', 'recover'],
    suite: 'sim',
    timeout: 600,
  )
endforeach

# Those of liveness.
foreach bug : sim_sanitized ? [] : ['stalled-leads', 'stalled-counts', 'bytes-ignored', 'entries-repeated']
  test(
    'product_bug_' + bug,
    sim_bugs,
    args: ['--bug', bug, '--liveness', '--level', '2', '--count', '100'],
    suite: 'sim',
    timeout: 600,
  )
endforeach

# Those of a dishonest leader.
foreach bug : sim_sanitized ? [] : ['busy-believed', 'disks-unexcused', 'refused-admitted']
  test(
    'product_bug_' + bug,
    sim_bugs,
    args: ['--bug', bug, '--dishonest', '--profile', 'calm', '--nodes', '3', '--steps', '0', '--count', '100'],
    suite: 'sim',
    timeout: 600,
  )
endforeach
# Those of lagging voters and lost log tails.
foreach bug : sim_sanitized ? [] : [
  ['incomplete-votes', '--lagging'],
  ['signatures-ignored', '--lagging'],
  ['tail-unrestored', '--profile', 'disks'],
]
  test(
    'product_bug_' + bug[0],
    sim_bugs,
    args: ['--level', '3', '--count', '100', '--bug'] + bug,
    suite: 'sim',
    timeout: 600,
  )
endforeach

# Those of timers, with the level.
foreach bug : sim_sanitized ? [] : [
  ['timers-fill-disk', '4', '--timers'],
  ['timers-fill-disk', '5'],
  ['paused-timers-fire', '5'],
  ['sweep-starves', '5', '--prune'],
  ['resume-unforeseen', '5', ['--profile', 'calm']],
]
  test(
    'product_bug_@0@_@1@'.format(bug[0], bug[1]),
    sim_bugs,
    args: ['--bug', bug[0], '--level', bug[1], '--count', '100'] + bug.get(2, []),
    suite: 'sim',
    timeout: 600,
  )
endforeach

# Those of recoveries.
foreach bug : sim_sanitized ? [] : [
  ['log-ignored', 4],
  ['few-recover', 20],
  ['epoch-again', 20],
  ['old-nodes-stay', 4],
  ['old-heads', 8],
  ['cursor-believed', 8],
]
  test(
    'product_bug_' + bug[0],
    sim_bugs,
    args: ['--bug', bug[0], '--burn', '--profile', 'calm', '--count', bug[1].to_string()],
    suite: 'sim',
    timeout: 600,
  )
endforeach

if not sim_sanitized
  test(
    'product_bug_veto-lost',
    sim_bugs,
    args: ['--bug', 'veto-lost', '--level', '4', '--count', '60'],
    suite: 'sim',
    timeout: 600,
  )
  test(
    'product_bug_pause-dropped',
    sim_bugs,
    args: ['--bug', 'pause-dropped', '--level', '5', '--nodes', '4', '--steps', '6000', '--count', '60'],
    suite: 'sim',
    timeout: 600,
  )
  test(
    'product_bug_poorer-disk',
    sim_bugs,
    args: ['--bug', 'poorer-disk', '--count', '200', '--off', 'upgrade'],
    suite: 'sim',
    timeout: 600,
  )
endif

if not sim_sanitized
  test(
    'product_bug_own-clock',
    sim_bugs,
    args: ['--bug', 'own-clock', '--wrong-clock', '--profile', 'calm', '--count', '4'],
    suite: 'sim',
    timeout: 600,
  )
endif

# Those of ledger time.
foreach bug : sim_sanitized ? [] : [
  'median-clock', 'lowest-clock', 'objection-forgotten', 'unheard-ignored', 'future-stored',
  'leads-add-up', 'liar-leads', 'cold-start', 'slow-clock',
]
  test(
    'product_bug_' + bug,
    sim_bugs,
    args: ['--bug', bug, '--clocks', '--profile', 'calm', '--nodes', '3', '--steps', '0', '--count', '100'],
    suite: 'sim',
    timeout: 600,
  )
endforeach
