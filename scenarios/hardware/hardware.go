// Package hardware embeds the shipped machine profiles and the catalogue of AWS instances.
// Package scenario decodes them.
package hardware

import (
	"embed"
	"strings"
)

//go:embed *.yaml
var profileFiles embed.FS

//go:embed catalogue/aws.yaml
var awsCatalogYAML []byte

// ProfileNames lists the shipped machine profiles in alphabetical order.
func ProfileNames() []string {
	entries, err := profileFiles.ReadDir(".")
	if err != nil {
		panic("hardware: embedded hardware profiles: " + err.Error())
	}
	names := make([]string, len(entries))
	for i, entry := range entries {
		names[i] = strings.TrimSuffix(entry.Name(), ".yaml")
	}
	return names
}

// ProfileYAML returns the YAML file of a shipped machine profile, or an error if there is no such profile.
func ProfileYAML(name string) ([]byte, error) { return profileFiles.ReadFile(name + ".yaml") }

// AWSCatalogYAML returns the catalogue of AWS instance types, volumes and prices that `kafkasim
// plan` uses by default. The comments in the file give the meaning and the source of each value.
// Callers must not modify the result.
func AWSCatalogYAML() []byte { return awsCatalogYAML }
