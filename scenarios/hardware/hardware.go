// Package hardware embeds the shipped machine profiles and the catalogue of AWS instances.
// Package scenario decodes them.
package hardware

import (
	"embed"
	"strings"
)

//go:embed *.yaml
var profiles embed.FS

//go:embed catalogue/aws.yaml
var aws []byte

// ProfileNames lists the shipped machine profiles in alphabetical order.
func ProfileNames() []string {
	entries, err := profiles.ReadDir(".")
	if err != nil {
		panic("hardware: embedded hardware profiles: " + err.Error())
	}
	names := make([]string, len(entries))
	for i, entry := range entries {
		names[i] = strings.TrimSuffix(entry.Name(), ".yaml")
	}
	return names
}

// Profile returns the YAML file of a shipped machine profile, or an error if there is no such profile.
func Profile(name string) ([]byte, error) { return profiles.ReadFile(name + ".yaml") }

// AWS returns the catalogue of instances, volumes and prices that `plan` uses by default. The comments
// in the file give the meaning and the source of each figure. Callers must not modify the result.
func AWS() []byte { return aws }
