# Deploys the very programs that the gate has tested. Remove `push` from firedrill-gate.yml, or the gate runs twice.
name: deploy
on:
  push:
    tags: ['v*']
permissions:
  contents: read
jobs:
  gate:
    uses: ./.github/workflows/firedrill-gate.yml

  deploy:
    needs: gate
    runs-on: ubuntu-24.04
    # If the job `gate` of firedrill-gate.yml installs more, such as Java, copy those steps.
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - run: npm ci
      - run: test ! -e firedrill.install.sh || sh firedrill.install.sh
      - uses: actions/download-artifact@v8
        with:
          name: firedrill-build
          path: reports/
      - run: |
          tar -xzf reports/binaries.tar.gz
          test ! -e reports/images.tar || docker load -i reports/images.tar
      - uses: actions/download-artifact@v8
        with:
          name: firedrill-gate
          path: reports/gate/
      - run: npx firedrill gate --verify reports/gate/attestation.json
      - run: ./deploy.sh
