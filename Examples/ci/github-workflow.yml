# Checks the specifications of a repository: copy it to .github/workflows/specifications.yml, and replace OWNER by the owner
# of your copy of distcheck.
#
# Findings appear at their lines in the pull request, and the summary of the job has the table of all models: distcheck
# writes both by itself here. Every night a search that is too long for one run goes on where it was stopped.
name: specifications
on:
  push:
  pull_request:
  schedule:
    - cron: "17 1 * * *"

permissions:
  contents: read
  actions: read # uploading findings needs it in a private repository
  security-events: write # for the findings under "Code scanning"

jobs:
  check:
    runs-on: ubuntu-latest
    container: swift:6.3
    steps:
      - uses: actions/checkout@v4
      - uses: OWNER/distcheck/.github/actions/check@main
        with:
          arguments: Specs --html report.html --sarif findings.sarif --junit results.xml
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: report
          path: |
            report.html
            results.xml
      - uses: github/codeql-action/upload-sarif@v4
        if: always()
        with:
          sarif_file: findings.sarif

  nightly:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    container: swift:6.3
    # The most that GitHub allows on its own runners. The search takes five hours of it.
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v4
      - uses: OWNER/distcheck/.github/actions/check@main
        with:
          arguments: Specs/raft.swift --model "four terms" --html report.html
          search: raft
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: nightly-report
          path: report.html
