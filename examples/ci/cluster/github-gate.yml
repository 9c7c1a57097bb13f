# Gives one verdict on your system before a deploy. A workflow that deploys can call this one, and verify its attestation.json.
name: firedrill gate
on:
  push: {tags: ['v*']}
  workflow_dispatch:
  workflow_call:
    outputs: {image: {value: '${{ jobs.build.outputs.image }}'}}
permissions: {contents: read}
env: {POLICY: firedrill.gate.yaml, BASELINE: ''} # BASELINE may name the attestation of an earlier gate to compare with.
jobs:
  build: {uses: ./.github/workflows/firedrill-build.yml}
  shard:
    needs: build
    runs-on: ubuntu-24.04
    container: {image: '${{ needs.build.outputs.image }}', options: --security-opt seccomp=unconfined --init}
    timeout-minutes: 180
    strategy: {fail-fast: false, matrix: {shard: [1, 2, 3]}} # Add numbers to use more machines.
    env: {SHARD: '${{ matrix.shard }}/${{ strategy.job-total }}'}
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/firedrill
      - run: firedrill gate --config firedrill.config.ts --policy "$POLICY" --commit "$GITHUB_SHA" --shard "$SHARD" --reports reports/shard
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: 'firedrill-gate-shard-${{ matrix.shard }}', overwrite: true, path: reports/shard/}
  gate:
    needs: [build, shard]
    if: ${{ !cancelled() && needs.build.result == 'success' }} # The reports matter most when a shard has failed.
    runs-on: ubuntu-24.04
    container: {image: '${{ needs.build.outputs.image }}', options: --security-opt seccomp=unconfined --init}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/firedrill
      - uses: actions/download-artifact@v8
        with: {pattern: 'firedrill-gate-shard-*', path: reports/shards/}
      - run: firedrill gate --config firedrill.config.ts --policy "$POLICY" --commit "$GITHUB_SHA" --merge reports/shards --reports reports/gate ${BASELINE:+--baseline "$BASELINE"}
      - if: always()
        run: |
          test -e reports/gate/summary.md || exit 0
          cat reports/gate/summary.md >> "$GITHUB_STEP_SUMMARY"
          cat reports/gate/annotations.txt
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: firedrill-gate, overwrite: true, path: reports/gate/}
