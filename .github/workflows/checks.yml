# Every step of .ci/run, in five jobs. src/docs/internals/ci.md describes the steps.
name: Checks

on:
  workflow_call:
    inputs:
      full:
        description: Run at the full depth, with fresh seeds
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  run:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: build
            steps: verify lint install reproducible spring examples cluster-manager
          - name: simulations
            steps: units threads simulations mutants ${{ inputs.full && 'matrix fuzz' || '' }}
          - name: processes
            steps: processes released upgrades
          - name: interfaces
            steps: deploy chart openapi console readme cluster languages scenario
          - name: platforms
            steps: ${{ inputs.full && 'windows localhost' || '' }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The upgrade tests build the last release from the history.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Run the steps
        if: ${{ matrix.steps != '' }}
        env:
          ARGUMENTS: ${{ inputs.full && 'full' || '' }} ${{ matrix.steps }}
          CI_KEEP_GOING: 1
          CI_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
        run: |
          read -ra arguments <<<"$ARGUMENTS"
          sudo --preserve-env=CI,CI_BASE,CI_KEEP_GOING,JAVA_HOME env PATH="$PATH" .ci/run "${arguments[@]}"
      - if: ${{ !cancelled() && matrix.steps != '' }}
        uses: actions/upload-artifact@v6
        with:
          name: logs-${{ matrix.name }}
          path: |
            target/ci/*.log
            target/*-reports
            src/modules/*/target/*-reports

  completeness:
    needs: run
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v7
        with:
          pattern: logs-*
          merge-multiple: true
      - run: .ci/completeness.py
        env:
          CI_DEPTH: ${{ inputs.full && 'full' || 'usual' }}
