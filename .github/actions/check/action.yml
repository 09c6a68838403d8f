name: distcheck
description: Checks specifications of distributed protocols. It needs a Swift 6.3 toolchain on PATH.
inputs:
  arguments:
    description: What follows "distcheck" on a command line, quoted as in a shell.
    default: Specs
  search:
    description: >-
      A name for a search that takes several runs. Each run then continues the one before, and passes if it has found
      nothing by the end of its time. The arguments have to name one model.
    default: ""
  timeout:
    description: How long each run of such a search may take. Leave half an hour of the job's time for the rest.
    default: 5h
runs:
  using: composite
  steps:
    # A compiler reads only its own modules, so its version is a part of the key.
    - id: version
      shell: bash
      env:
        ARGUMENTS: ${{ inputs.arguments }}
      run: |
        cd "$GITHUB_ACTION_PATH/../../.."
        sum=$({
          swiftc --version 2>&1
          find Package.swift install Sources -type f | LC_ALL=C sort | xargs cat
        } | cksum | tr ' ' -)
        echo "key=$RUNNER_OS-$RUNNER_ARCH-$sum" >> "$GITHUB_OUTPUT"
        echo "use=$(echo "$ARGUMENTS" | cksum | tr ' ' -)" >> "$GITHUB_OUTPUT"
        echo "$RUNNER_TEMP/distcheck/installed/bin" >> "$GITHUB_PATH"
    - id: installed
      uses: actions/cache/restore@v4
      with:
        path: ${{ runner.temp }}/distcheck/installed
        key: distcheck-${{ steps.version.outputs.key }}
    - if: steps.installed.outputs.cache-hit != 'true'
      shell: bash
      run: |
        "$GITHUB_ACTION_PATH/../../../install" "$RUNNER_TEMP/distcheck/installed"
    # Saved at once, since a job that finds a violation fails, and saves nothing at its end.
    - if: steps.installed.outputs.cache-hit != 'true'
      uses: actions/cache/save@v4
      with:
        path: ${{ runner.temp }}/distcheck/installed
        key: distcheck-${{ steps.version.outputs.key }}

    # An entry of the cache never changes. So each run saves one of its own, and restores the latest.
    - id: compiled
      uses: actions/cache/restore@v4
      with:
        path: ${{ runner.temp }}/distcheck/compiled
        key: distcheck-compiled-${{ steps.version.outputs.key }}-${{ steps.version.outputs.use }}-${{ github.sha }}
        restore-keys: distcheck-compiled-${{ steps.version.outputs.key }}-${{ steps.version.outputs.use }}-
    - id: search
      if: inputs.search != ''
      uses: actions/cache/restore@v4
      with:
        path: ${{ runner.temp }}/distcheck/search
        key: distcheck-search-${{ inputs.search }}-run-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: distcheck-search-${{ inputs.search }}-run-

    - id: check
      shell: bash
      env:
        ARGUMENTS: ${{ inputs.arguments }}
        SEARCH: ${{ inputs.search }}
        TIMEOUT: ${{ inputs.timeout }}
      run: |
        export DISTCHECK_CACHE=$RUNNER_TEMP/distcheck/compiled
        eval "arguments=($ARGUMENTS)"
        # shellcheck disable=SC2154 # eval has set it
        if [ -z "$SEARCH" ]; then exec distcheck "${arguments[@]}"; fi
        folder=$RUNNER_TEMP/distcheck/search
        # Exit code 20 says that the next run will get further.
        distcheck "${arguments[@]}" --continue --checkpoint "$folder" --spill "$folder" --timeout "$TIMEOUT" || [ $? = 20 ]

    - if: always() && steps.check.outcome != 'skipped' && steps.compiled.outputs.cache-hit != 'true'
      uses: actions/cache/save@v4
      with:
        path: ${{ runner.temp }}/distcheck/compiled
        key: ${{ steps.compiled.outputs.cache-primary-key }}
    - if: always() && steps.search.outcome == 'success'
      uses: actions/cache/save@v4
      with:
        path: ${{ runner.temp }}/distcheck/search
        key: ${{ steps.search.outputs.cache-primary-key }}
