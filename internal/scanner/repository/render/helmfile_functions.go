package render

import (
	"errors"
	"maps"
	"slices"
	"strings"
	gotemplate "text/template"

	"github.com/Masterminds/sprig/v3"
	"go.yaml.in/yaml/v3"

	"github.com/kafkasim/kafkasim/internal/scanner/release"
	"github.com/kafkasim/kafkasim/scenarios/formats/rewrite"
)

var errUnknown = errors.New("the files do not determine the value")

// guardFunction is the name of requireKnown in templates.
const guardFunction = "kafkasimKnown"

// functions returns Sprig's repeatable functions, and those of "Templating Functions" in Helmfile's documentation
// that need only files. The others, such as exec and requiredEnv, are not defined, so their results are unknown.
func (h *helmfileRun) functions() gotemplate.FuncMap {
	all := sprig.HermeticTxtFuncMap()
	maps.DeleteFunc(all, func(name string, _ any) bool {
		replacement, _ := replacementFor(name)
		return replacement != name
	})
	maps.Copy(all, gotemplate.FuncMap{
		guardFunction: requireKnown,
		"get":         getAtPath,
		"toYaml":      rewrite.Encode,
		"fromYaml":    fromYAML,
		"readFile":    h.readFile,
		"sprigGet":    all["get"],
		"env":         func(string) string { return "" },
		"keys":        func(m map[string]any) []string { return slices.Sorted(maps.Keys(m)) },
		"getOrNil":    func(key string, from any) (any, error) { return getAtPath(key, nil, from) },
		"include": func(name string, data any) (string, error) {
			return h.executeNested(h.root.Lookup(name), data)
		},
		"isFile": func(name string) bool {
			_, err := h.readFile(name)
			return err == nil
		},
		"required": func(_ string, value any) (any, error) {
			if value == nil || value == "" {
				return nil, errUnknown
			}
			return value, nil
		},
		"tpl": func(text string, data any) (string, error) {
			t, err := h.root.New("tpl").Parse(text)
			if err != nil {
				return "", err
			}
			return h.executeNested(t, data)
		},
	})
	return all
}

func requireKnown(value any) (any, error) {
	if text, isText := value.(string); isText && strings.Contains(text, release.UnknownOutput) {
		return nil, errUnknown
	}
	return value, nil
}

// getAtPath returns the value at a dotted path in the last argument. An argument before that one is the default.
func getAtPath(dotted string, arguments ...any) (any, error) {
	if len(arguments) == 0 {
		return nil, errUnknown
	}
	value := arguments[len(arguments)-1]
	for key := range strings.SplitSeq(dotted, ".") {
		parent, _ := value.(map[string]any) // Any other value has no keys.
		var found bool
		value, found = parent[key]
		if !found && len(arguments) > 1 {
			return arguments[0], nil
		} else if !found {
			return nil, errUnknown
		}
	}
	return requireKnown(value)
}

func fromYAML(text string) (value any, err error) {
	err = yaml.Unmarshal([]byte(text), &value)
	return value, err
}
