# Runs many seeds of your system at night. Known failures are told apart from new ones, and a kill loses no result.
name: firedrill nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
env:
  FIREDRILL_FOR: 2h
jobs:
  campaign:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      # Signatures that triage has marked as known stay known from night to night.
      - uses: actions/cache/restore@v6
        with:
          path: reports/campaigns.db*
          key: firedrill-campaigns-${{ github.run_id }}
          restore-keys: firedrill-campaigns-
      - name: campaign
        run: |
          mkdir -p reports && touch reports/began
          npx firedrill fuzz --config firedrill.config.ts --for "$FIREDRILL_FOR" --db reports/campaigns.db --db-max 64
      # A night that found something fails, and its database is the one that matters. After a kill it has a -wal file.
      - uses: actions/cache/save@v6
        if: always()
        with:
          path: reports/campaigns.db*
          key: firedrill-campaigns-${{ github.run_id }}-${{ github.run_attempt }}
      # If fuzz could not start, the database has only earlier nights, which must not pass for this one.
      - name: a campaign has begun
        id: begun
        if: always()
        run: test reports/campaigns.db -nt reports/began
      - name: summary
        if: always() && steps.begun.outcome == 'success'
        run: |
          npx firedrill report reports/campaigns.db --format markdown --out reports/summary.md
          cat reports/summary.md >> "$GITHUB_STEP_SUMMARY"
      - name: annotations
        if: always() && steps.begun.outcome == 'success'
        run: npx firedrill report reports/campaigns.db --format github
      - name: files
        if: always() && steps.begun.outcome == 'success'
        run: |
          npx firedrill report reports/campaigns.db --format junit --out reports/junit.xml
          npx firedrill report reports/campaigns.db --format json --out reports/report.json
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: firedrill-nightly
          path: |
            reports/runs/
            reports/excused/
            reports/logged/
            reports/campaigns.db*
            reports/junit.xml
            reports/report.json
            reports/summary.md
