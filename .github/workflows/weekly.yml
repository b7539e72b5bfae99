name: Slow tier and torture

on:
  schedule:
    - cron: "17 1 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  slow:
    strategy:
      fail-fast: false
      matrix:
        # The part oracle needs a Zeebe, which is not in the repository.
        part: [engine, hub, packages, payments, rails, histories, libraries, clients, console, exports, operations,
               production, tenants, kubernetes, chaos, planted, race]
    uses: ./.github/workflows/make.yml
    with:
      targets: slow
      parts: ${{ matrix.part }}

  torture:
    strategy:
      fail-fast: false
      matrix:
        parts: [histories badday legs crash sim properties, payments race, fuzz]
    uses: ./.github/workflows/make.yml
    with:
      targets: torture
      parts: ${{ matrix.parts }}
