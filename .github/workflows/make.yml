name: Make

on:
  workflow_call:
    inputs:
      targets:
        type: string
        required: true
      parts:
        type: string
        default: ""

jobs:
  make:
    name: make ${{ inputs.targets }} ${{ inputs.parts }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      # The targets run as root, with this home folder. It then holds the caches of Go, staticcheck, npm, pip and the tests' servers.
      TIER_HOME: /home/runner/tier
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the version comes from git describe, and tests build earlier releases
          persist-credentials: false
      - uses: actions/setup-go@v6
        id: go
        with:
          go-version-file: go.mod
          cache: false # it would share one cache among the jobs, which compile with different flags
      - uses: actions/cache/restore@v4
        id: cache
        with:
          path: ${{ env.TIER_HOME }}
          key: ${{ inputs.targets }}-go${{ steps.go.outputs.go-version }}-${{ hashFiles('go.sum') }}-${{ github.sha }}
          restore-keys: ${{ inputs.targets }}-go${{ steps.go.outputs.go-version }}-${{ hashFiles('go.sum') }}-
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
      - if: inputs.parts == 'kubernetes'
        uses: mamba-org/setup-micromamba@v2
      # CI allows no skipped test, and those with network namespaces need root.
      - name: Run the targets
        env:
          TARGETS: ${{ inputs.targets }}
          PARTS: ${{ inputs.parts }}
        run: |
          sudo git config --system --add safe.directory '*'
          mkdir -p "$TIER_HOME"
          sudo chown -R root "$TIER_HOME"
          sudo env -u XDG_CONFIG_HOME "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "HOME=$TIER_HOME" "PARTS=$PARTS" .ci/run $TARGETS
          sudo chown -R "$USER" "$TIER_HOME"
      # Pull requests read the caches of main, and would evict them by saving their own.
      - uses: actions/cache/save@v4
        if: github.event_name == 'push' && steps.cache.outputs.cache-hit != 'true'
        with:
          path: ${{ env.TIER_HOME }}
          key: ${{ steps.cache.outputs.cache-primary-key }}
