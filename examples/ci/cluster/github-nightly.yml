# Runs many seeds of your system at night. Known failures are told apart from new ones, and each night goes on from the last.
name: firedrill nightly
on:
  schedule: [{cron: '17 2 * * *'}]
  workflow_dispatch:
permissions: {contents: read}
env: {FIREDRILL_FOR: 40m}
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
      - uses: actions/cache/restore@v6
        with: {path: reports/campaigns.db*, key: 'firedrill-campaigns-${{ github.run_id }}', restore-keys: firedrill-campaigns-}
      # Only the merge can say whether too many runs were inconclusive, which is exit code 2.
      - run: |
          seed=$(echo "$GITHUB_RUN_ID" | cksum | cut -d ' ' -f 1)
          firedrill fuzz --config firedrill.config.ts --db reports/campaigns.db --for "$FIREDRILL_FOR" --seed "$seed" --shard "$SHARD" --reports reports/shard || test $? = 2
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: 'firedrill-nightly-shard-${{ matrix.shard }}', overwrite: true, path: reports/shard/}
  campaign:
    needs: [build, shard]
    if: ${{ !cancelled() && needs.build.result == 'success' }} # The reports matter most when a shard has failed.
    runs-on: ubuntu-24.04
    container: {image: '${{ needs.build.outputs.image }}', options: --security-opt seccomp=unconfined --init}
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/firedrill
      - uses: actions/download-artifact@v8
        with: {pattern: 'firedrill-nightly-shard-*', path: reports/shards/}
      - uses: actions/cache/restore@v6
        with: {path: reports/campaigns.db*, key: 'firedrill-campaigns-${{ github.run_id }}', restore-keys: firedrill-campaigns-}
      - run: touch reports/began && firedrill fuzz --config firedrill.config.ts --db reports/campaigns.db --merge reports/shards
      - uses: actions/cache/save@v6
        if: always()
        with: {path: reports/campaigns.db*, key: 'firedrill-campaigns-${{ github.run_id }}-${{ github.run_attempt }}'}
      # If the merge has refused the shards, the database has only earlier nights, which must not pass for this one.
      - if: always()
        run: |
          test -e reports/began && test reports/campaigns.db -nt reports/began || exit 1
          firedrill report reports/campaigns.db --format markdown --out reports/summary.md
          cat reports/summary.md >> "$GITHUB_STEP_SUMMARY"
          firedrill report reports/campaigns.db --format github
          firedrill report reports/campaigns.db --format junit --out reports/junit.xml
          firedrill report reports/campaigns.db --format json --out reports/report.json
      - if: ${{ !cancelled() }} # Looks for each fixed bug near its place and near the changed code.
        run: test ! -d corpus || firedrill corpus run --nearby --config firedrill.config.ts
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: firedrill-nightly
          overwrite: true
          path: |
            reports/runs/
            reports/excused/
            reports/logged/
            reports/corpus/
            reports/campaigns.db*
            reports/junit.xml
            reports/report.json
            reports/summary.md
