package parse

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func (r *parser) producerCatalog(p *scenario.Producer) *kafkaconfig.ClientCatalog {
	return r.imports.CatalogOf(cmp.Or(p.Client, scenario.Java), kafkaconfig.ProducerScope, p.ClientVersion)
}

func (r *parser) groupCatalog(g *scenario.Group) *kafkaconfig.ClientCatalog {
	return r.imports.CatalogOf(cmp.Or(g.Client, scenario.Java), kafkaconfig.ConsumerScope, g.ClientVersion)
}

// inOwnNames returns the problems with the library's own names for the settings that they mention.
func inOwnNames(c *kafkaconfig.ClientCatalog, problems []scenario.Problem) []scenario.Problem {
	for i := range problems {
		problems[i].Message = c.InOwnNames(problems[i].Message)
	}
	return problems
}

// withTransactionCompanions adds the settings that a library requires for transactions, unless the
// scenario sets them.
func withTransactionCompanions(c *kafkaconfig.ClientCatalog, settings []scenario.Setting) []scenario.Setting {
	if !c.Library.HasOwnNames() {
		return settings
	}
	for _, required := range c.RequiredCompanions(settings, func(scenario.Setting) bool { return false }) {
		required.DefaultSource = "kafkasim, required for transactions"
		settings = append(slices.Clip(settings), required)
	}
	return settings
}

// warnAboutClientLibraries reports each kind of caveat about a client library once, at the first client that has it.
func (s *resolver) warnAboutClientLibraries() {
	isReported := map[diag.Kind]bool{}
	check := func(c *kafkaconfig.ClientCatalog, settings []scenario.Setting, client string, n *node) {
		for _, w := range c.Caveats(settings) {
			ofClient := scenario.ClientWarning{Warning: w.OfClient(client)}
			if w.Kind == diag.ClientVersionDiffers {
				ofClient.Metric = c.MetricOfDefect()
			}
			s.spec.ClientWarnings = append(s.spec.ClientWarnings, ofClient)
			if !isReported[w.Kind] {
				isReported[w.Kind] = true
				s.warnCaveat(w.Kind, n.Position, "%s", w.Text)
			}
		}
	}
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		check(s.producerCatalog(p), p.Settings, metricname.OfProducer(p.Name), s.file.producers.val[i].node)
	}
	for i := range s.spec.Groups {
		g := &s.spec.Groups[i]
		n := s.file.consumers.val[i].node
		if g.Writer != nil {
			check(s.producerCatalog(g.Writer), g.Writer.Settings, metricname.OfGroup(g.Name), n)
		}
		check(s.groupCatalog(g), g.Settings, metricname.OfGroup(g.Name), n)
	}
}
