package environment

import (
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/regex"
)

// unusedName is the name of the environment of the files that nothing deploys.
const unusedName = "unused"

// labelUnusedFiles takes the files that nothing deploys out of production.
func labelUnusedFiles(members []*member) {
	isInput := map[string]bool{}
	byPath := map[string]*member{}
	for _, m := range members {
		byPath[m.Path] = m
		if m.Rendering != nil {
			for _, name := range append(slices.Clip(m.Rendering.Inputs), m.Rendering.Entry) {
				isInput[name] = true
			}
		}
	}
	isCalled := findModuleCalls(members)
	for _, m := range members {
		if m.kind != Production || m.IsNamed {
			continue
		}
		if module := findUncalledModule(m.entry(), isCalled); module != "" {
			m.label = unusedLabel(module)
		} else if m.isAboutKafka && (m.isOmitted(isInput) || m.hasPersistentVariant(byPath)) {
			m.label = unusedLabel(m.Path)
		}
	}
}

func unusedLabel(at string) label {
	return label{
		words:     []string{unusedName + " files"},
		name:      unusedName,
		kind:      Development,
		path:      at,
		hasStage:  true,
		isVariant: true,
	}
}

// isOmitted reports whether the kustomization in a manifest's folder was built, and no build has used the manifest.
func (m *member) isOmitted(isInput map[string]bool) bool {
	folder := path.Dir(m.Path)
	return m.Rendering == nil && !isInput[m.Path] && strings.Contains(m.Text, "apiVersion:") &&
		strings.Contains(m.Text, "\nkind: Kafka") &&
		(isInput[path.Join(folder, "kustomization.yaml")] || isInput[path.Join(folder, "kustomization.yml")])
}

// hasPersistentVariant reports whether the file is kafka.yaml or kafka-ephemeral.yaml beside kafka-persistent.yaml.
func (m *member) hasPersistentVariant(byPath map[string]*member) bool {
	extension := path.Ext(m.Path)
	other := byPath[strings.TrimSuffix(strings.TrimSuffix(m.Path, extension), "-ephemeral")+"-persistent"+extension]
	return other != nil && other.isAboutKafka && slices.Equal(workloadKinds(m.Text), workloadKinds(other.Text))
}

var workloadKindRegex = regex.Lazy(`kind: *"?(Kafka|StatefulSet)\b`)

// workloadKinds tells an alternative from a file that only adds volumes.
func workloadKinds(text string) []string {
	return slices.Compact(namesIn(strings.ReplaceAll(strings.ReplaceAll(text, "DeploymentConfig", "StatefulSet"),
		"Deployment", "StatefulSet"),
		workloadKindRegex))
}

var moduleSourceRegex = regex.Lazy(`(?m)^[^#/\n]*\bsource\s*=\s*"([^"?]+)`)

// findModuleCalls reports for the Terraform modules below each folder called modules whether they are called. It
// omits such a folder unless production calls one of its modules from outside, because Terragrunt or other
// repositories may be the callers. Names are compared instead of paths, so that a remote source counts too.
func findModuleCalls(members []*member) map[string]bool {
	isSource := map[string]bool{}
	isLibraryUsed := map[string]bool{}
	var modules []string
	for _, m := range members {
		if path.Ext(m.Path) != ".tf" {
			continue
		}
		folder := path.Dir(m.Path)
		modules = append(modules, folder)
		for _, source := range namesIn(m.Text, moduleSourceRegex) {
			isSource[path.Base(source)] = true
			if strings.HasPrefix(source, ".") && libraryOf(folder) == "" && m.kind == Production {
				isLibraryUsed[libraryOf(path.Join(folder, source))] = true
			}
		}
	}
	isCalled := map[string]bool{}
	for _, folder := range modules {
		if library := libraryOf(folder); library != "" && isLibraryUsed[library] {
			isCalled[folder] = isSource[path.Base(folder)]
		}
	}
	return isCalled
}

// libraryOf returns the outermost folder called modules above a folder, or "".
func libraryOf(folder string) string {
	if before, _, found := strings.Cut("/"+folder, "/modules/"); found {
		return before + "/modules"
	}
	return ""
}

// findUncalledModule returns the nearest module above a file, or "" if that or a module above it is called.
func findUncalledModule(file string, isCalled map[string]bool) (module string) {
	for folder := path.Dir(file); len(isCalled) > 0 && folder != path.Dir(folder); folder = path.Dir(folder) {
		if called, isModule := isCalled[folder]; called {
			return ""
		} else if isModule && module == "" {
			module = folder
		}
	}
	return module
}
