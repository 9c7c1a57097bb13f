# Include from .gitlab-ci.yml. The campaign runs in scheduled pipelines, the gate on tags, and the corpus in branch pipelines.
# If your own tests run in merge request pipelines, set the variable FIREDRILL_PIPELINE to "merge-request" in .gitlab-ci.yml.
# A job that deploys extends .firedrill, needs firedrill-build and firedrill-gate, and begins with gate --verify.

.firedrill:
  # firedrill-build sets this.
  image: $FIREDRILL_IMAGE
  stage: test
  variables:
    POLICY: firedrill.gate.yaml
    FIREDRILL_FOR: 40m
    # GitLab refuses an artifact above its limit, by default 100 MB. Above this size, a job leaves out its pack and keeps the bundles.
    ARTIFACT_MB: 90
  # init lets the package managers and firedrill keep their caches in this folder.
  cache:
    - &firedrill-downloads
      key: firedrill-$CI_JOB_NAME_SLUG
      paths:
        - reports/.cache/
  before_script:
    - sh firedrill.fetch.sh "$HOME/.firedrill"
    - export PATH="$HOME/.firedrill/bin:$PATH"
    - test ! -e firedrill.install.sh || sh firedrill.install.sh
    - test ! -e reports/binaries.tar.gz || tar -xzf reports/binaries.tar.gz
    - test ! -e reports/images.tar || docker load -i reports/images.tar

firedrill-build:
  extends: .firedrill
  image: buildpack-deps:trixie
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" || $CI_COMMIT_TAG
    # GitLab judges a merge request by its own pipeline if it has one. So a pipeline of only these jobs would hide your failed tests.
    - &firedrill-change
      if: ($CI_COMMIT_BRANCH && $CI_PIPELINE_SOURCE != "schedule" && $FIREDRILL_PIPELINE != "merge-request") || ($CI_MERGE_REQUEST_IID && $FIREDRILL_PIPELINE == "merge-request")
      exists: ['**/corpus/**/*.json']
  script:
    # A tag can move between two jobs, and the merge refuses shards that had another libc. So the other jobs get a digest.
    - apt-get update && apt-get install -y skopeo
    - image=$(skopeo inspect --no-tags --format '{{.Name}}@{{.Digest}}' "docker://$CI_JOB_IMAGE")
    - mkdir -p reports && echo "FIREDRILL_IMAGE=$image" > reports/image.env
    - mkdir -p reports && touch reports/build-start
    - sh firedrill.build.sh
    # Only programs are handed on, because other files may hold secrets. An archive keeps their permission to execute.
    - |
      find . -not -type d -cnewer reports/build-start \
        \( -perm -u+x -o -name '*.so*' -o -name '*.jar' -o -name '*.class' -o -name '*.tar' -o -path '*/charts/*.tgz' \) \
        -not -path './reports/*' -not -path '*/target/*/deps/*' -not -path '*/target/*/build/*/build[-_]script*' \
        -print0 | tar -czf reports/binaries.tar.gz --null -T -
  artifacts:
    paths:
      - reports/binaries.tar.gz
      - reports/images.tar
    reports:
      dotenv: reports/image.env

.firedrill-shard:
  extends: .firedrill
  needs: [firedrill-build]
  # Raise this to use more machines.
  parallel: 3
  timeout: 3h
  after_script:
    - &firedrill-fit |
      bytes=$(tar -cz --exclude binaries.tar.gz --exclude images.tar --exclude .cache reports | wc -c)
      test "$bytes" -lt "${ARTIFACT_MB}000000" || find reports/* -type d -name pack -prune -exec rm -rv {} +
  artifacts:
    when: always
    paths:
      - reports/shards/

firedrill-nightly-shard:
  extends: .firedrill-shard
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  cache:
    - *firedrill-downloads
    - key: firedrill-campaigns
      paths:
        - reports/campaigns.db*
      policy: pull
  script:
    - seed=$(echo "$CI_PIPELINE_ID" | cksum | cut -d ' ' -f 1)
    # Only the merge can say whether too many runs were inconclusive, which is exit code 2.
    - firedrill fuzz --config firedrill.config.ts --db reports/campaigns.db --for "$FIREDRILL_FOR" --seed "$seed" --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL" --reports "reports/shards/$CI_NODE_INDEX" || test $? = 2

# If RACE makes your config choose a build with a race detector, set FIREDRILL_RACE to "on". This job then searches that build.
firedrill-nightly-race:
  extends: .firedrill
  needs: [firedrill-build]
  variables:
    FIREDRILL_RACE: "off"
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $FIREDRILL_RACE == "on"
  script:
    - RACE=1 firedrill fuzz --config firedrill.config.ts --for 10m --reports reports/race
  after_script:
    - *firedrill-fit
  artifacts:
    when: always
    paths:
      - reports/race/

firedrill-nightly:
  extends: .firedrill
  needs: [firedrill-build, firedrill-nightly-shard]
  timeout: 3h
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      # The verdict and the reports matter most when a shard has failed.
      when: always
  cache:
    - *firedrill-downloads
    - key: firedrill-campaigns
      paths:
        - reports/campaigns.db*
      when: always
  script:
    - touch reports/began
    - firedrill fuzz --config firedrill.config.ts --db reports/campaigns.db --merge reports/shards
    # Looks for each fixed bug near its place and near the changed code.
    - test ! -d corpus || firedrill corpus run --nearby --config firedrill.config.ts
  after_script:
    # If the merge has refused the shards, the database has only earlier nights, which must not pass for this one.
    - test -e reports/began && test reports/campaigns.db -nt reports/began || exit 0
    - export PATH="$HOME/.firedrill/bin:$PATH"
    - firedrill report reports/campaigns.db --format markdown --out reports/summary.md
    - firedrill report reports/campaigns.db --format junit --out reports/junit.xml
    - firedrill report reports/campaigns.db --format json --out reports/report.json
    - rm -rf reports/shards
    - *firedrill-fit
  artifacts:
    when: always
    paths:
      - reports/runs/
      - reports/excused/
      - reports/logged/
      - reports/corpus/
      - reports/campaigns.db*
      - reports/summary.md
      - reports/report.json
      - reports/junit.xml
    reports:
      junit: reports/junit.xml

firedrill-gate-shard:
  extends: .firedrill-shard
  rules:
    - if: $CI_COMMIT_TAG
  script:
    - firedrill gate --config firedrill.config.ts --policy "$POLICY" --commit "$CI_COMMIT_SHA" --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL" --reports "reports/shards/$CI_NODE_INDEX"

firedrill-gate:
  extends: .firedrill
  needs: [firedrill-build, firedrill-gate-shard]
  rules:
    - if: $CI_COMMIT_TAG
      when: always
  script:
    - firedrill gate --config firedrill.config.ts --policy "$POLICY" --commit "$CI_COMMIT_SHA" --merge reports/shards --reports reports/gate
  after_script:
    - rm -rf reports/shards
    - *firedrill-fit
  artifacts:
    when: always
    paths:
      - reports/gate/
    reports:
      junit: reports/gate/junit.xml

# Runs the quick form of each fixed bug in the corpus. That is no full retest, which the gate makes.
firedrill-corpus:
  extends: .firedrill
  needs: [firedrill-build]
  rules:
    - *firedrill-change
  script:
    - test ! -d corpus || firedrill corpus run --quick --config firedrill.config.ts --junit reports/corpus/junit.xml
  after_script:
    - *firedrill-fit
  artifacts:
    when: always
    paths:
      - reports/corpus/
    reports:
      junit: reports/corpus/junit.xml
