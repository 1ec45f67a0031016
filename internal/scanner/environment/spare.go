package environment

import (
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/formats/clue"
	"github.com/kafkasim/kafkasim/internal/formats/inventory"
	"github.com/kafkasim/kafkasim/internal/regex"
)

// This file finds the definitions of clusters that are not deployed, because production has its brokers elsewhere.

// A definition is a file or a rendering with the file on disk in which it defines a cluster.
type definition struct {
	*member
	clusterFile string
}

// findSpareClusters returns new labels, by path, for the defaults of images and for the Kafka charts that nothing
// references. It leaves at least one cluster in production.
func (d *discovery) findSpareClusters(all []*Environment) map[string]label {
	definitions := findDefinitions(all)
	labels := map[string]label{}
	hasDeployment := slices.ContainsFunc(definitions, func(c definition) bool {
		return path.Ext(c.clusterFile) != ".properties" && !c.IsInImage
	})
	hasRelease := slices.ContainsFunc(definitions, d.isInstalledChart)
	for _, c := range definitions {
		switch {
		case !c.isShared() || c.IsNamed:
		case hasDeployment && c.IsInImage && !setsRiskyDefault(c.member):
			labels[c.Path] = unusedLabel(c.Path)
		case hasDeployment && c.IsInImage:
			labels[c.Path] = doubtfulLabel("image-defaults", c.Path, c.Path+" only holds the defaults of an image")
		case hasRelease && d.isUnreferencedChart(c.member):
			labels[c.Path] = doubtfulLabel("unused-charts", c.entry(),
				"nothing in the files references the chart "+c.base())
		}
	}
	return labels
}

var uncleanElectionRegex = regex.Lazy(`(?m)^\s*(unclean\.leader\.election\.enable\s*=\s*true)`)

// setsRiskyDefault reports whether an image has a weak value, which a deployment may leave as it is.
func setsRiskyDefault(m *member) bool {
	return len(clue.WeakSettings(m.Path, m.Text)) > 0 ||
		len(namesIn(m.Text, uncleanElectionRegex)) > 0
}

// findDefinitions returns what defines the clusters of production.
func findDefinitions(all []*Environment) (found []definition) {
	for _, e := range all {
		c := e.Cluster()
		if c == nil || e.Kind != Production {
			continue
		}
		for _, m := range e.group.members {
			if m.entry() == c.File || (m.Rendering != nil && slices.Contains(m.Rendering.Inputs, c.File)) {
				found = append(found, definition{m, c.File})
			}
		}
	}
	return found
}

func (m *member) isLocalChart() bool {
	return m.Rendering != nil && slices.Contains(m.Rendering.Inputs, path.Join(m.base(), "Chart.yaml"))
}

// isInstalledChart reports whether a cluster comes from a chart that a release installs, or that is a dependency of an
// application's chart.
func (d *discovery) isInstalledChart(c definition) bool {
	if !c.isLocalChart() {
		return slices.ContainsFunc(c.RemoteCharts, func(chart inventory.RemoteChart) bool {
			return clue.NamesKafka(chart.Name)
		})
	}
	isDependency := c.installsKafkaChart() || isInSubchart(c.clusterFile, c.Rendering.Inputs)
	return (c.base() != "." && !strings.HasPrefix(c.entry(), c.base()+"/")) ||
		(isDependency && !d.isKafkaFolder(c.base()))
}

func (b *labeller) isKafkaFolder(folder string) bool {
	return slices.ContainsFunc(b.split(folder, settingsFile), func(e element) bool { return clue.NamesKafka(e.name) })
}

// isUnreferencedChart reports whether a member is a chart for Kafka that has only its own values, and whose folder no
// other file names.
func (d *discovery) isUnreferencedChart(m *member) bool {
	if !m.isLocalChart() || !m.isDefaultVariant() || !d.isKafkaFolder(m.base()) {
		return false
	}
	chart := path.Join(m.base(), "Chart.yaml")
	mention := path.Join(path.Base(path.Dir(m.base())), path.Base(m.base()))
	return !slices.ContainsFunc(d.members, func(other *member) bool {
		if other.Rendering != nil {
			return other != m && slices.Contains(other.Rendering.Inputs, chart)
		}
		return !strings.HasPrefix(other.Path, m.base()+"/") && strings.Contains(other.Text, mention)
	})
}
