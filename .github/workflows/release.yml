name: release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
jobs:
  wheel:
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
      - uses: PyO3/maturin-action@v1
        with:
          manylinux: "2_28"
          args: --release --out dist
      - run: tests/installed.sh dist/*.whl
      - uses: actions/upload-artifact@v6
        with:
          name: wheel
          path: dist
      - if: github.ref_type == 'tag'
        run: gh release create "$GITHUB_REF_NAME" dist/*.whl --draft --notes-file CHANGELOG.md
        env:
          GH_TOKEN: ${{ github.token }}
