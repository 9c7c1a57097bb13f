# Gives one verdict on your system before a deploy. A workflow that deploys can call this one, and verify its attestation.json.
# BASELINE names the attestation of an earlier gate to compare with, if you keep one.
name: firedrill gate
on:
  push:
    tags: ['v*']
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
env:
  POLICY: firedrill.gate.yaml
  BASELINE: ''
jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - name: gate
        run: npx firedrill gate --config firedrill.config.ts --policy "$POLICY" --commit "$GITHUB_SHA" --reports reports/gate ${BASELINE:+--baseline "$BASELINE"}
      - name: failures that were kept
        run: test ! -d corpus || npx firedrill corpus run --config firedrill.config.ts
      - name: summary
        if: always()
        run: |
          cat reports/gate/summary.md >> "$GITHUB_STEP_SUMMARY"
          cat reports/gate/annotations.txt
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: firedrill-gate
          path: reports/gate/
