# Builds apex and runs its tests on a Mac. This workflow has never run: see docs/internals/build.md.
name: macOS
on: workflow_dispatch
permissions:
  contents: read
jobs:
  test:
    runs-on: macos-15
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - name: Install the toolchains and the programs that tests run
        run: |
          rustup toolchain install stable --profile minimal --component clippy \
            --target wasm32-wasip2,wasm32-unknown-unknown
          rustup default stable
          brew install bash coreutils dash gnu-sed go micromamba ripgrep tmux util-linux
          {
            echo "$(brew --prefix coreutils)/libexec/gnubin"
            echo "$(brew --prefix gnu-sed)/libexec/gnubin"
            echo "$(brew --prefix util-linux)/bin"
          } >>"$GITHUB_PATH"
          sdk=wasi-sdk-25.0-arm64-macos
          releases=https://github.com/WebAssembly/wasi-sdk/releases
          curl -fsSL "$releases/download/wasi-sdk-25/$sdk.tar.gz" | tar -xz -C "$RUNNER_TEMP"
          echo "WASI_SDK_PATH=$RUNNER_TEMP/$sdk" >>"$GITHUB_ENV"
          # The default is behind a link, and too long for the tests' sockets.
          echo TMPDIR=/private/tmp >>"$GITHUB_ENV"
      - name: Test the system layer
        run: cargo test --release -p apex-sys
      - name: Build the programs and the tools
        if: ${{ !cancelled() }}
        run: |
          cargo build --release --workspace
          cargo xtask plugins
          cargo xtask web
      - name: Run all tests
        if: ${{ !cancelled() }}
        run: |
          ulimit -n 10240
          cargo test --release --workspace --no-fail-fast
