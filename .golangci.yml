# The house rules that a linter can check. internal/testsupport/tidy tests the others: iteration over maps,
# transitive imports and the direction of imports. `make lint` runs the linters, and
# `make fmt` formats the code.
version: "2"

run:
  build-tags: [lint]

formatters:
  enable: [gofumpt, gci, golines]
  settings:
    golines:
      max-len: 120
      reformat-tags: false
      chain-split-dots: false
    gofumpt:
      module-path: github.com/kafkasim/kafkasim
    gci:
      sections: [standard, default, localmodule]

linters:
  default: none
  enable:
    # Correctness, units and state machines included.
    - govet
    - staticcheck
    - errcheck
    - errorlint
    - ineffassign
    - unused
    - nilerr
    - makezero
    - wastedassign
    - durationcheck
    - exhaustive
    - gochecksumtype
    # Boundaries and determinism.
    - depguard
    - forbidigo
    - gochecknoinits
    - musttag
    # Readability.
    - revive
    - godot
    - misspell
    - gocognit
    - modernize
    - predeclared
    - unconvert
    - unparam
    - copyloopvar
    # Tests and nolint directives.
    - thelper
    - usetesting
    - nolintlint
  settings:
    govet:
      enable: [nilness]
    staticcheck:
      # Excluded: checks that other linters cover, and quick-fix suggestions.
      checks: [all, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022, "-QF*"]
    exhaustive:
      default-signifies-exhaustive: false
    gocognit:
      min-complexity: 20
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - {name: exported}
        - {name: package-comments}
        - {name: error-strings}
        - {name: error-naming}
        - {name: error-return}
        - {name: receiver-naming}
        - {name: early-return}
        - {name: indent-error-flow}
        - {name: superfluous-else}
        - {name: context-as-argument}
        - {name: var-declaration}
        - {name: blank-imports}
        - {name: dot-imports}
        - {name: redefines-builtin-id}
        - {name: unreachable-code}
    forbidigo:
      analyze-types: true
      forbid:
        - {pattern: '^time\.(Now|Since|Until|Sleep|After|AfterFunc|Tick|NewTicker|NewTimer)$', msg: the core has no wall clock}
        - {pattern: '^rand\.(Int|IntN|Int32|Int32N|Int64|Int64N|Uint|UintN|Uint32|Uint32N|Uint64|Uint64N|Float32|Float64|NormFloat64|ExpFloat64|Perm|Shuffle|N)$', pkg: '^math/rand', msg: draw from a named rng stream}
        - {pattern: '^maps\.(Keys|Values|All)$', msg: "map order is random; sort first, as in slices.Sorted(maps.Keys(m))"}
        - {pattern: '^(fmt\.Print.*|print|println)$', msg: write to the io.Writer that you were given}
        - {pattern: '^os\.(Getenv|LookupEnv|Environ)$', msg: the environment is no input of the core}
        - {pattern: '^(os\.Exit|log\.Fatal.*)$', msg: only main may exit}
        - {pattern: '^os\.(Open.*|Create.*|ReadFile|WriteFile|Rename|Remove.*|Truncate|CopyFS)$', msg: "commands touch files by session.files alone, which keeps outputs from replacing what is read"}
    # The third-party packages that each folder may import. A new one needs a row
    # in docs/decisions.md.
    depguard:
      rules:
        engine:
          list-mode: original
          files: ["**/sim/**/*.go", "!$test"]
          allow: [$gostd, github.com/kafkasim/kafkasim/sim, gonum.org/v1/gonum]
          deny: &noOutside
            - {pkg: net$, desc: the core has no network}
            - {pkg: net/, desc: the core has no network}
            - {pkg: os, desc: "the core has no files, no processes and no environment"}
            - {pkg: syscall, desc: the core does not know the machine}
            - {pkg: unsafe, desc: the core is memory-safe}
            - {pkg: log, desc: return errors and warnings as values}
            - {pkg: math/rand$, desc: draw from a named rng stream}
            - {pkg: crypto/rand, desc: draw from a named rng stream}
        scenarios:
          list-mode: original
          files: ["**/scenarios/**/*.go", "!$test"]
          allow: [$gostd, github.com/kafkasim/kafkasim/sim, github.com/kafkasim/kafkasim/scenarios, github.com/goccy/go-yaml, go.yaml.in/yaml/v3, github.com/hashicorp/hcl/v2, github.com/zclconf/go-cty, mvdan.cc/sh/v3/syntax, golang.org/x/text]
          deny: *noOutside
        scanner:
          list-mode: original
          files: ["**/internal/scanner/**/*.go", "!**/internal/scanner/repository/**", "!**/internal/scanner/folder/*.go", "!$test"]
          allow: [$gostd, github.com/kafkasim/kafkasim/sim, github.com/kafkasim/kafkasim/scenarios, github.com/kafkasim/kafkasim/internal/scanner, github.com/hashicorp/hcl/v2, github.com/zclconf/go-cty, github.com/alecthomas/chroma/v2, github.com/bmatcuk/doublestar]
          deny: *noOutside
        models:
          list-mode: original
          files: ["**/models/**/*.go", "!**/models/sizing/catalogue.go", "!**/kafkatest/*.go", "!$test"]
          allow: [$gostd, github.com/kafkasim/kafkasim/sim, github.com/kafkasim/kafkasim/scenarios, github.com/kafkasim/kafkasim/models, gonum.org/v1/gonum]
          deny: *noOutside
        catalogue:
          list-mode: original
          files: ["**/models/sizing/catalogue.go"]
          allow: [$gostd, github.com/kafkasim/kafkasim/sim, github.com/kafkasim/kafkasim/scenarios, github.com/goccy/go-yaml]
          deny: *noOutside
        reports:
          list-mode: original
          files: ["**/reports/**/*.go", "!**/reports/alerts/*.go", "!$test"]
          allow: [$gostd, github.com/kafkasim/kafkasim/sim, github.com/kafkasim/kafkasim/scenarios, github.com/kafkasim/kafkasim/reports, github.com/kafkasim/kafkasim/models, gonum.org/v1/gonum, gonum.org/v1/plot, github.com/goccy/go-yaml, github.com/clipperhouse/displaywidth, github.com/prometheus/common/model]
          deny: *noOutside
        commands-logic:
          list-mode: original
          files: ["**/internal/{alerts,audit,bounds,check,compare,plan,study}/**/*.go", "!$test"]
          allow: [$gostd, github.com/kafkasim/kafkasim, gonum.org/v1/gonum, gonum.org/v1/plot, github.com/prometheus/common/model, github.com/goccy/go-yaml]
          deny: *noOutside
        harness:
          list-mode: original
          files: ["**/harness/**/*.go", "!**/harness/clients/goclient/*.go", "!$test"]
          allow: [$gostd, github.com/kafkasim/kafkasim, gonum.org/v1/gonum, gonum.org/v1/plot, github.com/twmb/franz-go, github.com/testcontainers/testcontainers-go, github.com/moby/moby, github.com/containerd/errdefs, github.com/florianl/go-nfqueue, github.com/pavlo-v-chernykh/keystore-go, github.com/youmark/pkcs8, software.sslmate.com/src/go-pkcs12, golang.org/x/sys]
        goclient:
          list-mode: original
          files: ["**/harness/clients/goclient/*.go"]
          allow: [$gostd, github.com/IBM/sarama, github.com/segmentio/kafka-go]
        alerts:
          list-mode: original
          files: ["**/reports/alerts/*.go", "!$test"]
          allow: [$gostd, github.com/kafkasim/kafkasim, github.com/prometheus/prometheus, github.com/prometheus/common/model, go.yaml.in/yaml/v3]
        command:
          list-mode: original
          files: ["**/cmd/**/*.go", "**/internal/scanner/repository/*.go", "**/internal/scanner/folder/*.go", "!**/cmd/internal/assistant/*.go", "!**/cmd/internal/diskcache/*.go", "!$test"]
          allow: [$gostd, github.com/kafkasim/kafkasim, github.com/spf13/cobra, github.com/spf13/pflag, golang.org/x/term, github.com/clipperhouse/displaywidth, github.com/bmatcuk/doublestar]
        disk-cache:
          list-mode: original
          files: ["**/cmd/internal/diskcache/*.go", "!$test"]
          allow: [$gostd, github.com/kafkasim/kafkasim/sim, github.com/rogpeppe/go-internal/cache, github.com/rogpeppe/go-internal/lockedfile]
        assistant:
          list-mode: original
          files: ["**/cmd/internal/assistant/*.go", "!$test"]
          allow: [$gostd, github.com/kafkasim/kafkasim/sim/regex, github.com/modelcontextprotocol/go-sdk/mcp]
        deployment-tools:
          list-mode: original
          files: ["**/internal/scanner/repository/render/*.go"]
          allow: [$gostd, github.com/kafkasim/kafkasim, helm.sh/helm/v3/pkg/chart, helm.sh/helm/v3/pkg/engine, sigs.k8s.io/kustomize, github.com/Masterminds/sprig/v3, go.yaml.in/yaml/v3]
        test-support:
          list-mode: original
          files: ["**/internal/testsupport/**/*.go"]
          allow: [$gostd, github.com/kafkasim/kafkasim, github.com/goccy/go-yaml, github.com/rogpeppe/go-internal]
        # The program also builds on macOS, where only some faults on real Kafka are missing.
        linux:
          list-mode: lax
          files: ["!**/*_linux.go", "!**/*_linux_test.go"]
          deny:
            - {pkg: golang.org/x/sys/unix, desc: "half of it is Linux's alone; use it in a file for Linux, and write one for the others"}
            - {pkg: github.com/florianl/go-nfqueue, desc: it is a part of Linux; use it in a file for Linux}
        tests:
          list-mode: original
          files: [$test, "**/kafkatest/*.go"]
          allow: [$gostd, github.com/kafkasim/kafkasim, gonum.org/v1/gonum, gonum.org/v1/plot, github.com/twmb/franz-go, github.com/testcontainers/testcontainers-go, github.com/moby/moby, github.com/google/go-cmp, github.com/cockroachdb/datadriven, github.com/rogpeppe/go-internal, github.com/goccy/go-yaml, github.com/santhosh-tekuri/jsonschema, github.com/modelcontextprotocol/go-sdk/mcp, github.com/spf13/cobra, github.com/spf13/pflag, github.com/pavlo-v-chernykh/keystore-go, github.com/youmark/pkcs8, software.sslmate.com/src/go-pkcs12, golang.org/x/sys, k8s.io/api, k8s.io/apimachinery]
  exclusions:
    rules:
      # The command line, the harness and the reader of repositories are the impure shell: they read the clock and the environment.
      - {path: ^(cmd|harness|internal/scanner/repository)/, linters: [forbidigo], text: (wall clock|environment)}
      - {path: '^(cmd/kafkasim|harness/clients/goclient|harness/image/prebuild)/main\.go$', linters: [forbidigo], text: only main may exit}
      # Commands access users' files only in files.go, files_dirs.go and package folder. The cache has its own.
      - {path: '^(harness/|cmd/internal/diskcache/|internal/scanner/folder/|cmd/kafkasim/files(_dirs)?\.go$)', linters: [forbidigo], text: by session.files alone}
      # The browser driver, the checks of pages and the runner of tests are test code.
      - {path: ^internal/testsupport/(browser|pagetest|suite)/, linters: [forbidigo]}
      # Sorting the keys of a map makes their order deterministic.
      - {linters: [forbidigo], text: map order is random, source: 'slices\.Sorted(Func|StableFunc)?\(maps\.(Keys|Values)\('}
      # Tags keep the keys of written JSON stable. Hashes, cache keys and the messages between our processes are not stored.
      - {linters: [musttag], source: '(Unmarshal|Decode)\('}
      - {path: '^(cmd/internal|internal/testsupport)/|/(hash|peak)\.go$', linters: [musttag]}
      - {path: _test\.go, linters: [gocognit, unparam, musttag]}
      # A test may wait, and may read its own environment (GOLDEN=update).
      - {path: _test\.go, linters: [forbidigo], text: (wall clock|environment|map order is random|by session.files alone)}

issues:
  uniq-by-line: false
  max-issues-per-linter: 0
  max-same-issues: 0
