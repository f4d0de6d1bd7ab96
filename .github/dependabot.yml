# A run of CI is long, so minor and patch updates share one pull request.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    ignore:
      # See preact.version in pom.xml.
      - dependency-name: org.webjars.npm:preact
        versions: ["[10.28.0]"]
    groups:
      libraries:
        update-types: [minor, patch]

  # Each example shows one major version of its framework.
  - package-ecosystem: maven
    directories:
      - /src/examples/java
      - /src/examples/quarkus
      - /src/examples/spring-boot-3
      - /src/examples/spring-boot-4
      - /src/examples/vertx-cluster
    schedule:
      interval: monthly
    ignore:
      - dependency-name: "io.kvorum:*"
      - dependency-name: "*"
        update-types: ["version-update:semver-major"]
    groups:
      examples:
        patterns: ["*"]

  # The client accepts old versions on purpose, because applications choose them.
  - package-ecosystem: pip
    directory: /src/clients/python
    schedule:
      interval: monthly
    versioning-strategy: increase-if-necessary

  - package-ecosystem: gomod
    directories: [/loadtest/compare/etcd, /src/examples/go, /src/test/go/linearizable]
    schedule:
      interval: monthly
    groups:
      go:
        patterns: ["*"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
