# Publishes a tagged version. This workflow has never run: see docs/internals/build.md.
name: Release
on:
  push:
    tags: ["v[0-9]*"]
permissions:
  contents: read
jobs:
  tag:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Compare the tag with the version and the changelog
        run: sh .github/runner.sh cargo xtask release "$GITHUB_REF_NAME" --check

  check:
    needs: tag
    uses: ./.github/workflows/ci.yml

  build:
    needs: tag
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - name: Build the archives, and write the release
        run: |
          address=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME
          sh .github/runner.sh cargo xtask release "$GITHUB_REF_NAME" \
            --address "$address" --out "$RUNNER_TEMP/release"
      - name: Install it
        run: |
          cd "$RUNNER_TEMP"
          sh release/install-apex.sh --from release --prefix prefix
          prefix/bin/apex --version
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: ${{ runner.temp }}/release
          if-no-files-found: error

  # The only job that may write runs none of the repository's code.
  publish:
    needs: [check, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - name: Publish the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sha256sum -c SHA256SUMS
          case $GITHUB_REF_NAME in *-*) is_prerelease=true ;; *) is_prerelease=false ;; esac
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag \
            --title "apex ${GITHUB_REF_NAME#v}" --notes-file NOTES.md \
            --prerelease="$is_prerelease" apex-*.tar.gz SHA256SUMS install-apex.sh
