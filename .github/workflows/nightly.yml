name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    strategy:
      fail-fast: false
      matrix:
        step: [variants, chaos, operations, pekko, coverage_on_jdk_25]
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container: # as in ci.yml
      image: buildpack-deps:bookworm
      options: --privileged --init
    env:
      LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v5
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/nightly ${{ matrix.step }}
      - if: matrix.step == 'coverage_on_jdk_25'
        uses: actions/upload-artifact@v4
        with:
          name: coverage
          path: integration-tests/target/site/jacoco-aggregate
