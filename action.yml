# One step of a workflow that checks scenarios in a pull request: docs/ci.md.
name: kafkasim
description: Fail a change that increases data loss, write stalls or consumer lag in a Kafka cluster
inputs:
  scenarios:
    description: Scenario files and folders, separated by spaces
    default: kafka/
  baseline:
    description: The committed baseline file to compare with
    default: kafka/baseline.yaml
  audit:
    description: Configuration files and folders to audit instead of checking scenarios, separated by spaces
    default: ""
  flags:
    description: Extra flags for kafkasim check or kafkasim audit, such as --faults standard
    default: ""
runs:
  using: composite
  steps:
    # Tags and branches move, so the cache key is a checksum of the source files.
    - id: source
      shell: bash
      run: echo "key=$(cd "$GITHUB_ACTION_PATH" && find action.yml go.mod go.sum *.go cmd harness internal models reports scenarios sim -type f -exec cksum {} + | LC_ALL=C sort | cksum | tr ' ' -)" >> "$GITHUB_OUTPUT"
    - id: built
      uses: actions/cache@v6
      with:
        path: ${{ runner.temp }}/kafkasim
        key: kafkasim-${{ runner.os }}-${{ runner.arch }}-${{ steps.source.outputs.key }}
    - if: steps.built.outputs.cache-hit != 'true'
      uses: actions/setup-go@v7
      with:
        go-version-file: ${{ github.action_path }}/go.mod
        cache: false
    - if: steps.built.outputs.cache-hit != 'true'
      shell: bash
      run: CGO_ENABLED=0 go build -C "$GITHUB_ACTION_PATH" -trimpath -buildvcs=false -o "$RUNNER_TEMP/kafkasim/" ./cmd/kafkasim
    - shell: bash
      env:
        SCENARIOS: ${{ inputs.scenarios }}
        BASELINE: ${{ inputs.baseline }}
        AUDIT: ${{ inputs.audit }}
        FLAGS: ${{ inputs.flags }}
      # Exit code 98 (inconclusive) is only a warning, but a check that finishes no run fails.
      run: |
        if [ -n "$AUDIT" ]; then
          "$RUNNER_TEMP/kafkasim/kafkasim" audit $AUDIT --markdown "$GITHUB_STEP_SUMMARY" $FLAGS || [ $? = 98 ]
        else
          "$RUNNER_TEMP/kafkasim/kafkasim" check $SCENARIOS --baseline "$BASELINE" --summary "$GITHUB_STEP_SUMMARY" --require-runs $FLAGS || [ $? = 98 ]
        fi
