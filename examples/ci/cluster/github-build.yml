name: firedrill build
on:
  workflow_call:
    outputs: {image: {value: '${{ jobs.firedrill-build.outputs.image }}'}}
jobs:
  firedrill-build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    outputs: {image: '${{ steps.image.outputs.digest }}'}
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/firedrill
      # Runners can differ, and the merge refuses shards that had another libc. So the other jobs run in one image.
      - id: image
        env: {FIREDRILL_IMAGE: 'buildpack-deps:24.04'}
        run: |
          docker pull "$FIREDRILL_IMAGE"
          docker inspect --format 'digest={{index .RepoDigests 0}}' "$FIREDRILL_IMAGE" >> "$GITHUB_OUTPUT"
      - run: mkdir -p reports && touch reports/build-start && sh firedrill.build.sh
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
