package environment

import (
	"path"
	"slices"
	"strings"
)

// labelUnusedFiles takes the files that nothing deploys out of production.
func labelUnusedFiles(members []*member) {
	isInput := map[string]bool{}
	for _, m := range members {
		if m.Rendering != nil {
			for _, name := range append(slices.Clip(m.Rendering.Inputs), m.Rendering.Entry) {
				isInput[name] = true
			}
		}
	}
	for _, m := range members {
		if m.kind == Production && !m.IsNamed && m.isOmitted(isInput) {
			m.markAsDoubtful("unused", "the kustomization in its folder omits "+m.Path)
		}
	}
}

// isOmitted reports whether the kustomization in a manifest's folder was built, and no build has used the manifest.
func (m *member) isOmitted(isInput map[string]bool) bool {
	folder := path.Dir(m.Path)
	return m.Rendering == nil && !isInput[m.Path] && strings.Contains(m.Text, "apiVersion:") &&
		strings.Contains(m.Text, "\nkind: Kafka") &&
		(isInput[path.Join(folder, "kustomization.yaml")] || isInput[path.Join(folder, "kustomization.yml")])
}
