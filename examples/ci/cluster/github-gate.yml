# Gives one verdict on your system before a deploy. A workflow that deploys can call this one, and verify its attestation.json.
# BASELINE names the attestation of an earlier gate to compare with, if you keep one.
name: firedrill gate
on:
  push:
    tags: ['v*']
  workflow_dispatch:
  workflow_call:
    outputs:
      node:
        value: ${{ jobs.build.outputs.node }}
      image:
        value: ${{ jobs.build.outputs.image }}
permissions:
  contents: read
env:
  POLICY: firedrill.gate.yaml
  BASELINE: ''
  # The jobs after the build run in this image.
  FIREDRILL_IMAGE: buildpack-deps:24.04
jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    outputs:
      node: ${{ steps.pin.outputs.node }}
      image: ${{ steps.pin.outputs.image }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      # The runners of one workflow can differ, and the merge refuses shards that had another Node or libc.
      - name: choose the versions for the other jobs
        id: pin
        run: |
          echo "node=$(node -p process.versions.node)" >> "$GITHUB_OUTPUT"
          docker pull "$FIREDRILL_IMAGE"
          image=$(docker inspect --format '{{index .RepoDigests 0}}' "$FIREDRILL_IMAGE")
          echo "image=$image" >> "$GITHUB_OUTPUT"
      - run: npm ci
      - run: test ! -e firedrill.install.sh || sh firedrill.install.sh
      - run: mkdir -p reports && touch reports/build-start
      - run: sh firedrill.build.sh
      # Only programs are handed on, because other files may hold secrets. An archive keeps their permission to execute.
      - run: |
          find . -not -type d -cnewer reports/build-start \
            \( -perm -u+x -o -name '*.so*' -o -name '*.jar' -o -name '*.class' -o -name '*.tar' -o -path '*/charts/*.tgz' \) \
            -not -path './reports/*' -not -path '*/target/*/deps/*' -not -path '*/target/*/build/*/build[-_]script*' \
            -print0 | tar -czf reports/binaries.tar.gz --null -T -
      - uses: actions/upload-artifact@v7
        with:
          name: firedrill-build
          overwrite: true
          path: |
            reports/binaries.tar.gz
            reports/images.tar

  shard:
    needs: build
    runs-on: ubuntu-24.04
    container:
      image: ${{ needs.build.outputs.image }}
      options: --security-opt seccomp=unconfined --init
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        # Add numbers to use more machines.
        shard: [1, 2, 3]
    env:
      SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
    steps:
      - uses: actions/checkout@v7
      - name: prepare the container
        if: job.container.id
        run: |
          apt-get update && apt-get install -y sudo
          echo 'debconf debconf/frontend select Noninteractive' | debconf-set-selections
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ needs.build.outputs.node }}
      - run: npm ci
      - run: test ! -e firedrill.install.sh || sh firedrill.install.sh
      - uses: actions/download-artifact@v8
        with:
          name: firedrill-build
          path: reports/
      - run: |
          tar -xzf reports/binaries.tar.gz
          test ! -e reports/images.tar || docker load -i reports/images.tar
      - run: npx firedrill gate --config firedrill.config.ts --policy "$POLICY" --commit "$GITHUB_SHA" --shard "$SHARD" --reports reports/shard
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: firedrill-gate-shard-${{ matrix.shard }}
          overwrite: true
          path: reports/shard/

  gate:
    needs: [build, shard]
    # The verdict and the reports matter most when a shard has failed.
    if: ${{ !cancelled() && needs.build.result == 'success' }}
    runs-on: ubuntu-24.04
    container:
      image: ${{ needs.build.outputs.image }}
      options: --security-opt seccomp=unconfined --init
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - name: prepare the container
        if: job.container.id
        run: |
          apt-get update && apt-get install -y sudo
          echo 'debconf debconf/frontend select Noninteractive' | debconf-set-selections
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ needs.build.outputs.node }}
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
          pattern: firedrill-gate-shard-*
          path: reports/shards/
      - run: npx firedrill gate --config firedrill.config.ts --policy "$POLICY" --commit "$GITHUB_SHA" --merge reports/shards --reports reports/gate ${BASELINE:+--baseline "$BASELINE"}
      - name: summary
        if: always()
        run: |
          test -e reports/gate/summary.md || exit 0
          cat reports/gate/summary.md >> "$GITHUB_STEP_SUMMARY"
          cat reports/gate/annotations.txt
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: firedrill-gate
          overwrite: true
          path: reports/gate/
