# A tag such as v0.6.0 builds the packages and the image for x86_64 and aarch64, and publishes them.
# actionlint has checked this file, but it has not run yet. docs/internals/releases.md has the steps of a release.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/test.yml

  packages:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    container:
      # A binary that is built on a newer system than Debian 12 needs a newer glibc than 2.34.
      image: swift:6.3-bookworm
      # The test of the packages mounts /proc in its roots.
      options: --privileged
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Check that the tag is the version
        run: grep -F "number = \"${GITHUB_REF_NAME#v}\"" Sources/Base/Configuration/Version.swift
      - name: Build
        run: |
          git config --global --add safe.directory '*'
          scripts/install-dependencies make python3-venv
          make package
      - name: Test
        run: make package-test ARGS="-k 'not fresh_debian'"
      - uses: actions/upload-artifact@v7
        with:
          name: packages-${{ matrix.runner }}
          path: dist

  connectors:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - name: Build with Maven, so that the jars have Apache's own kafka-clients
        run: |
          mvn --batch-mode --file connectors/pom.xml package
          mkdir dist
          cp connectors/flink-2.1/target/strom-flink.jar connectors/spark/target/strom-spark.jar dist
      - uses: actions/upload-artifact@v7
        with:
          name: packages-connectors
          path: dist

  image:
    # Nothing is published before the tests have passed.
    needs: [packages, test]
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: packages-${{ matrix.runner }}
          path: dist
      - uses: docker/login-action@v4
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - name: Build the image with the packages' binary, and push it
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}-$(uname -m)
          mkdir -p .build/release
          tar -xf dist/strom-*.tar.gz -C .build/release --strip-components=2 --wildcards '*/bin/strom'
          docker build --tag "$image" --file examples/Containerfile .
          docker run --rm --entrypoint strom "$image" --version
          docker push "$image"

  release:
    needs: [image, connectors]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          pattern: packages-*
          merge-multiple: true
          path: dist
      - name: Add the chart, with the name of the released image
        run: |
          sed -i "s|^  repository: strom$|  repository: ghcr.io/${GITHUB_REPOSITORY,,}|" packaging/helm/values.yaml
          helm package packaging/helm --destination dist
      - name: Add the JUnit extension, with the programs of both architectures
        run: packaging/junit-jar dist
      - name: Check the wheels and the chart
        run: |
          pipx run twine check --strict dist/*.whl
          helm lint --strict packaging/helm
      - name: Add the sources of the libraries under the GPL and the LGPL
        run: packaging/sources dist
      - uses: docker/login-action@v4
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - name: Give both images one name
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          docker buildx imagetools create --tag "$image" "$image-x86_64" "$image-aarch64"
      - name: Push the chart
        run: helm push dist/strom-*.tgz "oci://ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"
      - name: Publish the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          (cd dist && sha256sum -- *) > SHA256SUMS
          awk -v version="${GITHUB_REF_NAME#v}" '/^## / { is_this = $2 == version || $2 == version ","; next } is_this' CHANGELOG.md > notes.md
          gh release create "$GITHUB_REF_NAME" --title "Strom ${GITHUB_REF_NAME#v}" --notes-file notes.md dist/* SHA256SUMS

  # The next two jobs follow the release, because it offers the sources that the licenses of the included libraries ask for.
  pypi:
    if: vars.PUBLISH_TO_PYPI == 'true'
    needs: release
    runs-on: ubuntu-24.04
    environment: pypi
    permissions:
      contents: read
      id-token: write
    steps:
      - env:
          GH_TOKEN: ${{ github.token }}
        run: gh release download "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --pattern '*.whl' --dir dist
      - uses: pypa/gh-action-pypi-publish@release/v1

  maven:
    if: vars.MAVEN_GROUP != ''
    needs: release
    runs-on: ubuntu-24.04
    environment: maven
    steps:
      - uses: actions/checkout@v7
      - name: Sign the jars
        env:
          GH_TOKEN: ${{ github.token }}
          GROUP: ${{ vars.MAVEN_GROUP }}
          SIGNING_KEY: ${{ secrets.MAVEN_SIGNING_KEY }}
        run: |
          gh release download "$GITHUB_REF_NAME" --pattern '*.jar' --dir dist
          gpg --batch --import <<< "$SIGNING_KEY"
          packaging/maven-bundle dist "$GROUP" "${GITHUB_REF_NAME#v}" "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - name: Upload them to Maven Central
        env:
          TOKEN: ${{ secrets.MAVEN_TOKEN }}
        run: |
          curl --fail-with-body --header "Authorization: Bearer $(printf %s "$TOKEN" | base64 --wrap 0)" \
            --form bundle=@dist/maven-bundle.zip "https://central.sonatype.com/api/v1/publisher/upload?publishingType=AUTOMATIC"
