# Checks the specifications of a repository in four jobs, and merges their results. Copy it to .github/workflows, and replace
# OWNER by the owner of your copy of distcheck.
name: specifications in shards
on: [push, pull_request]

permissions:
  contents: read

jobs:
  shard:
    runs-on: ubuntu-latest
    container: swift:6.3
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v4
      - uses: OWNER/distcheck/.github/actions/check@main
        with:
          arguments: doctor
      # The merge has the verdict. It also refuses a shard that has not come to its end.
      - run: distcheck Specs --shard ${{ matrix.shard }}/4 --json > shard-${{ matrix.shard }}.json || true
      - uses: actions/upload-artifact@v4
        with:
          name: shard-${{ matrix.shard }}
          path: shard-${{ matrix.shard }}.json

  merge:
    needs: shard
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    container: swift:6.3
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true
      - uses: OWNER/distcheck/.github/actions/check@main
        with:
          arguments: merge shard-*.json --html report.html --junit results.xml --sarif findings.sarif
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: report
          path: |
            report.html
            results.xml
            findings.sarif
