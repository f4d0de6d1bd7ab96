name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  checks:
    uses: ./.github/workflows/checks.yml
    with:
      full: true

  draft:
    needs: checks
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - name: Compare the tag with the version
        run: |
          if ! grep -qxF "  <version>${GITHUB_REF_NAME#v}</version>" pom.xml; then
            echo "The tag $GITHUB_REF_NAME does not match the version in pom.xml. Run .ci/set-version, and tag again." >&2
            exit 1
          fi
      - run: mvn -B -Prelease -Dmaven.test.skip=true verify
      - name: Add the libraries
        working-directory: target
        run: |
          version="${GITHUB_REF_NAME#v}"
          cp ../src/modules/*/target/kvorum-*-"$version".jar .
          sha256sum kvorum*-"$version".jar >>SHA256SUMS
      - name: Draft the release
        working-directory: target
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          mapfile -t files < <(awk '{print $2}' SHA256SUMS)
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Kvorum ${GITHUB_REF_NAME#v}" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/src/docs/changelog.md)." \
            SHA256SUMS "${files[@]}"
      - name: Tag the JavaScript client for npm
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh auth setup-git
          .ci/npm-tag origin
