// Package draft writes the scenario for an inventory of configuration files. Each value has a
// comment that gives its file and line, or marks it as a guess.
package draft

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/writer"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// Options supply what the files leave open.
type Options struct {
	Profile          string  // Spring or Quarkus profile; "" selects the one for production
	RecordsPerSecond float64 // total traffic; 0 uses a traffic file or an assumption
	GuessedRate      float64 // replaces AssumedRate, unless it is 0
	// IsDay selects a day with objectives on the nines, the worst case and the lag, instead of a minute at the peak.
	IsDay bool
	// HasStandInPerTopic gives each topic without a known producer its own, so that a new topic cannot take a share of a
	// rate that the user has given for others.
	HasStandInPerTopic bool
	StatedProducers    map[string]inventory.StatedProducer // by name
	Paths              configfile.Paths
	// IsInternal keeps the names of files in the comments from which an audit reads the locations of values.
	IsInternal bool
	// Reference returns the name by which the scenario refers to an input file.
	Reference func(path string) string
	// ReadFile reads a file by the name that Reference returned.
	ReadFile parse.ReadFile
	// IsTemplateLine reports whether a line only computes its value. It may be nil.
	IsTemplateLine func(configfile.Location) bool
	// Cache saves work if several drafts have the same applications. It may be nil.
	Cache *ClientCache
}

// A Draft is a generated scenario.
type Draft struct {
	Text    []byte
	Spec    *scenario.Spec
	Cluster *inventory.Cluster // the cluster that was used; its Format is "" if the files define none
	Notes   []inventory.Note   // what was not read or not used
	Hazards []inventory.Hazard // they may repeat Notes
	// Assumptions holds a sentence for each assumption about the traffic and the clients.
	Assumptions      []string
	IsTrafficAssumed bool // neither the user nor a file gives the traffic
	// ClientLocations holds a line that configures each client, by its path for --set. It omits the
	// clients that only stand in for unknown ones.
	ClientLocations map[string]configfile.Location
	Workloads       []string // the names of those that run the clients
	Dependencies    []Dependency
	// UncheckedGroups holds the names of the groups for which the order of processing and commit was not checked.
	UncheckedGroups []string
	Provenance
	// Parts holds further scenarios with the same cluster, if the topics and clients do not fit into one.
	Parts []*Draft

	citedPaths configfile.Paths // converts the names that IsInternal has kept

	DefinedTopics                   []string // the names of those that the files define
	definedProducers, definedGroups int      // how many the files define
}

const defaultNameLine = "scenario: my-cluster"

// TextNamedAfter returns the scenario with the name of the file that it is written to, if that is a valid name.
func (d *Draft) TextNamedAfter(path string) []byte {
	name := strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))
	if _, err := quantity.DecodeName(name); err != nil || path == "" {
		return d.Text
	}
	return bytes.Replace(d.Text, []byte(defaultNameLine), []byte("scenario: "+writer.Name(name)), 1)
}

// ErrNothingFound is returned if the files define no cluster, topic or client.
var ErrNothingFound = errors.New("found no Kafka cluster, topic or client settings")

// A builder collects the lines of one scenario.
type builder struct {
	Draft
	Options
	found   *inventory.Inventory
	out     writer.Writer
	origins map[int]origin // of the optional lines in out, by line number
	entries []entry        // in the order of their lines
	// rejected holds the IDs of the lines that the parser did not accept.
	rejected       map[string]bool
	lastingHazards []inventory.Hazard // those that write does not find again
	resolvers      map[*inventory.Program]*inventory.Resolver

	brokerCount       int
	topicCount        int // in all parts together
	topics            []topic
	unnamedTopics     []inventory.Topic // those that a day leaves out
	producers, groups []client
	groupIDs          []inventory.Property // all that settings files and containers have
	brokerOverrides   []string             // settings that turn off features of a manifest that are not modelled
	needs             needs
	traffic           traffic
}

// Generate returns the scenario for the inventory of one environment, which has at most one cluster. A value that a
// scenario cannot have is left out with a note. If it affects durability, a guess takes its place.
func Generate(found *inventory.Inventory, o Options) (*Draft, error) {
	b := &builder{Options: o, found: found, rejected: map[string]bool{}}
	b.Notes = slices.Clone(found.Notes)
	if o.IsInternal {
		b.citedPaths = o.Paths
	}
	b.Spellings = map[string]string{}
	b.Frameworks = map[string]Framework{}
	b.Cluster = &inventory.Cluster{}
	if len(found.Clusters) > 0 {
		b.Cluster = found.Clusters[0]
	}
	b.GuessedTopics = map[string]bool{}
	b.OpaqueLines = slices.Clone(b.Cluster.OpaqueLines)
	b.resolvers = found.Resolvers(o.Profile)
	b.collectTopics()
	b.checkReplicationWasRead()
	b.collectClients()
	b.UncheckedGroups = b.uncheckedGroups()
	if b.Cluster.Format == "" &&
		len(b.topics)+len(b.producers)+len(b.groups)+len(found.Libraries)+len(found.Programs) == 0 &&
		!slices.ContainsFunc(found.Applications, connectsToKafka) {
		return &b.Draft, ErrNothingFound
	}
	for i := range b.topics {
		b.DefinedTopics = append(b.DefinedTopics, b.topics[i].Name)
	}
	b.definedProducers = len(b.producers)
	b.definedGroups = len(b.groups)
	b.linkClients()
	b.collectDependencies()
	b.topicCount = len(b.topics)
	b.write()
	if count := b.countParts(); count > 1 {
		return b.generateParts(count)
	}
	if err := b.generate(); err != nil {
		return nil, err
	}
	return &b.Draft, nil
}

// generate writes the scenario until the parser accepts it.
func (b *builder) generate() error {
	for {
		b.write()
		spec, problems := b.parse(b.Text)
		switch {
		case len(problems) > 0 && !b.reject(problems) && !b.reject(b.findCause(problems)) && !b.simplify(problems):
			return fmt.Errorf("cannot create a scenario from these files: %s", b.messageOf(&problems[0]))
		case len(problems) > 0:
		case b.reject(b.findOversizedGuesses(spec)), b.addNeeds(spec):
		default:
			b.Spec = spec
			b.describeStandIns()
			b.collectWarnings()
			b.collectHazards()
			return nil
		}
	}
}

func (b *builder) parse(text []byte) (*scenario.Spec, []scenario.Problem) {
	return parse.Scenario("scenario", text, parse.Options{ReadFile: b.ReadFile})
}

// needs lists the lines whose need shows only once the scenario is parsed.
type needs struct {
	rackGuess          bool
	offsetsTopicGuess  bool // the assumed group could not start
	acksZeroObjectives bool
	moreRuns           bool // no proof can decide the objective on lost records
}

// addNeeds records the needs of a parsed scenario, and reports whether any is new.
func (b *builder) addNeeds(spec *scenario.Spec) bool {
	before := b.needs
	lacksZones := func(p scenario.Problem) bool { return p.Kind == diag.ZonesNotListed }
	usesAcksZero := func(p scenario.Producer) bool { return p.Config.Acks == scenario.AcksNone }
	usesAcksOne := func(p scenario.Producer) bool { return p.Config.Acks == scenario.AcksLeader }

	if slices.ContainsFunc(spec.Warnings, lacksZones) {
		b.needs.rackGuess = true
	}
	if b.IsDay && b.definedGroups == 0 && !spec.Clusters[0].CanCreateOffsetsTopic() {
		b.needs.offsetsTopicGuess = true
	}
	if b.IsDay && slices.ContainsFunc(spec.Producers, usesAcksZero) {
		b.needs.acksZeroObjectives = true
	}
	if b.IsDay && slices.ContainsFunc(spec.Producers, usesAcksOne) && !spec.HasExpensiveFlowRuns() {
		b.needs.moreRuns = true
	}
	return b.needs != before
}

func connectsToKafka(a inventory.Application) bool {
	return slices.ContainsFunc(a.Properties, isBootstrapSetting)
}

func isBootstrapSetting(p inventory.Property) bool {
	name := strings.ToLower(p.Name)
	return (strings.Contains(name, "bootstrap") && strings.HasSuffix(name, "servers")) ||
		strings.HasSuffix(p.Name, "metadata.broker.list")
}

// collectWarnings adds the scenario's warnings about its input to the notes.
func (b *builder) collectWarnings() {
	for _, p := range b.Spec.Warnings {
		if p.Doubt {
			n := inventory.Note{Text: b.messageOf(&p), Kind: p.Kind}
			// The line has a Kafka setting from the files.
			if o := b.origins[p.Line]; o.rejection == "" && o.source.Line > 0 {
				n.Location = o.source
			}
			b.addNotes(n)
		}
	}
}

// messageOf returns the message of a problem with the user's path to the imported file that has it.
func (b *builder) messageOf(p *scenario.Problem) string {
	if text, found := strings.CutPrefix(p.Message, p.ImportedFrom+": "); found {
		return showPosition(b.citedPaths, p.ImportedFrom) + ": " + text
	}
	return p.Message
}

// showPosition converts the file in a position such as FILE:LINE:COLUMN.
func showPosition(paths configfile.Paths, position string) string {
	file := scenario.TrimPositionSuffix(scenario.TrimPositionSuffix(position))
	if file == position { // It names no line, and may be a flag or the basis of a value.
		return position
	}
	return paths.Of(file) + position[len(file):]
}

func (b *builder) note(at configfile.Location, affectsDurability bool, format string, args ...any) {
	b.addNotes(inventory.Note{Location: at, Text: fmt.Sprintf(format, args...), AffectsDurability: affectsDurability})
}

// addNotes skips duplicates.
func (d *Draft) addNotes(notes ...inventory.Note) {
	for _, n := range notes {
		d.Notes = inventory.AppendNote(d.Notes, n)
	}
}

// write formats the whole scenario.
func (b *builder) write() {
	b.out = writer.Writer{}
	b.origins = map[int]origin{}
	b.entries = nil
	b.Hazards = nil
	b.StandIns = map[string]bool{}
	b.Replication = map[string]inventory.Property{}
	b.Creators = map[string]string{}
	b.markClientStandIns()
	b.writeHeader()
	b.writeCluster()
	b.writeTopics()
	b.writeProducers()
	b.writeGroups()
	b.startEntry(nil)
	b.writeAlerts()
	b.writeFaultsAndObjectives()
	b.Text = []byte(b.out.String())
}

var apiVersionRegex = regex.Lazy(`(?m)^[\s{-]*["']?apiVersion["']?\s*:`)

// IsManifest reports whether source contains one or more Kubernetes manifests.
func IsManifest(source []byte) bool {
	return apiVersionRegex().Match(textfile.Normalize(source))
}
