name: Set up the test machine
description: Adds the tools that the test scripts require to a Debian container. The scripts install the other packages themselves.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        apt-get update -q
        apt-get install -y -q --no-install-recommends bzip2 iproute2 openjdk-17-jdk-headless python3-venv unzip
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    - uses: actions/setup-node@v4
      with:
        node-version: 20
    - uses: actions/setup-java@v4
      with:
        distribution: temurin
        java-version: 25
    - shell: bash
      run: ln -s "$JAVA_HOME" /usr/lib/jvm/temurin-25
