# For a tag, this builds the release, its image and the npm package, and attaches them to a draft of a release on GitHub.
name: release
on:
  push:
    tags: ['v*']
permissions:
  contents: write
jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v7
        with:
          go-version-file: examples/ledger/go.mod
      - name: the tag names the version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - name: install the tools
        run: |
          sudo apt-get update && sudo apt-get install -y mmdebstrap debian-archive-keyring busybox-static
          conda create -y -p "$RUNNER_TEMP/mamba" --override-channels -c conda-forge micromamba
          sudo ln -s "$RUNNER_TEMP/mamba/bin/micromamba" /usr/local/bin
      - run: npm ci
      - run: npm run release
      - name: try the release without Node
        run: |
          sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
          sudo env "PATH=$PWD/node_modules/.bin:$PATH" "XDG_CACHE_HOME=$HOME/.cache" scripts/check/release.sh reports/release/*.tar.gz dist/cli/main.js
      - name: build the image and the package
        run: |
          docker build -t "firedrill:$GITHUB_REF_NAME" -f scripts/release/Dockerfile reports/release
          docker run --rm "firedrill:$GITHUB_REF_NAME" firedrill --version
          npm pack --ignore-scripts --pack-destination reports/release
          cd reports/release
          image=firedrill-${GITHUB_REF_NAME#v}-image.tar
          docker save -o "$image" "firedrill:$GITHUB_REF_NAME"
          gzip "$image"
          for file in "$image.gz" *.tgz; do sha256sum "$file" > "$file.sha256"; done
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes 'CHANGELOG.md lists the changes.' reports/release/*
        env:
          GH_TOKEN: ${{ github.token }}
