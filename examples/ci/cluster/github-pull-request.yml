# Runs the quick form of each fixed bug in the corpus. That is no full retest, which the gate makes.
name: firedrill fixed bugs
on: pull_request
permissions: {contents: read}
jobs:
  build: {uses: ./.github/workflows/firedrill-build.yml}
  corpus:
    needs: build
    if: ${{ !cancelled() }} # GitHub counts a skipped check as passed, so a broken build must fail this one too.
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/firedrill
      - run: test ! -d corpus || firedrill corpus run --quick --config firedrill.config.ts --junit reports/corpus/junit.xml
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: firedrill-corpus, overwrite: true, if-no-files-found: ignore, path: reports/corpus/}
