name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  tier:
    name: make ${{ matrix.tier }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        tier: [check, test, test-race, test-integration]
    env:
      # The tier runs as root, with this home folder. It then holds the caches of Go, staticcheck, npm, pip and the tests' servers.
      TIER_HOME: /home/runner/tier
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the version comes from git describe
          persist-credentials: false
      - uses: actions/setup-go@v6
        id: go
        with:
          go-version-file: go.mod
          cache: false # it would share one cache among the tiers, which compile with different flags
      - uses: actions/cache/restore@v4
        id: cache
        with:
          path: ${{ env.TIER_HOME }}
          key: ${{ matrix.tier }}-go${{ steps.go.outputs.go-version }}-${{ hashFiles('go.sum') }}-${{ github.sha }}
          restore-keys: ${{ matrix.tier }}-go${{ steps.go.outputs.go-version }}-${{ hashFiles('go.sum') }}-
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      # CI allows no skipped test, and those with network namespaces need root.
      - name: Run the tier
        env:
          TIER: ${{ matrix.tier }}
        run: |
          sudo git config --system --add safe.directory '*'
          mkdir -p "$TIER_HOME"
          sudo chown -R root "$TIER_HOME"
          sudo env -u XDG_CONFIG_HOME "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "HOME=$TIER_HOME" .ci/run "$TIER"
          sudo chown -R "$USER" "$TIER_HOME"
      # Pull requests read the caches of main, and would evict them by saving their own.
      - uses: actions/cache/save@v4
        if: github.event_name == 'push' && steps.cache.outputs.cache-hit != 'true'
        with:
          path: ${{ env.TIER_HOME }}
          key: ${{ steps.cache.outputs.cache-primary-key }}

  vulnerabilities:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: stable
      - run: make vulncheck
