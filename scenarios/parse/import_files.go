package parse

import (
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/timeseries"
)

// ReadFiles reads the files that a Spec kept.
func ReadFiles(files []scenario.File) ReadFile {
	return func(name string) ([]byte, error) {
		i := slices.IndexFunc(files, func(f scenario.File) bool { return f.Name == name })
		if i < 0 {
			return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
		}
		return []byte(asItWas(files[i].Text)), nil
	}
}

// asItWas gives what was kept of Spring's settings, before these were kept in Kafka's words, what the
// scenario meant then: listeners that commit by time.
func asItWas(text string) string {
	const commits = "spring.kafka.consumer.enable-auto-commit"
	if !regexp.MustCompile(`(?m)^spring\.kafka\.`).MatchString(text) || strings.Contains(text, commits) {
		return text
	}
	return text + commits + "=true\n"
}

// A readFile is a file that a scenario names, and what was found in it.
type readFile struct {
	name, text string
	properties []property // of a file of settings: all
	sorted     map[kafkaconfig.Scope]*sortedFile
	settings   map[string]string // and those with a bearing, as they stand there
	owned      map[string]string // the same in Kafka's words, behind the name of whose they are
	framed     bool              // these are kept, as the file has other words than Kafka's
	documents  map[int][]*node   // of manifests: by number in the file, as often as each was read
}

// keepSetting remembers a setting that is used.
func (f *readFile) keepSetting(of string, h hit) {
	f.settings[h.name] = h.value
	f.owned[of+"/"+h.kafka] = h.value
}

// keep remembers a document of a manifest, of which what is used will be written.
func (f *readFile) keep(number int, document *node) {
	if f.documents == nil {
		f.documents = make(map[int][]*node)
	}
	f.documents[number] = append(f.documents[number], document)
}

// manifest is what was used of the documents, as YAML.
func (f *readFile) manifest() string {
	var out []string
	for _, number := range slices.Sorted(maps.Keys(f.documents)) {
		again := f.documents[number]
		for _, other := range again[1:] {
			again[0].useAs(other)
		}
		out = append(out, again[0].written(""))
	}
	return strings.Join(out, "---\n")
}

// useAll marks a value as used, with all that is in it.
func (n *node) useAll() {
	n.used = true
	for _, e := range n.entries {
		e.value.useAll()
	}
	for _, item := range n.items {
		item.useAll()
	}
}

// useAs marks what is used of the same text read another time.
func (n *node) useAs(other *node) {
	n.used = n.used || other.used
	for i := range n.entries {
		n.entries[i].value.useAs(other.entries[i].value)
	}
	for i := range n.items {
		n.items[i].useAs(other.items[i])
	}
}

// written is what is used of a value as YAML, in lines that begin with indent; "" if nothing is.
func (n *node) written(indent string) string {
	var out strings.Builder
	for _, e := range n.entries {
		out.WriteString(e.value.writtenAfter(indent+plain(e.key, false)+":", indent+"  "))
	}
	for _, item := range n.items {
		if item.kind == scalarNode {
			out.WriteString(item.writtenAfter(indent+"-", ""))
		} else if text := item.written(indent + "  "); text != "" {
			out.WriteString(indent + "- " + text[len(indent)+2:])
		}
	}
	return out.String()
}

// writtenAfter is a value behind its key, or below it.
func (n *node) writtenAfter(key, indent string) string {
	if n.kind == scalarNode && n.used {
		return key + " " + plain(n.text, n.quoted) + "\n"
	}
	if text := n.written(indent); text != "" {
		return key + "\n" + text
	}
	return ""
}

// plain is a text as YAML takes it: as it is where it stood without quotes and still can.
func plain(text string, quoted bool) string {
	odd := func(c rune) bool { return !quantity.IsNameRune(c) && !strings.ContainsRune("/+ ", c) }
	if quoted || text != strings.TrimSpace(text) || text == "" || strings.ContainsFunc(text, odd) {
		return strconv.Quote(text)
	}
	return text
}

// keeping reads files by read and remembers what was in them.
func (r *reader) keeping(read ReadFile) ReadFile {
	if read == nil {
		return nil
	}
	return func(name string) ([]byte, error) {
		if base := path.Base(name); !slices.Contains(r.named, base) {
			r.named = append(r.named, base)
		}
		source, err := read(name)
		if err == nil && r.kept(name) == nil {
			r.files = append(r.files, &readFile{name: name, text: timeseries.Decode(source)})
		}
		return source, err
	}
}

// kept is a file that was read; nil if it was not.
func (r *reader) kept(name string) *readFile {
	for _, f := range r.files {
		if f.name == name {
			return f
		}
	}
	return nil
}

// keptFiles are all files that were read, in the order in which the scenario names them.
func (r *reader) keptFiles() []scenario.File {
	var all []scenario.File
	for _, f := range r.files {
		switch {
		case f.framed:
			f.text = writeProperties(f.owned)
		case f.settings != nil:
			f.text = writeProperties(f.settings)
		case f.documents != nil:
			f.text = f.manifest()
		}
		all = append(all, scenario.File{Name: f.name, Text: f.text})
	}
	return all
}

// A ReadFile reads a file that a scenario names, relative to the scenario's own
// place.
type ReadFile func(name string) ([]byte, error)
