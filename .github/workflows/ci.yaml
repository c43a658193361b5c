name: ci

on:
  push:
    branches: [main]
  pull_request:
  # A vulnerability can become known without a commit.
  schedule:
    - cron: "17 5 * * 1"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    if: github.event_name != 'schedule'
    # Its image has Maven, Python and a C compiler.
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27.x"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-node@v5
        with:
          node-version: "26"
      - run: .ci/run
      - run: make test-sim test-race test-java test-flink

  vulnerabilities:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # The newest patch, since govulncheck judges the standard library too.
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27.x"
          check-latest: true
      - run: go tool -modfile=.ci/tools/dev.mod govulncheck ./...

  # A new patch of Flink can break the launcher without a commit.
  flink-patches:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27.x"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - run: make test-patches

  # The chart's defaults are the official images. Without the variable, a failed pull would test a stand-in.
  official-image:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      matrix:
        flink: ["1.20", "2.3"]
    env:
      WATERWHEEL_OFFICIAL_IMAGE: required
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27.x"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - run: sudo sysctl fs.inotify.max_user_instances=1024 fs.inotify.max_user_watches=524288
      - run: .ci/require docker flink
      - run: go test -tags e2e,kind ./e2e/suite -v -count=1 -timeout 45m -short -keep -run '^TestUpgrade$' -flink ${{ matrix.flink }}

  connectors:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # The scanner can need a newer Go than this module.
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          check-latest: true
      - run: make scan-connectors
