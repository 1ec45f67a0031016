package importer

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// An importedFile is a file that a scenario refers to, together with the parts of it that were
// used.
type importedFile struct {
	name, text string
	views      map[fileViewKey]*fileView
	detection  *clientDetection // nil until it is needed
	// the client and version of each producer and group, as a stored file has them
	detectedKeys [][2]string
	// values of the settings that affect the results, keyed by their name in the file
	usedSettings map[string]string
	// values of the settings that affect the results, keyed by "<client>/<Kafka setting>"
	usedSettingsByClient map[string]string
	// whether the file uses application or framework names instead of Kafka's setting names
	hasFrameworkNames bool
	// parsed YAML trees by document index, one tree for each time the document was parsed
	parsedManifestsByIndex map[int][]*node
}

// A fileView holds the properties of a settings file that apply to one kind of owner in one profile.
type fileView struct {
	properties []property
	classified *classifiedProperties // nil until it is needed
}

type fileViewKey struct {
	scope   kafkaconfig.SettingScope
	profile string
	library kafkaconfig.ClientLibrary
}

func (f *importedFile) recordUsedSetting(clientKey string, h settingMatch) {
	f.usedSettings[h.name] = h.value
	f.usedSettingsByClient[clientKey+"/"+h.kafkaName] = h.value
}

// usedManifestYAML returns the used parts of the file's manifests as YAML.
func (f *importedFile) usedManifestYAML() string {
	var out []string
	for _, number := range slices.Sorted(maps.Keys(f.parsedManifestsByIndex)) {
		parses := f.parsedManifestsByIndex[number]
		for _, other := range parses[1:] {
			mergeUsedFlags(parses[0], other)
		}
		out = append(out, formatUsedPartsAsYAML(parses[0], ""))
	}
	return strings.Join(out, "---\n")
}

// mergeUsedFlags marks each node of n as used if the matching node of other is used. Both trees
// must have been parsed from the same text.
func mergeUsedFlags(n, other *node) {
	n.IsUsed = n.IsUsed || other.IsUsed
	others := other.Values()
	for i, value := range n.Values() {
		mergeUsedFlags(value, others[i])
	}
}

// formatUsedPartsAsYAML returns the used parts of n as YAML lines that start with indent, or "" if no part is
// used.
func formatUsedPartsAsYAML(n *node, indent string) string {
	var out strings.Builder
	for _, e := range n.Entries {
		out.WriteString(
			formatKeyAndUsedPartsAsYAML(e.Value, indent+scenariotree.FormatScalar(e.Key, false)+":", indent+"  "),
		)
	}
	for _, item := range n.Items {
		if item.Kind == scalarNode {
			out.WriteString(formatKeyAndUsedPartsAsYAML(item, indent+"-", ""))
		} else if text := formatUsedPartsAsYAML(item, indent+"  "); text != "" {
			out.WriteString(indent + "- " + text[len(indent)+2:])
		}
	}
	return out.String()
}

// formatKeyAndUsedPartsAsYAML returns key followed by the used parts of n, or "" if no part is used.
func formatKeyAndUsedPartsAsYAML(n *node, key, indent string) string {
	if n.Kind == scalarNode && n.IsUsed {
		return key + " " + scenariotree.FormatScalar(n.Text, n.Quoted) + "\n"
	}
	if text := formatUsedPartsAsYAML(n, indent); text != "" {
		return key + "\n" + text
	}
	return ""
}

func (r *Importer) readAndRecord(name string) ([]byte, error) {
	r.recordFileName(name)
	source, err := r.options.ReadFile(name)
	if err != nil {
		return nil, err
	}
	if err := textfile.Check(source); err != nil {
		return nil, fmt.Errorf("%s, %w", name, err)
	}
	if r.importedFileByName(name) == nil {
		r.importedFiles = append(r.importedFiles, &importedFile{
			name: name, text: textfile.Decode(source), parsedManifestsByIndex: map[int][]*node{},
		})
	}
	return source, nil
}

// ReduceFile replaces the stored text of a file that was read, and returns the new text.
func (r *Importer) ReduceFile(name string, reduce func(text string) string) string {
	f := r.importedFileByName(name)
	f.text = reduce(f.text)
	return f.text
}

func (r *Importer) recordFileName(name string) {
	r.FileNames = lists.AppendNew(r.FileNames, path.Base(name))
}

// importedFileByName returns the file with the given name, or nil if it has not been read.
func (r *Importer) importedFileByName(name string) *importedFile {
	for _, f := range r.importedFiles {
		if f.name == name {
			return f
		}
	}
	return nil
}

// FilesToStore returns the imported files to save with the Spec, in the order in which they were
// first read. Settings files and manifests are reduced to the parts that the scenario uses.
func (r *Importer) FilesToStore() []scenario.File {
	var all []scenario.File
	for _, f := range r.importedFiles {
		switch {
		case f.hasFrameworkNames:
			for _, pair := range f.detectedKeys {
				f.usedSettingsByClient[pair[0]] = pair[1]
			}
			f.text = formatProperties(f.usedSettingsByClient)
		case f.usedSettings != nil:
			f.text = formatProperties(f.usedSettings)
		case len(f.parsedManifestsByIndex) > 0:
			f.text = f.usedManifestYAML()
		}
		all = append(all, scenario.File{Name: f.name, Text: f.text})
	}
	return all
}
