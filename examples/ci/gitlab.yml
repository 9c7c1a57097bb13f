# Include from .gitlab-ci.yml. The campaign runs in scheduled pipelines, and the gate on tags.

.firedrill:
  image: node:26
  before_script:
    - npm ci

firedrill-nightly:
  extends: .firedrill
  stage: test
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  timeout: 3h
  variables:
    FIREDRILL_FOR: 2h
  cache:
    key: firedrill-campaigns
    paths:
      - reports/campaigns.db*
    when: always
  script:
    - mkdir -p reports && touch reports/began
    - npx firedrill fuzz --config firedrill.config.ts --for "$FIREDRILL_FOR" --db reports/campaigns.db --db-max 64
  after_script:
    # If fuzz could not start, the database has only earlier nights, which must not pass for this one.
    - test -e reports/began && test reports/campaigns.db -nt reports/began || exit 0
    - npx firedrill report reports/campaigns.db --format markdown --out reports/summary.md
    - npx firedrill report reports/campaigns.db --format junit --out reports/junit.xml
    - npx firedrill report reports/campaigns.db --format json --out reports/report.json
  artifacts:
    when: always
    paths:
      - reports/runs/
      - reports/excused/
      - reports/logged/
      - reports/campaigns.db*
      - reports/summary.md
      - reports/report.json
      - reports/junit.xml
    reports:
      junit: reports/junit.xml

firedrill-gate:
  extends: .firedrill
  stage: test
  rules:
    - if: $CI_COMMIT_TAG
  timeout: 2h
  variables:
    POLICY: firedrill.gate.yaml
  script:
    - npx firedrill gate --config firedrill.config.ts --policy "$POLICY" --commit "$CI_COMMIT_SHA" --reports reports/gate
    - test ! -d corpus || npx firedrill corpus run --config firedrill.config.ts
  artifacts:
    when: always
    paths:
      - reports/gate/
    reports:
      junit: reports/gate/junit.xml
