name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
    inputs:
      release:
        description: Run all checks of a release
        type: boolean

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  # The README's commands, in each system's own shell.
  readme:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, windows-2025, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/dotnet
      - run: dotnet pack client -o packages
      - run: dotnet tool install --global SelfJudge.Client --source packages
      - run: selfjudge train smoke --out runs/smoke
      - run: dotnet test

  # With the servers that the cluster tests need.
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: ./.github/actions/dotnet
      - run: .ci/run ${{ inputs.release && '--release' || 'tests slow-library-tests formatting released-api' }}
