# Checks the specifications of a repository: copy it to .gitlab-ci.yml, or include it there.
#
# Merge requests show results and findings; the page is an artifact. A scheduled pipeline goes on every night with a search
# that is too long for one run.
variables:
  DISTCHECK_REPOSITORY: https://git.example.com/distcheck.git
  # A commit. The installed copy is cached by this name, so a branch would never be fetched again.
  DISTCHECK_VERSION: "cb53d3aaaa87"
  # Specifications are compiled again only when they change.
  DISTCHECK_CACHE: $CI_PROJECT_DIR/.distcheck/compiled

.distcheck:
  image: swift:6.3
  cache: &installed
    key: distcheck-$DISTCHECK_VERSION
    paths: [.distcheck/]
    when: always
  before_script:
    - export PATH="$CI_PROJECT_DIR/.distcheck/bin:$PATH"
    # The doctor also fails if the image has got another compiler.
    - |
      if ! distcheck doctor; then
        git clone "$DISTCHECK_REPOSITORY" /tmp/distcheck
        git -C /tmp/distcheck checkout "$DISTCHECK_VERSION"
        /tmp/distcheck/install .distcheck
      fi

specifications:
  extends: .distcheck
  # Without rules, a job is left out of the pipelines of merge requests.
  rules:
    - when: on_success
  script:
    - distcheck Specs --html report.html --junit results.xml --code-quality findings.json
  artifacts:
    when: always
    expose_as: distcheck
    paths: [report.html]
    reports:
      junit: results.xml
      codequality: findings.json

nightly:
  extends: .distcheck
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  # GitLab ends a job after one hour by default, and its own runners allow three. The search leaves an hour for the rest.
  timeout: 3h
  cache:
    - *installed
    - key: search
      paths: [search/]
      when: always
  # Exit code 20 says that the next night will get further.
  allow_failure:
    exit_codes: 20
  script:
    - distcheck Specs/raft.swift --model "four terms" --continue --checkpoint search --spill search --timeout 2h --html report.html
  artifacts:
    when: always
    paths: [report.html]
