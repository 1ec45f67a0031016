package environment

import (
	"path"
	"slices"

	"github.com/kafkasim/kafkasim/internal/formats/clue"
	"github.com/kafkasim/kafkasim/internal/formats/inventory"
	"github.com/kafkasim/kafkasim/internal/regex"
)

// labelTools takes the programs that nothing builds, and the examples that come with Kafka, out of production.
func labelTools(members []*member) {
	hasExamples := map[string]bool{} // by folder
	for _, m := range members {
		if m.isStockExample() {
			hasExamples[path.Dir(m.Path)] = true
		}
	}
	for _, m := range members {
		isStock := m.isStockExample() || m.isQuickstart() || (hasExamples[path.Dir(m.Path)] && m.isStockClient())
		switch {
		case !m.isShared() || m.IsNamed:
		case m.Use == inventory.RunByHand, isStock && len(clue.WeakSettings(m.Path, m.Text)) == 0:
			m.markAsLaptop()
		case m.Use == inventory.NotBuilt:
			m.markAsDoubtful("tools", "no Dockerfile or deployment builds "+m.Path)
		case isStock, m.isInDistribution():
			m.markAsDoubtful("kafka-examples", m.Path+" looks like the example that comes with Kafka")
		}
	}
}

func (m *member) markAsDoubtful(name, doubt string) { m.label = doubtfulLabel(name, m.Path, doubt) }

func doubtfulLabel(name, at, doubt string) label {
	return label{words: []string{name + "?"}, name: name, kind: Development, path: at, doubt: doubt}
}

var quickstartNameRegex = regex.Lazy(`(?i)^quick-?start[._-].*\.(properties|json)$`)

// isQuickstart reports whether a settings file has a name such as quickstart-s3.properties.
func (m *member) isQuickstart() bool {
	return quickstartNameRegex().MatchString(path.Base(m.Path))
}

var distributionFolderRegex = regex.Lazy(
	`(^|/)(kafka_2\.\d+|confluent|[\w-]*kafka-connect[\w-]*)-\d+\.\d+\.[\w.-]+/(etc|config)/.*\.(properties|json)$`,
)

// isInDistribution reports whether a file comes with an unpacked release of Kafka, Confluent Platform or a connector.
// The brokers' files do not count, because an installation edits them in place.
func (m *member) isInDistribution() bool {
	return distributionFolderRegex().MatchString(m.Path) &&
		!clue.ContainsAny(path.Base(m.Path), "server", "broker", "controller", "zookeeper")
}

var (
	stockExampleNameRegex    = regex.Lazy(`^connect-(console-|file-|mirror-maker).*\.properties$`)
	stockExampleContentRegex = regex.Lazy(`(?m)^topics? *= *connect-test\s*$|^A\.bootstrap\.servers *= *A_host1`)
)

// isStockExample reports whether a file from Kafka's config folder still has the topic or the hosts of the example.
func (m *member) isStockExample() bool {
	return stockExampleNameRegex().MatchString(path.Base(m.Path)) &&
		stockExampleContentRegex().MatchString(m.Text)
}

var (
	stockClientNameRegex    = regex.Lazy(`^(producer|consumer|connect-standalone|connect-distributed)\.properties$`)
	stockClientAddressRegex = regex.Lazy(`(?m)^(bootstrap\.servers|metadata\.broker\.list|zookeeper\.connect) *= *` +
		localAddress)
)

// isStockClient reports whether a client's file from Kafka's config folder still addresses localhost.
func (m *member) isStockClient() bool {
	return stockClientNameRegex().MatchString(path.Base(m.Path)) &&
		stockClientAddressRegex().MatchString(m.Text)
}

func isIncidentalCode(f inventory.File) bool { return f.Code != nil && f.Code.IsIncidental }

// findSource returns the first of some source files that is outside the folders for development, or "".
func (b *labeller) findSource(files []inventory.File) string {
	i := slices.IndexFunc(files, func(f inventory.File) bool {
		return b.label(f.Path, sourceFile).kind == Production
	})
	if i < 0 {
		return ""
	}
	return files[i].Path
}

// WithProgram returns a production environment with a program that has no clients, if it has source code that
// mentions Kafka. Otherwise it returns nil.
func (e *Environment) WithProgram() *Environment {
	if e.Kind != Production || e.source == "" {
		return nil
	}
	with := *e
	found := *e.Inventory
	p := &inventory.Program{Root: path.Dir(e.source)}
	p.File = e.source
	found.Programs = append(slices.Clip(found.Programs), p)
	with.Inventory = &found
	return &with
}
