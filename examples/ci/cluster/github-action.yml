name: set up firedrill
description: Installs firedrill and what your programs need, and unpacks the programs of the build.
runs:
  using: composite
  steps:
    - if: job.container.id
      shell: bash
      run: |
        apt-get update && apt-get install -y sudo
        echo 'debconf debconf/frontend select Noninteractive' | debconf-set-selections
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
    - shell: bash
      run: sh firedrill.fetch.sh "$RUNNER_TEMP/firedrill" && echo "$RUNNER_TEMP/firedrill/bin" >> "$GITHUB_PATH"
    - shell: bash
      run: test ! -e firedrill.install.sh || sh firedrill.install.sh
    - if: github.job != 'firedrill-build'
      uses: actions/download-artifact@v8
      with: {name: firedrill-build, path: reports/}
    - if: github.job != 'firedrill-build'
      shell: bash
      run: tar -xzf reports/binaries.tar.gz && { test ! -e reports/images.tar || docker load -i reports/images.tar; }
