package release

import (
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A search is one call of Find.
type search struct {
	*FileSet
	manifests  []inventory.File
	renderings map[string]*inventory.Rendering // by the path of the rendered file
	resources  map[string][]*yamltree.Node     // the documents of manifests that releases may need, by kind
	charts     map[string]*chart               // by folder
	chartList  []*chart
	isUsed     map[string]bool // the values files and chart folders that belong to a release
	execute    Executor
	isLoaded   map[string]bool // the Helmfiles that were evaluated
	loadCount  int             // of these evaluations
	matchCount int             // of the files that have matched a path with placeholders

	releases    []Release
	notes       []inventory.Note
	unrelated   []string // the files with skipped parts that do not concern Kafka
	otherDigest uint32   // of the values of the releases that do not concern Kafka
}

// Find returns the releases that the files define, and notes on the parts of them that could not be read.
// A release of a remote chart is left out unless it concerns Kafka. manifests holds the files that may have Flux or
// Argo CD resources and their ConfigMaps: the output of Kustomize, and the files that Kustomize has not used.
func Find(files *FileSet, manifests []inventory.File, execute Executor) ([]Release, []inventory.Note) {
	s := &search{
		FileSet: files, manifests: manifests, renderings: map[string]*inventory.Rendering{},
		resources: map[string][]*yamltree.Node{}, charts: map[string]*chart{}, isUsed: map[string]bool{},
		execute: execute, isLoaded: map[string]bool{},
	}
	s.loadCharts()
	s.findResources()
	for _, name := range s.names {
		switch base := path.Base(name); {
		case base == "fleet.yaml":
			s.findFleetReleases(name)
		case strings.EqualFold(clue.Stem(name), "kustomization"):
			s.findKustomizeReleases(name)
		}
	}
	s.findHelmfileReleases()
	s.findTerraformReleases()
	s.findScriptReleases()
	digest := s.otherDigest // Variants are only inferred, so their values do not count.
	s.findVariants()        // Last, because it takes the charts and values files that no tool has used.
	for i := range s.releases {
		s.releases[i].OtherDigest = digest
	}
	s.noteUnrelated()
	return s.releases, s.notes
}

func (s *search) noteSkipped(g gap, mayHideFinding bool) {
	at := s.onDisk(g.Location)
	if mayHideFinding {
		s.addNote(inventory.Unread(at, true, g.reason))
	} else {
		s.unrelated = append(s.unrelated, at.File)
	}
}

func (s *search) addNote(n inventory.Note) { s.notes = inventory.AppendNote(s.notes, n) }

// noteUnrelated adds one note for all skipped parts that do not concern Kafka.
func (s *search) noteUnrelated() {
	if len(s.unrelated) > 0 {
		s.notes = append(s.notes, inventory.Note{
			Text: "parts of Helm releases that do not concern Kafka were skipped in " + listFiles(s.unrelated),
		})
	}
}

// mayInstallKafka reports whether a definition of releases that was not read concerns Kafka, or refers to a local
// chart that does.
func (s *search) mayInstallKafka(text string) bool {
	return concernsKafka(text) || s.namesLocalChart(text, func(c *chart) bool { return c.concernsKafka })
}

// mayInstallBrokersOrTopics judges a chart or release by its name.
func mayInstallBrokersOrTopics(name string) bool {
	name = path.Base(name)
	return inventory.IsNamedAfterBrokers(name) || strings.Contains(name, "cp-helm-charts") ||
		hasAnyWord(name, "topic", "topics") ||
		(hasAnyWord(name, "strimzi") && !inventory.IsOperatorChart(name))
}

var chartReferenceRegex = regex.Lazy(`\b(?:chart|path)"?\s*[:=]\s*["']?(?:\$\{path\.\w+\})?([^\s"'{$,}]*)([{$])?`)

// namesLocalChart reports whether a text refers to a local chart with some property. A reference that ends in a
// placeholder may be to any chart that starts like it.
func (s *search) namesLocalChart(text string, hasProperty func(*chart) bool) bool {
	for _, match := range chartReferenceRegex().FindAllStringSubmatch(text, -1) {
		written := strings.TrimLeft(match[1], "./")
		isPrefix := match[2] != ""
		if slices.ContainsFunc(s.chartList, func(c *chart) bool {
			isNamed := slices.Contains([]string{c.name, path.Base(c.folder)}, path.Base(written))
			return hasProperty(c) && (isNamed || (isPrefix && strings.Contains("/"+c.folder, "/"+written)))
		}) {
			return true
		}
	}
	return false
}

func concernsKafka(text string) bool {
	return clue.ConcernsKafka(text) || strings.Contains(text, "cp-helm-charts")
}

// textOf returns a tree as lines of keys and values, for the functions that judge a text.
func textOf(n *yamltree.Node) string {
	var text strings.Builder
	var write func(n *yamltree.Node)
	write = func(n *yamltree.Node) {
		text.WriteString(n.TrimmedText() + "\n")
		for i, child := range n.Values() {
			if n.IsMap() {
				text.WriteString(n.Entries[i].Key + ": ")
			}
			write(child)
		}
	}
	write(n)
	return text.String()
}

// onDisk returns the line on disk from which a line of a rendered file comes.
func (s *search) onDisk(at configfile.Location) configfile.Location {
	if r := s.renderings[at.File]; r != nil {
		return r.Origin(at.Line)
	}
	return at
}

// chartFromRoot is like FromRoot for the path of a chart, which may be the root itself.
func (s *search) chartFromRoot(file, relative string) string {
	if c := s.enclosingChart(file); c != nil && path.Clean("/"+relative) == "/" {
		return c.folder
	}
	return s.FromRoot(file, relative)
}

func wordsOf(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(c rune) bool { return !unicode.IsLetter(c) })
}

func hasAnyWord(text string, words ...string) bool {
	return slices.ContainsFunc(wordsOf(text), func(word string) bool { return slices.Contains(words, word) })
}
