# Deploys the very programs that the gate has tested. Remove `push` from firedrill-gate.yml, or the gate runs twice.
name: deploy
on:
  push: {tags: ['v*']}
permissions: {contents: read}
jobs:
  gate: {uses: ./.github/workflows/firedrill-gate.yml}

  # This job needs the libraries that the gate had. If the gate's jobs have no `container`, remove it here too.
  verify:
    needs: gate
    runs-on: ubuntu-24.04
    container: {image: '${{ needs.gate.outputs.image }}', options: --security-opt seccomp=unconfined --init}
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/firedrill
      - uses: actions/download-artifact@v8
        with: {name: firedrill-gate, path: reports/gate/}
      # In a project that has firedrill from npm, this is npx firedrill.
      - run: firedrill gate --verify reports/gate/attestation.json

  deploy:
    needs: verify
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with: {name: firedrill-build, path: reports/}
      - run: |
          tar -xzf reports/binaries.tar.gz
          test ! -e reports/images.tar || docker load -i reports/images.tar
      - run: ./deploy.sh
