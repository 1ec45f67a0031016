// Package inventory finds the Kafka clusters, topics and applications that a set of configuration
// files defines. It detects the format of each file and passes it to the importer for that format.
// Every value keeps its file and line, and a value that the files do not give stays empty.
//
// # Extensions
//
//   - A file format: add an importer to scenarios/formats/inventory, call it from read.go or kubernetes.go, and add
//     an archive to internal/scanner/draft/testdata/repositories.
//   - A well-known Helm chart, or a new version of one: add its keys and defaults to
//     scenarios/formats/inventory/helm_charts.go, and a case to internal/scanner/release/testdata/charts.
//   - A broker image, a platform's defaults or a topic format: add a row with its source to images.go, platforms.go
//     or topics.go in scenarios/formats/inventory, and a case to its testdata.
//   - A Terraform function: add it to evaluateDefinitions in scenarios/formats/inventory/terraform_eval.go, and to
//     limitGrowth if its result can be far larger than its arguments. terraform_files.go has those that read files,
//     terraform_workspaces.go finds a module's environments, and terraform_lines.go finds the line that supplies a
//     value.
package inventory
