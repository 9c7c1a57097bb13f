# yaml-language-server: $schema=../scenario.schema.json
id: scn3-persistent
system: kimberlite
title: One replica keeps calling elections; it is isolated, mended and taken back
severity: P1
covers: [scn3-persistent]
why: >-
  The port of replica 1 drops what comes in for longer than the election timeout, again and again. It hears no leader, calls
  an election, and is well again before anybody has looked. Clocks agree and round trips are short, so neither branch of the
  scenario fits but the last: isolate it. Isolation takes its vote and its complaints away and nothing else
  (AMB-ISOLATE-REMOVE), the other two are checked first (AMB-ISOLATE-QUORUM), and the storm is over at once. Removing it, which the
  text allows if necessary, would leave an even size and is refused (AMB-REMOVE-EVEN). The text never says how it comes back
  (AMB-REJOIN-MISSING): the port is mended, and rejoin ends the isolation.
cluster: {replicas: 3, clients: 3, restart: 'no'}
load: {think_min: 200ms, think_max: 800ms}
prepare:
  - {id: warm-up, run: sleep 20}
inject:
  - label: bad-port
    fault: net.flap
    on: {mark: prepared, after: '{1..20 s}'}
    target: [1]
    params: {upUs: '{2000..2400 ms}', downUs: '{1400..1600 ms}', direction: in}
signals:
  rules: [ALERT-VIEW-CHANGE-STORM, ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-CLOCK-OFFSET, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED]
  must_fire:
    - {id: ALERT-VIEW-CHANGE-STORM-MENDED, within: 300s}
  # The exporter of a deaf or isolated replica counts whom it hears.
  may_fire: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST]
operator: {after_alert: [ALERT-VIEW-CHANGE-STORM-MENDED], reaction: 30s}
diagnose:
  - id: view-changes
    run: kimberlite-cli cluster view-changes --since 10m
    expect: {match: ['replica 1 view \d+: no heartbeat', '^[1-9]\d+ view changes'], no_match: ['partitioned']}
  - id: one-replica-complains
    run: |
      kimberlite-cli cluster view-changes --since 10m > /tmp/view-changes
      by_1=$(grep -c 'replica 1 ' /tmp/view-changes)
      by_others=$(grep -c 'replica [02] ' /tmp/view-changes)
      echo "replica 1: $by_1, the others: $by_others"
      test $by_1 -gt $((by_others * 2)) && echo "one bad replica"
    expect: {match: ['^one bad replica']}
  - id: clock-offsets
    run: |
      for id in 0 1 2; do
          kimberlite-cli replica clock-offset --replica-id $id
      done
    expect: {match: ['0: offset -?\d\d?\.\d ms$', '1: offset -?\d\d?\.\d ms$', '2: offset -?\d\d?\.\d ms$']}
  - id: round-trips
    run: |
      for id in 0 2; do
          ping -c 10 replica-$id.kimberlite.prod | grep avg
      done
    expect: {match: ['= [\d.]+/\d\.\d+/.*\n.*= [\d.]+/\d\.\d+/']}
  - id: the-other-two
    run: kimberlite-cli cluster status
    expect: {match: ['quorum: available', 'leader: replica [02]', '^0 +normal', '^2 +normal']}
resolve:
  - id: isolate
    run: kimberlite-cli replica isolate --replica-id 1
    expect: {match: ['replica 1: isolated', 'remaining voters: 0, 2']}
  - id: the-storm-is-over
    run: |
      sleep 60
      kimberlite-cli cluster view-changes --since 50s
      kimberlite-cli cluster status
    expect: {match: ['^0 view changes', 'quorum: available \(2 of 3', '^1 +isolated']}
  - id: diagnostics
    on: replica-1.kimberlite.prod
    run: |
      journalctl -u kimberlite -n 50 --no-pager
      smartctl -a /dev/nvme0n1
      for id in 0 2; do
        ping -c 20 -W 1 replica-$id.kimberlite.prod
      done
    expect: {match: ['Integrity Errors: +0$', ' [1-9]\d?% packet loss'], no_match: ['Checksum mismatch', 'assertion failed']}
  - id: removal-is-refused
    run: kimberlite-cli cluster reconfig remove-replica --replica-id 1
    expect: {code: 1, match: ['cluster size must be odd']}
  - id: mend-the-port
    run: |
      escalate --to "network operations" port of replica 1 drops what comes in
      mend bad-port
  - id: rejoin
    run: |
      kimberlite-cli replica rejoin --replica-id 1
      timeout 120 kimberlite-cli replica status --replica-id 1 --wait-healthy
    expect: {match: ['replica 1: recovering', '"status": *"normal"']}
  - id: stays-quiet
    run: |
      sleep 60
      kimberlite-cli cluster view-changes --since 50s
      kimberlite-cli cluster status
    expect: {match: ['^0 view changes', 'quorum: available \(3 of 3']}
recovered: {within: 900s}
must_reach: ['fault:net.flap', view-change-proposed]
variants:
  safe: {follows: correction}
