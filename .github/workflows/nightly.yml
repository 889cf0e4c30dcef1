name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        run: echo "steps=$(.ci/nightly --list | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  nightly:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.list.outputs.steps) }}
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container: # as in ci.yml
      image: buildpack-deps:bookworm
      options: --privileged --init
    env:
      LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # back to the baseline
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/nightly ${{ matrix.step }}
      - if: matrix.step == 'coverage'
        uses: actions/upload-artifact@v4
        with:
          name: coverage
          path: integration-tests/target/site/jacoco-aggregate

  kubernetes:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: helm/kind-action@v1
        with:
          cluster_name: kind
      - run: mvn -B package -DskipTests
      - run: docker build -t rankmesh:dev -f deploy/image/Dockerfile .
      - run: kind load docker-image rankmesh:dev
      - run: deploy/kubernetes/test-cluster
