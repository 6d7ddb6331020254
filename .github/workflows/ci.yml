name: ci
on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - name: Allow the user namespaces in which tests mount a small /dev/shm
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: bash .ci/run
  features-and-licences:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - run: cargo clippy -p lamma --no-default-features -- -D warnings
      - run: cargo clippy -p lamma --all-features -- -D warnings
      - uses: EmbarkStudios/cargo-deny-action@v2
