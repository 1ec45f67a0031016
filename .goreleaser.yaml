# Builds the files of a release; see "Releases" in CONTRIBUTING.md. Nothing is published.
# `make dist` replaces the values of dist and targets, so keep each of them on one line.
version: 2
project_name: kafkasim
dist: dist

before:
  hooks: [.tools/release/rootfs]

# The same format as Version in version.go.
snapshot:
  version_template: >-
    {{- if eq .FullCommit "none" }}{{ .Env.NEXT_VERSION }}-dev
    {{- else if eq .Tag (envOrDefault "EXACT_TAG" .Summary) }}{{ .Version }}{{ if .IsGitDirty }}-dirty{{ end }}
    {{- else }}{{ if eq .Version "0.0.0" }}{{ .Env.NEXT_VERSION }}{{ else }}{{ incpatch .Version }}{{ end -}}
    -dev.g{{ printf "%.7s" .FullCommit }}{{ if .IsGitDirty }}.dirty{{ end }}
    {{- end }}

builds:
  - main: ./cmd/kafkasim
    targets: [linux_amd64, linux_arm64, darwin_amd64, darwin_arm64, windows_amd64]
    # The Makefile compiles the tests with the same settings, so this build reuses their cache.
    env: [CGO_ENABLED=0]
    flags: [-trimpath, -gcflags=all=-dwarf=false]
    ldflags: ["-s -w -X github.com/kafkasim/kafkasim.linkedVersion={{ .Version }}"]
    mod_timestamp: "{{ .CommitTimestamp }}"

archives:
  - name_template: "kafkasim-{{ .Version }}-{{ .Os }}-{{ .Arch }}"
    wrap_in_directory: true
    files: ["*.md", docs]

nfpms:
  - formats: [deb, rpm]
    file_name_template: "kafkasim-{{ .Version }}-{{ .Os }}-{{ .Arch }}"
    description: Predicts data loss, write stalls, consumer lag and cost of an Apache Kafka cluster
    homepage: https://github.com/kafkasim/kafkasim
    maintainer: The kafkasim authors
    section: devel
    mtime: "{{ .CommitDate }}"

dockers:
  - image_templates: ["kafkasim:{{ .Version }}"]
    dockerfile: .tools/release/Containerfile
    extra_files: [out/rootfs.tar]
    build_flag_templates:
      - --platform=linux/amd64
      - --label=org.opencontainers.image.version={{ .Version }}
      - --label=org.opencontainers.image.revision={{ .FullCommit }}
    skip_push: true

sboms:
  - artifacts: binary
    documents: ["kafkasim-{{ .Version }}-{{ .Os }}-{{ .Arch }}.spdx.json"]
    args: [$artifact, --output, spdx-json=$document, --override-default-catalogers, go-module-binary-cataloger]
    env: [SYFT_CHECK_FOR_APP_UPDATE=false]

checksum:
  name_template: SHA256SUMS

changelog:
  disable: true

release:
  disable: true
