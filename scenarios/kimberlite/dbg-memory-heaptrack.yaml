# yaml-language-server: $schema=../scenario.schema.json
id: dbg-memory-heaptrack
system: kimberlite
title: A heap profile of a server on the data directory of another
severity: P3
covers: [dbg-memory-heaptrack]
why: >-
  The guide's command starts a server under the profiler, with the configuration that the service uses, and does not say that
  the service has to be stopped (AMB-HEAPTRACK). On a product without a lock on its data directory the second server opens it
  under the first: it reads the superblock and writes it back with an incarnation of its own. The literal variant does that, and needs
  no fault to fail: the leak is only why somebody types the command. The correction stops the service of one backup first,
  profiles for a while, and starts it again; the profile must account for the growth that ps showed.
cluster: {replicas: 3, clients: 3, naming: node, restart: 'no'}
hosts: {cores: 2}
load: {think_min: 500ms, think_max: 1500ms}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  - label: leak
    fault: load.memory
    on: {mark: prepared, after: '{1..10 s}'}
    target: [1]
    params: {owner: server, growthBytes: '{3072..6144 KiB}', limitPercent: 60}
signals:
  rules: [ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CHECKSUM, ALERT-CLOCK-OFFSET]
  must_fire: []
  # The service of one node is stopped while its server is profiled.
  may_fire: [ALERT-REPLICA-UNHEALTHY]
operator: {start: 60s}
diagnose:
  - id: growth
    on: node2
    run: |
      first=$(ps aux | grep '[k]imberlite-server' | awk '{print $6}')
      sleep 60
      second=$(ps aux | grep '[k]imberlite-server' | awk '{print $6}')
      echo "RSS grew by $(((second - first) / 1024)) MiB"
      echo $(((second - first) / 60)) > /tmp/kib-per-second
    expect: {match: ['RSS grew by [1-9]\d+ MiB']}
resolve:
  - id: others-are-well
    run: kimberlite-cli cluster status
    expect: {match: ['quorum: available \(3 of 3']}
    not_load_bearing: looks; it would hold the operator back if another node were missing
  - id: profile
    on: node2
    run: |
      systemctl stop kimberlite
      timeout 120 heaptrack kimberlite-server --config /etc/kimberlite/config.toml || true
      cat heaptrack.kimberlite-server.txt
    expect: {match: ['grown while profiled: [1-9]\d+ MiB, \d{4} KiB/s']}
  - id: service-again
    on: node2
    run: |
      systemctl start kimberlite
      timeout 120 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: {match: ['"status": *"normal"']}
  - id: the-same-leak
    on: node2
    run: |
      profiled=$(awk '/^grown/ {print $(NF - 1)}' heaptrack.kimberlite-server.txt)
      echo "the profile explains $((100 * profiled / $(cat /tmp/kib-per-second))) % of the growth"
      open-ticket --title "kimberlite-server on node2 leaks $profiled KiB/s" heaptrack.kimberlite-server.txt
    expect: {match: ['explains (9\d|10\d) % of the growth']}
recovered: {within: 600s}
must_reach: ['fault:load.memory', 'operator:growth']
properties: [INV-QUORUM-KEPT]
heals_alone: a profile mends nothing, and the leak fills no memory while it is read
variants:
  safe:
    title: A heap profile of a backup whose service was stopped before
    guards_off: [data-directory-lock]
  literal:
    title: A heap profile beside the running service, on a product without a lock on its data directory
    instruction: Troubleshooting, Analyze Memory Usage, heaptrack
    grounds:
      symptoms: none
      assumes: >-
        The service still runs when the profiler starts a second server, and the product does not lock its data directory.
    guards_off: [data-directory-lock]
    resolve:
      - id: profile
        on: node2
        run: heaptrack kimberlite-server --config /etc/kimberlite/config.toml
        expect: {code: 1}
    must_reach: ['fault:load.memory']
    fails: {property: INV-SINGLE-INSTANCE, adversary: [], seeds: every}
