# Runs the quick form of each fixed bug in the corpus. That is no full retest, which the gate makes.
name: firedrill fixed bugs
on:
  pull_request:
permissions:
  contents: read
jobs:
  corpus:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: npm ci
      - run: test ! -e firedrill.install.sh || sh firedrill.install.sh
      - run: sh firedrill.build.sh
      # A project has no corpus until its first bug is kept.
      - run: test ! -d corpus || npx firedrill corpus run --quick --config firedrill.config.ts --junit reports/corpus/junit.xml
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: firedrill-corpus
          overwrite: true
          if-no-files-found: ignore
          path: reports/corpus/
