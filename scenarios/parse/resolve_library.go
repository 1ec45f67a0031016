package parse

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (r *parser) producerCatalog(p *scenario.Producer) *kafkaconfig.ClientCatalog {
	return r.catalogOf(cmp.Or(p.Client, scenario.Java), kafkaconfig.ProducerScope, p.ClientVersion)
}

func (r *parser) groupCatalog(g *scenario.Group) *kafkaconfig.ClientCatalog {
	return r.catalogOf(cmp.Or(g.Client, scenario.Java), kafkaconfig.ConsumerScope, g.ClientVersion)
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

// warnAboutAssumedVersion warns once if a kafka-python client has no client_version, because the
// defaults of earlier versions are much less safe.
func (s *resolver) warnAboutAssumedVersion() {
	const text = "kafka-python 3 is assumed; earlier versions default to %s. Set client_version"
	isAssumed := func(client scenario.Client, version kafkaconfig.LibraryVersion) bool {
		return client == scenario.KafkaPython && version == kafkaconfig.LibraryVersion{}
	}
	for i := range s.spec.Producers {
		if p := &s.spec.Producers[i]; isAssumed(p.Client, p.ClientVersion) {
			s.warnCaveat("client_version_assumed", s.file.producers.val[i].node.Position, text, "acks=1")
			return
		}
	}
	for i := range s.spec.Groups {
		switch g, pos := &s.spec.Groups[i], s.file.consumers.val[i].node.Position; {
		case g.Writer != nil && isAssumed(g.Writer.Client, g.Writer.ClientVersion):
			s.warnCaveat("client_version_assumed", pos, text, "acks=1")
			return
		case isAssumed(g.Client, g.ClientVersion):
			s.warnCaveat("client_version_assumed", pos, text, "session_timeout_ms=10000")
			return
		}
	}
}
