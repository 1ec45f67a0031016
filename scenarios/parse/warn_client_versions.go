package parse

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// warnAboutIncompatibleClients reports the clients whose requests Kafka 4 rejects (KIP-896), because the
// models simulate them as if they worked. Clients with the same problem share a caveat.
func (s *resolver) warnAboutIncompatibleClients() {
	isReported := map[string]bool{}
	check := func(c *kafkaconfig.ClientCatalog, otherSettings []scenario.Setting, cluster int, client string, n *node) {
		text := describeIncompatibility(c, otherSettings, s.spec.Clusters[cluster].Version)
		if text == "" {
			return
		}
		s.spec.ClientWarnings = append(s.spec.ClientWarnings,
			scenario.ClientWarning{Warning: diag.ClientIncompatible.Warning(text).OfClient(client)})
		if !isReported[text] {
			isReported[text] = true
			s.warnCaveat(diag.ClientIncompatible, n.Position, "%s", text)
		}
	}
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		check(s.producerCatalog(p), p.OtherSettings, s.clusterOfTopic(p.Topic), metricname.OfProducer(p.Name),
			s.file.producers.val[i].node)
	}
	for i := range s.spec.Groups {
		g := &s.spec.Groups[i]
		n := s.file.consumers.val[i].node
		check(s.groupCatalog(g), g.OtherSettings, g.Cluster, metricname.OfGroup(g.Name), n)
		if w := g.Writer; w != nil {
			check(s.producerCatalog(w), w.OtherSettings, s.clusterOfTopic(w.Topic), metricname.OfGroup(g.Name), n)
		}
	}
}

// describeIncompatibility returns why a version of Kafka rejects a client, or "". Only the audit checks the
// libraries that use Kafka's setting names.
func describeIncompatibility(
	c *kafkaconfig.ClientCatalog,
	otherSettings []scenario.Setting,
	kafka scenario.Version,
) string {
	if kafka.IsKafka3() || !c.Library.HasOwnNames() {
		return ""
	}
	if old, found := c.FindOldRecordFormat(otherSettings); found {
		return fmt.Sprintf("%s does not work with Kafka %s, although the simulation runs: %s=%s selects the old "+
			"record format (KIP-896). "+
			"Set %[3]s to the cluster's version", c, kafka, old.Name, old.Value)
	}
	isGroup := c.Scope == kafkaconfig.ConsumerScope
	rows := slices.DeleteFunc(c.Library.Incompatibilities(c.Version.IsBefore, kafka == scenario.V40),
		func(row kafkaconfig.Incompatibility) bool { return row.IsForSCRAM || (row.IsForGroups && !isGroup) })
	if len(rows) == 0 {
		return ""
	}
	row := rows[len(rows)-1]
	verb := "may not"
	release := kafka.String()
	if row.IsCertain(isGroup) {
		verb = "does not"
	} else if row.IsOnlyIn400 {
		release += ".0"
	}
	return fmt.Sprintf(
		"%s %s work with Kafka %s, although the simulation runs: %s (KIP-896). Upgrade it to %s or later",
		c, verb, release, row.Problem, row.FixedIn,
	)
}
