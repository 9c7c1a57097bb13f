# Runs many seeds of your system at night. Known failures are told apart from new ones, and each night goes on from the last.
name: firedrill nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
env:
  FIREDRILL_FOR: 40m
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
      # The database says what earlier nights have tried.
      - uses: actions/cache/restore@v6
        with:
          path: reports/campaigns.db*
          key: firedrill-campaigns-${{ github.run_id }}
          restore-keys: firedrill-campaigns-
      # Only the merge can say whether too many runs were inconclusive, which is exit code 2.
      - run: |
          seed=$(echo "$GITHUB_RUN_ID" | cksum | cut -d ' ' -f 1)
          npx firedrill fuzz --config firedrill.config.ts --db reports/campaigns.db --for "$FIREDRILL_FOR" --seed "$seed" --shard "$SHARD" --reports reports/shard || test $? = 2
      # If RACE makes your config choose a build with a race detector, this step searches that build on the first shard.
      # - if: matrix.shard == 1
      #   run: RACE=1 npx firedrill fuzz --config firedrill.config.ts --for 10m --reports reports/shard/race
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: firedrill-nightly-shard-${{ matrix.shard }}
          overwrite: true
          path: reports/shard/

  campaign:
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
          pattern: firedrill-nightly-shard-*
          path: reports/shards/
      - uses: actions/cache/restore@v6
        with:
          path: reports/campaigns.db*
          key: firedrill-campaigns-${{ github.run_id }}
          restore-keys: firedrill-campaigns-
      - run: |
          touch reports/began
          npx firedrill fuzz --config firedrill.config.ts --db reports/campaigns.db --merge reports/shards
      # A night that found something fails, and its database is the one that matters. After a kill it has a -wal file.
      - uses: actions/cache/save@v6
        if: always()
        with:
          path: reports/campaigns.db*
          key: firedrill-campaigns-${{ github.run_id }}-${{ github.run_attempt }}
      # If the merge has refused the shards, the database has only earlier nights, which must not pass for this one.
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
          overwrite: true
          path: |
            reports/runs/
            reports/excused/
            reports/logged/
            reports/campaigns.db*
            reports/junit.xml
            reports/report.json
            reports/summary.md
