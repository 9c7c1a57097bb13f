# yaml-language-server: $schema=../scenario.schema.json
id: ts5-cause3-tls
system: kimberlite
title: The certificate of a new node does not fit, in one of three ways; it gets one of its own
severity: P3
covers: [ts5-cause3-tls]
why: >-
  The certificate was copied with the image of the machine. By the seed it names the host that the image was made of, or
  it has expired, or the authority of staging signed it. The name of the cluster and the id are right; the handshake
  fails before either is looked at, on every server and for the leader first. The guide prints the certificate and
  leaves it at that: no fix is written out (AMB-JOIN-PATH). The smallest correction is a certificate that the cluster's
  authority signs for this host, and a restart, because a server keeps the one that it started with. The words of the
  refusal and the names, issuer and validity in the printed text tell the three ways apart, and agree. A member dies
  while the node catches up. The guide's operator sees the node that does not join, and does not wait for the five
  minutes of ALERT-JOIN.
cluster: { replicas: 3, spares: 2, clients: 3, naming: node, restart: "no", checkpoint_ops: 64 }
deployment: { platform: systemd, joining: 3 }
load: { think_min: 300ms, think_max: 900ms }
prepare:
  - { id: warm-up, run: sleep 20 }
  - id: start-new-servers
    run: |
      ssh new-node "systemctl start kimberlite"
      ssh node5 "systemctl start kimberlite"
inject:
  - label: wrong-certificate
    fault: tls.mismatch
    on: { mark: "operator:warm-up", after: "{1..15 s}" }
    target: [3]
    params: { flaw: "{wrong-san | expired | wrong-ca}" }
  - label: member-dies
    fault: process.crash
    on: { mark: "operator:wait-for-it", after: "{0..300 ms}" }
    target: [2]
    for: "{10..20 s}"
    params: { cause: oom-kill }
signals:
  rules: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM]
  must_fire: []
  # The two that wait to join are counted as soon as their servers run.
  may_fire: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST]
operator: { start: 30s }
diagnose:
  - id: join
    run: timeout 60 kimberlite-cli cluster reconfig replace --add 4,5
    expect: { code: 124 }
  - id: stays-recovering
    run: |
      curl -s http://new-node:9090/status | jq -r .status
      curl -s http://node1:9090/status | jq -c '[.cluster_size, .cluster_members]'
    expect: { match: ["recovering", '\[3,\[1,2,3\]\]'] }
  - id: what-the-others-say
    on: new-node
    run: journalctl -u kimberlite -n 200 --no-pager
    expect: { match: ['Rejected by leader: TLS alert (bad_certificate: new-node is not among its names|certificate_expired|unknown_ca: issued by CN=Kimberlite staging CA)'], no_match: ["cluster name", "is taken by"] }
  - id: certificate
    on: new-node
    run: |
      journalctl -u kimberlite -n 200 --no-pager | grep -o "leader: TLS alert [a-z_]*" | tail -1
      openssl x509 -in /etc/kimberlite/server.crt -text -noout
      kimberlite-server --config /etc/kimberlite/config.toml --show-config | grep -E "node_id|cluster_name"
    expect:
      match:
        - >-
          ^leader: TLS alert (bad_certificate$[^]*Issuer: CN = Kimberlite production CA[^]*Not After : (Oct|Nov|Dec) .* 2026[^]*DNS:old-node|certificate_expired$[^]*Issuer:
          CN = Kimberlite production CA[^]*Not After : (Jan|Feb) .* 2026[^]*DNS:new-node|unknown_ca$[^]*Issuer: CN = Kimberlite staging
          CA[^]*Not After : (Oct|Nov|Dec) .* 2026[^]*DNS:new-node)
        - 'cluster_name = "production"'
        - node_id = 4
resolve:
  - id: own-certificate
    run: issue-certificate new-node
    expect: { match: ["signed for new-node"] }
  - id: restart-it
    on: new-node
    run: |
      openssl x509 -in /etc/kimberlite/server.crt -text -noout
      systemctl restart kimberlite
    expect: { match: ["Issuer: CN = Kimberlite production CA", "Not After : (Oct|Nov|Dec) .* 2026", "DNS:new-node"] }
  - id: wait-for-it
    run: timeout 120 kimberlite-cli replica status --replica-id 4 --wait-healthy
    expect: { match: ['"status": *"normal"'] }
  - id: size-rose
    run: |
      timeout 60 kimberlite-cli replica status --replica-id 3 --wait-healthy > /dev/null
      kimberlite-cli cluster status
    expect: { match: ["cluster: size 5", 'quorum: available \(5 of 5'] }
recovered: { within: 600s }
must_reach: ["fault:tls.mismatch", "fault:process.crash", join-refused, join-rejected, membership-stable-settled]
variants:
  safe: {follows: correction}
