package draft

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/writer"
	"github.com/kafkasim/kafkasim/scenarios/importer"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A client is a producer or consumer group of the scenario.
type client struct {
	importer.ApplicationClient
	name        string
	spelling    string                   // the name in reports; "" if it is the same
	application *inventory.Application   // nil for a client that stands in for unknown ones
	workloads   []*inventory.Application // the containers that may run it
	autoscaler  *inventory.Autoscaler    // nil if no ScaledObject scales the group
	topics      []string
	topicDoubt  string // why the topics are a guess; "" if they are not

	isPlaceholder           bool // the files have no consumer group
	isNamedAfterApplication bool // the files do not give the ID of the group
}

// collectClients collects the producers and groups of all applications, and of ScaledObjects whose
// application is not among the files.
func (b *builder) collectClients() {
	b.ClientLocations = map[string]configfile.Location{}
	b.AcksFixes = map[configfile.Location]inventory.Replacement{}
	b.EarlyCommits = map[string]inventory.EarlyCommit{}
	if b.Profile != "" && !slices.ContainsFunc(b.found.Applications, func(a inventory.Application) bool {
		return slices.ContainsFunc(a.Properties, func(p inventory.Property) bool { return p.HasProfile(b.Profile) })
	}) {
		b.note(configfile.Location{}, true, "no application has the profile %s; check --profile", b.Profile)
	}
	producers := b.findClients(kafkaconfig.ProducerScope)
	groups := b.findClients(kafkaconfig.ConsumerScope)
	b.checkAllAcksWereRead(producers)
	for i, s := range producers {
		for _, p := range s.clients {
			c := client{ApplicationClient: p, application: s.application, workloads: b.workloadsOf(&s, &p)}
			c.name, c.spelling = s.nameOf(&p)
			b.producers = b.addClient(b.producers, "producers.", c)
		}
		for _, g := range groups[i].clients {
			b.addGroup(&groups[i], g)
		}
	}
	b.applyAutoscalers()
	b.dropUnknownGroups()
	b.noteDroppedGroups()
	b.Workloads = b.listWorkloads()
}

// newGroup returns a consumer group of the source under its ID, or else under a name for its client.
func (s *source) newGroup(g *importer.ApplicationClient) client {
	c := client{ApplicationClient: *g, name: strings.ReplaceAll(g.Group.Value, "*", "-"), application: s.application}
	if c.name == "" || strings.Contains(c.name, "${") || len(c.name) > 200 {
		c.name, c.spelling = s.nameOf(g)
		c.isNamedAfterApplication = true
		if g.Channel != "" && !strings.HasSuffix(c.name, g.Channel) {
			c.name = c.name + "-" + g.Channel
			c.spelling = ""
		}
	}
	// It is only the prefix of a computed name.
	if inventory.IsSourceFile(g.File) && strings.TrimRight(c.name, "-_.") != c.name {
		c.spelling = path.Base(g.File)
	}
	return c
}

// uncheckedGroups returns the names of the groups whose handlers were not followed.
func (b *builder) uncheckedGroups() (names []string) {
	for i := range b.groups {
		g := &b.groups[i]
		isRead := func(other client) bool {
			return other.IsHandlerRead && other.Location == g.Location && other.Group == g.Group
		}
		if g.application != nil && g.EarlyCommit.File == "" && !slices.ContainsFunc(b.groups, isRead) {
			names = append(names, cmp.Or(b.Spellings["consumers."+g.name], g.name))
		}
	}
	return names
}

// addClient appends a client under a valid name that no other has.
func (b *builder) addClient(all []client, pathPrefix string, c client) []client {
	spelling := cmp.Or(c.spelling, c.name)
	if pathPrefix == "producers." || c.isNamedAfterApplication {
		c.name = toName(c.name)
	}
	if b.hasClient(pathPrefix+c.name) && len(c.Topics) > 0 {
		c.name += "-" + toName(c.Topics[0].Value)
	}
	for base, n := c.name, 2; b.hasClient(pathPrefix + c.name); n++ {
		c.name = fmt.Sprintf("%s-%d", base, n)
	}
	if spelling != "" && c.name != spelling {
		b.Spellings[pathPrefix+c.name] = spelling
	}
	if c.EarlyCommit.File != "" {
		b.EarlyCommits[pathPrefix+c.name] = c.EarlyCommit
	}
	if c.File == "" && c.application != nil {
		c.Location = c.application.Location
	}
	b.ClientLocations[pathPrefix+c.name] = c.Location
	b.Frameworks[pathPrefix+c.name] = Framework{c.Framework, c.Channel}
	for _, s := range c.Settings {
		if !s.IsPassedOn && s.Line > 0 && !inventory.IsSourceFile(s.File) {
			b.OpaqueLines = append(b.OpaqueLines, s.Location)
		}
	}
	b.addNotes(c.Ignored...)
	return append(all, c)
}

func (b *builder) hasClient(owner string) bool {
	_, exists := b.ClientLocations[owner]
	return exists
}

// checkAcksWasRead reports each weak acks of an application that none of its producers has or overrides.
func (b *builder) checkAcksWasRead(a *inventory.Application, producers []importer.ApplicationClient) {
	effective, _ := configfile.SelectProfile(a.Properties, b.Profile)
	for i, p := range effective {
		if !importer.IsWeakAcksProperty(p.Name, p.Value) {
			continue
		}
		isReplaced := isOverridden(p, effective[i+1:]) || expand(p, effective) != configfile.WithDefaults(p.Value) ||
			slices.ContainsFunc(b.Notes, func(n inventory.Note) bool { return n.Location == p.Location }) ||
			slices.ContainsFunc(b.Cache.ApplicationClients(kafkaconfig.ProducerScope, a, b.Profile),
				func(c importer.ApplicationClient) bool {
					return c.Section == "" && slices.Contains(c.DefinedLines, p.Location)
				})
		if !slices.ContainsFunc(producers, func(c importer.ApplicationClient) bool {
			return ownAcks(&c) != nil && (isReplaced || ownAcks(&c).Location == p.Location)
		}) {
			b.noteUnread(p.Location, p.Name+" is not applied, because it is unclear which producer reads it")
		}
	}
}

// linkClients assigns topics to the clients, adds the topics that only clients mention, and adds a
// producer for the topics that have none.
func (b *builder) linkClients() {
	all := slices.Concat(pointers(b.producers), pointers(b.groups))
	for _, c := range all {
		b.linkBySettings(c)
	}
	for _, g := range pointers(b.groups) {
		b.linkByPatterns(g)
	}
	if len(b.topics) == 0 {
		b.topics = []topic{{Name: "events"}}
		b.inventedPaths = append(b.inventedPaths, b.topics[0].path())
		b.assume("No topic was found, so one with the brokers' defaults is simulated.")
	}
	for _, c := range all {
		if len(c.topics) == 0 {
			c.topics = []string{b.topics[0].Name}
			c.topicDoubt = cmp.Or(c.topicDoubt, "no topic was found for this client")
		}
	}
	b.addStandInProducers()
	if len(b.groups) == 0 {
		b.groups = []client{{name: "readers", topics: b.producers[0].topics[:1], isPlaceholder: true}}
		b.assume("No consumers were found, so one group is assumed to read one topic.")
	}
}

// addStandInProducers adds a producer for the topics that have none.
func (b *builder) addStandInProducers() {
	other := client{name: "app"}
	if len(b.producers) > 0 {
		other.name = "other-producers"
	}
	producerCounts := b.countProducersByTopic()
	for i := range b.topics {
		if name := b.topics[i].Name; producerCounts[name] == 0 && !b.hasStatedProducer(name) {
			other.topics = append(other.topics, name)
		}
	}
	if len(other.topics) > 0 {
		if len(b.producers) > 0 {
			b.assume("No producer was found for %d of the %d topics. "+
				"The unknown producers are assumed to use acks=all.", len(other.topics), len(b.topics))
		}
		traffic := b.chooseTraffic()
		standIns := traffic.splitByRate(other)
		if b.HasStandInPerTopic {
			standIns = lists.Map(other.topics, func(name string) client {
				return client{name: standInName(name), topics: []string{name}}
			})
		}
		for _, p := range standIns {
			b.producers = append(b.producers, p)
			if b.definedProducers == 0 {
				b.inventedPaths = append(b.inventedPaths, "producers."+p.name)
			}
		}
	}
}

func standInName(topic string) string { return toName("producer-of-" + topic) }

// hasStatedProducer reports whether the user has assigned a topic to a known producer, and has no use for a stand-in.
func (b *builder) hasStatedProducer(topic string) bool {
	writesIt := func(p client) bool { return slices.Contains(b.StatedProducers[p.name].Topics, topic) }
	return !b.StatedProducers[standInName(topic)].HasFigure && slices.ContainsFunc(b.producers, writesIt)
}

func (b *builder) countProducersByTopic() map[string]int {
	counts := map[string]int{}
	for i := range b.producers {
		for _, name := range b.producers[i].topics {
			counts[name]++
		}
	}
	return counts
}

func pointers(all []client) (list []*client) {
	for i := range all {
		list = append(list, &all[i])
	}
	return list
}

// linkBySettings assigns the topics that the settings of a client name.
func (b *builder) linkBySettings(c *client) {
	for _, p := range c.Topics {
		// The findings of an audit need a location, and are about the settings rather than the topic.
		if p.Name == importer.LikelyTopic || ((p.Name == importer.DirectedTopic || p.IsGuess) && b.IsDay) {
			source := b.Paths.Show(p.Location)
			c.topicDoubt = source + " names a topic, but it was not traced to this client with certainty"
		}
		if inventory.IsTopicPattern(p.Value) {
			continue
		}
		if b.topicIndex(p.Value) < 0 {
			b.topics = append(b.topics, topic{Name: p.Value, Location: p.Location})
			b.GuessedTopics["topics."+p.Value] = true
		}
		if p.Name != importer.LikelyTopic {
			delete(b.GuessedTopics, "topics."+p.Value)
		}
		c.addTopic(p.Value)
	}
}

// linkByPatterns assigns the topics that a group's patterns match. The Java client matches whole names, and
// librdkafka, whose patterns start with ^, their beginnings.
func (b *builder) linkByPatterns(g *client) {
	for _, p := range g.Topics {
		if !inventory.IsTopicPattern(p.Value) {
			continue
		}
		expression := strings.ReplaceAll(p.Value, `\\`, `\`)
		if expression[0] != '^' {
			expression = "^(" + expression + ")$"
		}
		pattern, err := regexp.Compile(expression)
		for i := range b.topics {
			if err == nil && !b.topics[i].IsUnnamed && pattern.MatchString(b.topics[i].Name) {
				g.addTopic(b.topics[i].Name)
			}
		}
		if len(g.topics) == 0 {
			g.topicDoubt = "no known topic matches the pattern in " + b.Paths.Show(p.Location)
		}
	}
}

func (c *client) addTopic(name string) {
	c.topics = lists.AppendNew(c.topics, name)
}

// maxCitedLines is the number of locations after which a comment is shortened.
const maxCitedLines = 3

func (b *builder) writeClientTopics(c *client) {
	switch list := writer.FlowList(c.topics, writer.Value); {
	case c.topicDoubt != "":
		b.guess("    topics", list, c.topicDoubt)
	case len(c.Topics) > 0:
		var lines []string
		isCited := map[string]bool{}
		for _, p := range c.Topics {
			if importer.IsGuessedTopic(p) {
				p.Basis = "only a name suggests this use"
			}
			if comment := b.commentOn(p); !strings.HasPrefix(comment, scenario.SourceComment) {
				b.out.Commented("    topics: "+list, comment)
				return
			}
			if !isCited[p.Value] && !slices.Contains(lines, b.citation(p.Location)) {
				lines = append(lines, b.citation(p.Location))
			}
			isCited[p.Value] = true
		}
		b.cite("    topics: "+list, format.CommaList(lines, maxCitedLines+1, maxCitedLines))
	case c.isPlaceholder && b.IsDay:
		b.guess("    topics", list, "no consumers were found")
	default:
		b.out.Linef("    topics: %s", list)
	}
}

func (b *builder) settingsOfClient(c *client) (all []setting) {
	for _, s := range c.Settings {
		converted := setting{Property: s.Property, doubt: s.Doubt, library: c.Library.Library}
		if s.IsDefault {
			converted.framework = c.Framework
			converted.Location = c.Location
		} else if s.Doubt != "" {
			converted.doubt = b.Paths.Show(s.Location) + ": " + s.Doubt
		} else if s.IsLookalike {
			converted.Basis = "only the name of the key suggests this setting"
			converted.IsGuess = true
		}
		all = append(all, converted)
	}
	return all
}

// withRequiredTLS adds security.protocol to the settings of a client that has none, if the cluster accepts only TLS.
func (b *builder) withRequiredTLS(c *client, all []setting) []setting {
	const name = "security.protocol"
	if b.Cluster.TLSOnly.File == "" || slices.ContainsFunc(all, func(s setting) bool { return s.Name == name }) {
		return all
	}
	tls := inventory.Property{Name: name, Value: "SSL", Location: b.Cluster.TLSOnly, Basis: "the cluster requires TLS"}
	return append(all, setting{Property: tls, library: c.Library.Library})
}

// writeProducers writes the producers. A topic's producers get equal shares of its traffic.
func (b *builder) writeProducers() {
	traffic := b.chooseTraffic()
	producerCounts := b.countProducersByTopic()

	b.out.Lines("producers:")
	for i := range b.producers {
		p := &b.producers[i]
		rate := 0.0
		for _, name := range p.topics {
			rate += traffic.rateOf(name, b.topicCount) / float64(producerCounts[name])
		}

		b.startEntry(p.removeSettings)
		b.out.Linef("  - name: %s", writer.Value(p.name))
		b.writeClientTopics(p)
		b.writeClientLibrary(p)
		b.writeInstances(p)
		isAdded := func(topic string) bool { return !slices.Contains(p.topics, topic) }
		isMeasured := traffic.shares != nil && (p.application == nil || (len(p.topics) == 1 && p.topicDoubt == ""))
		if isMeasured && !slices.ContainsFunc(b.StatedProducers[p.name].Topics, isAdded) {
			b.cite("    rate: "+b.formatRate(rate), b.Paths.Of(traffic.file))
		} else {
			b.guess("    rate", b.formatRate(rate), traffic.source)
		}
		b.writeRecordSize(p)
		b.writeKeys(p)

		settings := b.settingsOfClient(p)
		if (len(b.producers) == 1 || b.definedProducers == 0) && p.application == nil {
			acks := inventory.Property{Name: "acks", Value: p.Library.DefaultAcks().SettingValue()}
			settings = []setting{
				{Property: acks, doubt: "no producer settings were found", library: p.Library.Library},
			}
		}
		b.writeDefaultAcks(p, settings)
		b.writeConfig("    ", kafkaconfig.ProducerScope, b.withRequiredTLS(p, settings))
	}
}

// writeRecordSize guesses 1 KiB, or the first smaller size that fits the limits in the files.
func (b *builder) writeRecordSize(p *client) {
	const rejection = "a guessed record of 1 KiB exceeds a size limit, so a smaller one is used if it fits"
	for _, size := range []string{"1 KiB", "512 B", "256 B", "64 B"} {
		if id := p.name + " " + size; !b.rejected[id] && !b.StatedProducers[p.name].HasRecordSize {
			b.guess("    record_size", size, "not read from the files")
			b.origins[b.out.Len()] = origin{id: id, source: p.Location, rejection: rejection}
			b.entries[len(b.entries)-1].recordSizeLine = b.out.Len()
			return
		}
	}
	b.guess("    record_size", "1 KiB", "not read from the files")
}

// writeInstances writes the number of a producer's pods, each of which has its own buffer and batches. Of
// several workloads, the smallest counts, because the others may run the same image only to consume.
func (b *builder) writeInstances(p *client) {
	pods, doubt := p.countPods(kafkaconfig.ProducerScope, b.Paths)
	switch count, _ := inventory.Count(pods); {
	case count > 1 && doubt != "":
		b.guess("    instances", count, doubt)
	case count > 1:
		b.value("    instances", pods)
	}
}

func (b *builder) writeGroups() {
	traffic := b.chooseTraffic()
	b.out.Lines("consumers:")
	for i := range b.groups {
		g := &b.groups[i]
		b.startEntry(g.removeSettings)
		switch name := writer.Value(g.name); {
		case g.isPlaceholder:
			b.guess("  - group", name, "no consumers were found")
		case g.Group.Name == importer.GuessedGroup:
			b.guess("  - group", name, b.Paths.Show(g.Group.Location)+" may be for another system than Kafka")
		case g.isNamedAfterApplication && b.IsDay:
			b.guess("  - group", name, "the ID of the consumer in "+b.Paths.Show(g.Location)+" is not known")
		default:
			b.out.Linef("  - group: %s", name)
		}
		b.writeClientTopics(g)
		b.writeClientLibrary(g)
		if g.ShareGroup.File != "" {
			b.value("    protocol", inventory.Property{Value: "share", Location: g.ShareGroup, Basis: effectOfLine})
		}
		if g.EarlyCommit.File != "" {
			b.value("    commit",
				inventory.Property{Value: "before_processing", Location: g.EarlyCommit.Location, Basis: effectOfLine})
		}
		b.writeGroupSize(g)
		b.writePods(g)
		rate := lists.Sum(g.topics, func(name string) float64 { return traffic.rateOf(name, b.topicCount) })
		// One consumer at half of its capacity could process the group's traffic.
		b.guess("    processing", fmt.Sprintf("%.3g ms", min(1, 500/rate)), "time per record; not read from the files")
		b.writeConfig("    ", kafkaconfig.ConsumerScope, b.withRequiredTLS(g, b.settingsOfClient(g)))
	}
}

func (b *builder) writeGroupSize(g *client) {
	if _, ok := inventory.Count(g.Concurrency); ok {
		b.value("    concurrency", g.Concurrency)
	}
	if a := g.autoscaler; a != nil && !b.rejected["autoscaler "+a.Location.String()] {
		b.writeAutoscaler(a)
		b.markOptional("autoscaler "+a.Location.String(), a.Location)
		return
	}

	switch pods, doubt := g.countPods(kafkaconfig.ConsumerScope, b.Paths); {
	case doubt != "" && g.Members.Value == "":
		b.guess("    members", pods.Value, doubt)
	case pods.Value == "0" && g.Members.Value == "":
		b.addHazard(pods.Location, true, "group %s has no pods, so it processes no records", g.name)
		b.guess("    members", usualNodeCount, b.explainUnusable(pods))
	default:
		b.count("    members", cmp.Or(g.Members, pods), usualNodeCount,
			"number of pods; no workload was linked to this group")
	}
}

// writePods writes the kind and the grace period of a group's workload.
func (b *builder) writePods(g *client) {
	i := slices.IndexFunc(g.workloads, func(a *inventory.Application) bool { return a.IsWorkload })
	if i < 0 {
		return
	}
	workload := g.workloads[i]
	isOther := func(a *inventory.Application) bool { return a.IsWorkload && a.Name != workload.Name }
	if slices.ContainsFunc(g.workloads, isOther) { // It is not known which of them runs the group.
		return
	}

	b.out.Section("    pods:", func() {
		b.value("      kind", workload.PodKind)
		b.value("      termination_grace", workload.TerminationGrace)
	})
}

// writeAutoscaler adds one line, which refers to the manifest or, if that is not on disk, has its values.
func (b *builder) writeAutoscaler(a *inventory.Autoscaler) {
	if a.Settings == nil {
		b.out.Lines("    autoscaler: {from: " + writer.Value(b.Reference(a.File)) + "}")
		return
	}
	keys := lists.Map(a.Settings, func(p inventory.Property) string { return p.Name + ": " + p.Value })
	b.imply("    autoscaler: {"+strings.Join(keys, ", ")+"}", "the output of a template", a.Location)
}

func (b *builder) writeAlerts() {
	b.out.Section("alerts:", func() {
		for _, file := range b.found.AlertFiles {
			if id := "alerts " + file; !b.rejected[id] {
				b.out.Lines("  - " + writer.Value(b.Reference(file)))
				b.markOptional(id, configfile.Location{File: file})
			}
		}
	})
}

// writeKeys gives a producer keys if it writes to a compacted topic, which rejects records without one.
func (b *builder) writeKeys(p *client) {
	if slices.ContainsFunc(b.topics, func(t topic) bool {
		own, _ := configfile.Find(t.Settings, "cleanup.policy")
		return slices.Contains(p.topics, t.Name) &&
			strings.Contains(cmp.Or(own.Value, b.brokerDefault("log.cleanup.policy").Value), "compact")
	}) {
		b.guess("    keys", "{count: 1000000}", "determines the size of a compacted topic")
	}
}
