//nolint:staticcheck // Users' kustomizations still have the deprecated fields.
package render

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A Reference is a file, folder or URL that a kustomization names.
type Reference struct {
	Path string // as written; it may contain a token, so it must not be shown
	Role Role
	Line int
}

// A Role is what a kustomization does with a reference.
type Role int

// The roles of references.
const (
	Resource   Role = iota // it adds manifests
	Component              // it adds and changes manifests
	Patch                  // it changes manifests, or how Kustomize treats them
	Extension              // it configures a generator or a transformer
	ConfigData             // it is the content of a ConfigMap
	SecretData             // it is the content of a Secret
)

// A Kustomization holds the parts of a kustomization file that determine its inputs.
type Kustomization struct {
	IsComponent bool
	References  []Reference
	HelmCharts  []HelmChart
	HasPatches  bool // whether it may change the settings of its resources
}

// A HelmChart is an entry of helmCharts.
type HelmChart struct {
	Name, InlineValues string
	ValuesFiles        []string
}

// IsKustomization reports whether a file has one of the names that Kustomize looks for.
func IsKustomization(name string) bool { return slices.Contains(KustomizationNames, path.Base(name)) }

// KustomizationNames lists the names that Kustomize looks for in a folder.
var KustomizationNames = []string{"kustomization.yaml", "kustomization.yml", "Kustomization"}

// ReadKustomization parses a kustomization file. If Kustomize rejects the file, the error comes with a reference
// for each word in it, so that the caller can still find out what the file concerns.
func ReadKustomization(text string) (k Kustomization, err error) {
	decoded, root, err := decodeKustomization(text)
	if err != nil {
		for word := range strings.FieldsFuncSeq(text, func(c rune) bool {
			return strings.ContainsRune(" \t\r\n,[]{}\"'", c)
		}) {
			k.References = append(k.References, Reference{Path: word})
		}
		return k, err
	}
	k.IsComponent = decoded.Kind == types.ComponentKind
	k.HasPatches = len(decoded.Patches)+len(decoded.PatchesStrategicMerge)+len(decoded.PatchesJson6902)+
		len(decoded.Replicas)+len(decoded.Replacements)+len(decoded.Transformers)+len(decoded.Components) > 0
	for _, c := range decoded.HelmCharts {
		k.HelmCharts = append(k.HelmCharts, HelmChart{
			c.Name, fmt.Sprint(c.ValuesInline), append(c.AdditionalValuesFiles, c.ValuesFile),
		})
	}
	lines := map[string]int{}
	indexLines(root, lines)
	filterReferences(&decoded, func(r Reference, written string) bool {
		r.Line = lines[written]
		k.References = append(k.References, r)
		return true
	})
	return k, nil
}

// decodeKustomization decodes a file as Kustomize does, so that no reference can escape filterReferences. root
// has the lines.
func decodeKustomization(text string) (k types.Kustomization, root *yaml.Node, err error) {
	if root, err = parseMap(text); err != nil {
		return k, nil, err
	}
	if k.Unmarshal([]byte(text)) != nil {
		return k, nil, errors.New("the kustomization has an unknown field, or a value of the wrong type")
	}
	k.FixKustomization()
	return k, root, nil
}

// indexLines records the first line of each scalar.
func indexLines(n *yaml.Node, lines map[string]int) {
	if n.Kind == yaml.ScalarNode && lines[n.Value] == 0 {
		lines[n.Value] = n.Line
	}
	for _, child := range n.Content {
		indexLines(child, lines)
	}
}

// spendOnExpansion returns what remains of a number of bytes after the aliases of a node are
// expanded. It stops below 0.
func spendOnExpansion(n *yaml.Node, remaining int) int {
	const bytesPerNode = 64
	remaining -= bytesPerNode + len(n.Value)
	if n.Alias != nil && remaining >= 0 {
		return spendOnExpansion(n.Alias, remaining)
	}
	for i := 0; i < len(n.Content) && remaining >= 0; i++ {
		remaining = spendOnExpansion(n.Content[i], remaining)
	}
	return remaining
}

// maxExpandedBytes limits the memory that a file with aliases needs.
const maxExpandedBytes = 8 << 20

func parseMap(text string) (*yaml.Node, error) {
	var file yaml.Node
	if yaml.Unmarshal([]byte(text), &file) != nil ||
		(len(file.Content) > 0 && file.Content[0].Kind != yaml.MappingNode) {
		return nil, errors.New("the file is not a valid YAML map")
	}
	if len(file.Content) == 0 {
		return &yaml.Node{Kind: yaml.MappingNode}, nil
	}
	if spendOnExpansion(&file, maxExpandedBytes) < 0 {
		return nil, errors.New("the file is too large when its aliases are expanded")
	}
	return file.Content[0], nil
}

// field returns the value of a key, or an empty node.
func field(n *yaml.Node, key string) *yaml.Node {
	for i := 0; n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			return n.Content[i+1]
		}
	}
	return &yaml.Node{}
}

// filterReferences removes the references of a kustomization that keep rejects. written is the whole scalar.
func filterReferences(k *types.Kustomization, keep func(r Reference, written string) bool) {
	isRejected := func(role Role, written string) bool {
		r := Reference{Path: written, Role: role}
		if _, file, hasKey := strings.Cut(written, "="); hasKey && (role == ConfigData || role == SecretData) {
			r.Path = file
		}
		isInline := (role == Patch || role == Extension) &&
			(strings.Contains(written, "\n") || strings.HasPrefix(written, "{"))
		return written != "" && !isInline && !keep(r, written)
	}
	filter := func(role Role, lists ...*[]string) {
		for _, list := range lists {
			*list = slices.DeleteFunc(*list, func(written string) bool { return isRejected(role, written) })
		}
	}
	filter(Resource, &k.Resources)
	filter(Component, &k.Components)
	filter(Patch, &k.Crds, &k.Configurations)
	filter(Extension, &k.Generators, &k.Transformers)
	k.PatchesStrategicMerge = slices.DeleteFunc(k.PatchesStrategicMerge, func(p types.PatchStrategicMerge) bool {
		return isRejected(Patch, string(p))
	})
	for _, list := range []*[]types.Patch{&k.PatchesJson6902, &k.Patches} {
		*list = slices.DeleteFunc(*list, func(p types.Patch) bool { return isRejected(Patch, p.Path) })
	}
	k.Replacements = slices.DeleteFunc(k.Replacements, func(r types.ReplacementField) bool {
		return isRejected(Patch, r.Path)
	})
	for i := range k.ConfigMapGenerator {
		filter(ConfigData, &k.ConfigMapGenerator[i].FileSources, &k.ConfigMapGenerator[i].EnvSources)
	}
	for i := range k.SecretGenerator {
		filter(SecretData, &k.SecretGenerator[i].FileSources, &k.SecretGenerator[i].EnvSources)
	}
	if isRejected(Patch, k.OpenAPI["path"]) {
		k.OpenAPI = nil
	}
}

// IsPlugin reports whether the file of a generator or transformer needs another program.
func IsPlugin(r Reference, text string) bool {
	return r.Role == Extension && strings.Contains(text, "apiVersion") &&
		!clue.ContainsAny(text, "builtin", "kustomize.config.k8s.io")
}

// Resolve returns the path that a reference in a folder names, or "" if it is a URL or an absolute path.
func (r Reference) Resolve(folder string) string {
	if clue.ContainsAny(r.Path, "://", "git@", "git::", "?ref=") || strings.HasPrefix(r.Path, "github.com") ||
		path.IsAbs(r.Path) {
		return ""
	}
	return path.Join(folder, r.Path)
}

var remoteResourceRegex = regex.Lazy(`^[^/]*[:@]|^[\w-]+(\.[\w-]+)+/`)

// IsRemote reports whether a reference that is not among the files starts with a scheme, a user or a host.
func (r Reference) IsRemote() bool {
	return remoteResourceRegex().MatchString(r.Path)
}
