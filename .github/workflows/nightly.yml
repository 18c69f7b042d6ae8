name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: explore
            command: zab-testkit/explore.sh 7200
          - name: full
            command: .ci/full
          # Each mutant runs once a week.
          - name: mutants
            command: zab-testkit/mutants/count.sh --slice="$(date -u +%u)/7"
    runs-on: ubuntu-latest
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade tests build earlier releases from the history.
          fetch-depth: 0
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5.1
        with:
          maven-version: 3.10.3
      # Without these programs, .ci/full skips the site, Windows and some of the shipped files.
      - if: matrix.name == 'full'
        uses: mamba-org/setup-micromamba@v3
      - if: matrix.name == 'full'
        uses: actions/setup-node@v7
        with:
          node-version: 26
      - if: matrix.name == 'full'
        run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends wine wine64
          pip install -r site/requirements.txt
      - run: ${{ matrix.command }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.name }}
          if-no-files-found: ignore
          path: |
            target/ci
            target/explore
            target/fray/*/report
            target/fuzz/*/
