package sourcecode

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// The normalized keys of what is not a setting, in all libraries.
const (
	groupKeys     = "groupid groupname consumergroup applicationid"
	topicKeys     = "topic topics grouptopics consumetopics subscription topicpattern pattern"
	replicaKeys   = "replicas replicationfactor"
	partitionKeys = "partitions numpartitions"
)

const (
	producerScope = kafkaconfig.ProducerScope
	consumerScope = kafkaconfig.ConsumerScope
)

// A client is a producer or consumer with the places that concern it.
type client struct {
	inventory.CodeClient
	site
	homes      []*syntax.Node // the constructor and the calls that lead to it; the last one is in the application
	project    string
	isUsed     bool // a call sends with its settings
	hasVariant bool // a call sends with further settings, or a listener has its own group
	isProbe    bool // it serves a health check
}

func (c *client) hasHome(f *syntax.File) bool {
	return slices.ContainsFunc(c.homes, func(n *syntax.Node) bool { return n.File == f })
}

func (c *client) platform() syntax.Language { return c.node.File.Language.Platform() }

func (c *client) hasAcks() bool {
	return slices.ContainsFunc(c.Settings, func(s inventory.CodeSetting) bool {
		return syntax.HasWord(acksKeys, normalize(s.Name))
	})
}

// add records the clients or the topic that a site creates.
func (s *search) add(at site, homes []*syntax.Node, e *evaluator, config value) {
	if at.role == topic {
		s.addTopic(at.node, homes[len(homes)-1], e, config)
		return
	}
	if at.traits&endpoint != 0 && !config.hasKeys() {
		return
	}
	s.addFrameworkSettings(at, homes[len(homes)-1], e, config)
	base := client{
		site: at, homes: homes, project: s.projectOf(homes[len(homes)-1].File.Path),
		Library: at.library.client, Location: locationOf(at.node), IsImplicit: at.traits&implicit != 0,
	}
	base.readOptions(e, config)
	isOpen := (config.isOpen() && !at.library.setsAcksInSend) || at.traits&wrapper != 0
	if config.usesSettings || at.traits&fromSettings != 0 {
		base.Source = inventory.SettingsFiles
	} else if isOpen {
		base.Source = inventory.UnknownSource
	}
	base.Defaults = at.defaults
	if at.defaults != "" {
		base.Framework = at.library.name
	}
	group := e.find(config.bindings, groupKeys)
	scopes := at.scopes(&group, isOpen)
	base.isProbe = len(scopes) > 0 && isInProbe(homes[len(homes)-1])
	if base.isProbe {
		s.note(inventory.Note{
			Location: base.Location, Text: "this client serves a health check, so its settings are not audited",
		})
		scopes = nil
	} else if len(scopes) == 0 && at.role == consumer {
		s.note(inventory.Unread(base.Location, false, "this consumer is left out, because it has no lasting group"))
	}
	if len(scopes) == 0 {
		s.clients = append(s.clients, &base)
	}
	for _, scope := range scopes {
		c := base
		c.Scope = scope
		c.Group = alternatives(group.value)
		c.Settings = s.settings(e, config, at.library, scope)
		for i := range c.Settings {
			s.addCases(&c.Settings[i], at, scope, e)
		}
		c.Topics = e.topics(config, at.topicKeysOf(scope))
		s.clients = append(s.clients, &c)
	}
}

func (c *client) readOptions(e *evaluator, config value) {
	c.ID = alternatives(e.find(config.bindings, "clientid").value)
	c.SASLMechanism = soleValue(e.find(config.bindings, "saslmechanism saslmechanisms").value)
	if name := c.Library.BrokerVersionSetting(); name != "" {
		c.BrokerVersion = soleValue(e.find(config.bindings, normalize(name)).value)
	}
	if greedy := config.last("greedyautocommit"); greedy.node != nil {
		c.EarlyCommit = greedyCommit(greedy.node)
	}
}

// topicKeysOf returns the keys that name the topics of one of a site's clients.
func (at *site) topicKeysOf(scope kafkaconfig.SettingScope) string {
	if at.role == both && scope == producerScope {
		return "defaultproducetopic" // franz-go's; the other keys are the consumer's
	}
	return topicKeys
}

// scopes returns the kinds of client that a site creates. isOpen reports that not all its settings are known.
func (at *site) scopes(group *match, isOpen bool) (scopes []kafkaconfig.SettingScope) {
	// Without a lasting group, the offsets are not used after a crash.
	isAbsent := group.node == nil || (group.isEmpty() && group.isNull) ||
		(!group.isUnknown && len(group.texts) == 1 && group.only() == "")
	if at.role&consumer != 0 && !group.isRandom && (!isAbsent || isOpen || at.traits&needsGroup == 0) {
		scopes = append(scopes, consumerScope)
	}
	if at.role&producer != 0 {
		scopes = append(scopes, producerScope)
	}
	return scopes
}

var deliveryGuaranteeRegex = regex.Lazy(`_ONCE`)

// addFrameworkSettings handles the settings that can lose records, but that no client of a scenario has.
func (s *search) addFrameworkSettings(at site, home *syntax.Node, e *evaluator, config value) {
	switch async, replicas := e.find(config.bindings, "async"), e.find(config.bindings, replicaKeys); {
	case at.library.client == kafkaconfig.KafkaGo && async.only() == "true" &&
		config.last("completion errorlogger").node == nil:
		s.note(inventory.Note{
			Location: locationOf(async.node), AffectsDurability: true,
			Text: "this writer has Async: true and no Completion, so the application does not notice failed sends; " +
				"set Completion, or remove Async",
		})
	case at.node.Path() == "KafkaSink.builder" &&
		!deliveryGuaranteeRegex().MatchString(s.byPath[at.node.File.Path].text):
		s.note(inventory.Note{
			Location: locationOf(at.node),
			Text: "with DeliveryGuarantee.NONE, the default, Flink's checkpoints do not wait for this sink's " +
				"records; set AT_LEAST_ONCE",
		})
	case at.role == both && replicas.node != nil && s.hasInternalTopics(s.projectOf(home.File.Path)):
		code := s.codeOf(home.File.Path)
		code.Topics = append(code.Topics, inventory.CodeTopic{
			Location: locationOf(at.node), Settings: []inventory.CodeSetting{replicas.setting(inventory.CodeReplicas)},
		})
	}
}

var statefulOperatorRegex = regex.Lazy(
	`\.(groupByKey|groupBy|join|leftJoin|outerJoin|repartition|toTable|addStateStore)\s*[({]|Materialized\.`,
)

// hasInternalTopics reports whether a project has an operation for which Kafka Streams creates a topic.
func (s *search) hasInternalTopics(project string) bool {
	return slices.ContainsFunc(s.sourcesWith("streams"), func(f *source) bool {
		return statefulOperatorRegex().MatchString(f.text) &&
			s.projectOf(f.path) == project
	})
}

// soleValue returns the only value, if there is one. The numbers of a tuple become a version such as 0.10.1.
func soleValue(v value) configfile.Property {
	if len(v.texts) == 0 {
		return configfile.Property{}
	}
	p := configfile.Property{Value: v.only(), Location: locationOf(v.texts[0].node)}
	if tuple := v.texts[0].node.Parent; v.isList && tuple != nil {
		numbers := lists.Map(tuple.Items, func(item *syntax.Node) string { return item.Text })
		p.Value = strings.Join(numbers, ".")
	}
	return p
}

func alternatives(v value) (all []configfile.Property) {
	for _, t := range v.texts {
		all = append(all, configfile.Property{Value: t.value, Location: locationOf(t.node)})
	}
	return all
}

func (e *evaluator) topics(config value, keys string) (all []configfile.Property) {
	for _, b := range config.bindings {
		if syntax.HasWord(keys, b.key) {
			own := newEvaluator(e.index, e.callers) // Its guesses concern only the topic.
			v := own.evaluate(b.node, b.frame)
			for _, p := range alternatives(v) {
				p.IsGuess = v.isOneOf || (len(v.texts) > 1 && !v.isList) || own.hasGuessedField
				all = append(all, p)
			}
		}
	}
	return all
}

// settingKeys holds the spellings of one setting.
type settingKeys struct {
	name  string // the library's
	keys  string // normalized
	value string // of a switch; "" for other settings
}

type keysID struct {
	library *library
	scope   kafkaconfig.SettingScope
}

func (s *search) modelledSettingKeys(l *library, scope kafkaconfig.SettingScope) []settingKeys {
	if all := s.keys[keysID{l, scope}]; all != nil {
		return all
	}
	catalog := cmp.Or(l.client, kafkaconfig.Java).Catalog(scope, kafkaconfig.LibraryVersion{})
	names := catalog.ModelledNames()
	if l.client == 0 { // The other settings of such a library have other meanings.
		names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name != "acks" })
	}
	if scope == consumerScope && !slices.Contains(names, "enable.auto.commit") {
		names = append(names, "enable.auto.commit")
	}
	var all []settingKeys
	for _, name := range names {
		k := settingKeys{name: catalog.OwnName(name)}
		k.keys = normalize(k.name)
		if synonym := kafkaconfig.LibrdkafkaSynonymOf(name); synonym != "" && l.client == kafkaconfig.Librdkafka {
			k.keys += " " + normalize(synonym)
		}
		for rule := range strings.FieldsSeq(l.keys) {
			if parts := strings.Split(rule+"=", "="); parts[1] == k.name {
				k.keys = k.keys + " " + normalize(parts[0])
				k.value = parts[2]
			}
		}
		if name != "security.protocol" { // It usually depends on the deployment, and does not affect a finding.
			all = append(all, k)
		}
	}
	s.keys[keysID{l, scope}] = all
	return all
}

var exactlyOnceRegex = regex.Lazy(`(?i)exactly_once`)

func (s *search) settings(
	e *evaluator,
	config value,
	l *library,
	scope kafkaconfig.SettingScope,
) (all []inventory.CodeSetting) {
	for _, k := range s.modelledSettingKeys(l, scope) {
		m := e.find(config.bindings, k.keys)
		if k.value != "" && m.node != nil {
			all = append(all, impliedSetting(k.name, k.value, m))
		} else if m.node != nil && (!m.isNull || !m.isEmpty()) {
			all = append(all, m.setting(k.name))
		}
	}
	m := e.find(config.bindings, "processingguarantee")
	if scope == producerScope && exactlyOnceRegex().MatchString(m.only()) {
		// Kafka Streams then uses transactions.
		all = append(slices.DeleteFunc(all, func(s inventory.CodeSetting) bool { return s.Name == "acks" }),
			impliedSetting("acks", "all", m))
	}
	return all
}

// impliedSetting returns a setting that follows from another option or a call.
func impliedSetting(name, content string, m match) inventory.CodeSetting {
	m.value = literal(content, m.node)
	s := m.setting(name)
	s.Values[0].Basis = "the effect of the code"
	return s
}

func (m *match) setting(name string) inventory.CodeSetting {
	s := inventory.CodeSetting{
		Name:          name,
		Location:      locationOf(m.node),
		Values:        alternatives(m.value),
		IsUnknown:     m.isUnknown || len(m.texts) == 0,
		MayBeUnset:    m.mayBeUnset || m.isNull,
		IsOverridable: m.isOverridable,
	}
	switch {
	case !syntax.HasWord(acksKeys, normalize(name)):
	case m.hasEscaped && clue.AcksOf(m.only()) == "all": // A weak value is reported as it is written.
		s.IsUnknown = true
	case m.only() != "" && m.texts[0].node == m.node && m.node.Parent != nil:
		s.Fix = acksFix(m.node, m.only())
	}
	return s
}

// acksFix returns the edit that turns a literal into acks=all, if it certainly compiles.
func acksFix(n *syntax.Node, old string) inventory.Replacement {
	const enums = "WaitForLocal=WaitForAll NoResponse=WaitForAll RequireOne=RequireAll RequireNone=RequireAll " +
		"LeaderAck=AllISRAcks NoAck=AllISRAcks " +
		"Leader=All None=All One=All Zero=All"
	switch isWeak := old == "0" || old == "1"; {
	case isWeak && n.Kind == syntax.String:
		return inventory.Replacement{Old: old, New: "all", Column: n.Column}
	case isWeak && n.Kind == syntax.Number && n.File.Language != syntax.CSharp &&
		n.File.Language.Platform() != syntax.Java:
		// A cast may precede it.
		return inventory.Replacement{Old: old, New: "-1", Column: n.Column}
	}
	for pair := range strings.FieldsSeq(enums) {
		if weak, safe, _ := strings.Cut(pair, "="); weak == old && n.Name() == old {
			return inventory.Replacement{Old: old, New: safe, Column: n.Column}
		}
	}
	return inventory.Replacement{}
}

func (s *search) addTopic(n, home *syntax.Node, e *evaluator, config value) {
	name := e.find(config.bindings, "topic name")
	if name.node == nil {
		return
	}
	t := inventory.CodeTopic{Location: locationOf(n)}
	if len(name.texts) == 1 || name.isList { // Other alternatives may come from unrelated fields with the same name.
		t.Names = alternatives(name.value)
	}
	for _, k := range []settingKeys{
		{name: inventory.CodePartitions, keys: partitionKeys},
		{name: inventory.CodeReplicas, keys: replicaKeys},
		{name: "min.insync.replicas", keys: "mininsyncreplicas"},
		{name: "unclean.leader.election.enable", keys: "uncleanleaderelectionenable"},
	} {
		if m := e.find(config.bindings, k.keys); m.node != nil && (!m.isNull || !m.isEmpty()) {
			t.Settings = append(t.Settings, m.setting(k.name))
		}
	}
	code := s.codeOf(home.File.Path)
	code.Topics = append(code.Topics, t)
}

// finish adds the clients to the files of their applications.
func (s *search) finish() {
	kept := slices.DeleteFunc(slices.Clone(s.clients), func(c *client) bool {
		return c.IsImplicit && !s.inheritFactory(c)
	})
	for _, c := range kept {
		if c.hasVariant && !c.isUsed {
			continue
		}
		if c.Scope == producerScope && c.traits&needsSend != 0 && !c.isUsed && !c.hasAcks() {
			c.Scope = 0
			c.Settings = nil
		}
		if c.traits&wrapper != 0 && !c.isProbe {
			s.completeWrapper(c)
		}
		code := s.codeOf(c.homes[len(c.homes)-1].File.Path)
		code.Clients = append(code.Clients, c.CodeClient)
	}
}

// inheritFactory gives a client that a framework creates the settings of the project's factory. It returns
// false for a producer if only another project has a factory, because it is then unclear which settings apply.
func (s *search) inheritFactory(c *client) bool {
	isElsewhere := false
	for _, factory := range s.clients {
		if factory.library != c.library || factory.traits&implicit != 0 || factory.Scope != c.Scope {
			continue
		}
		if factory.project == c.project {
			c.ID = factory.ID
			c.Location = factory.Location
			c.Settings = factory.Settings
			c.Source = factory.Source
			c.IsImplicit = false
			if len(c.Group) == 0 {
				c.Group = factory.Group
			} else if factory.EarlyCommit.File == "" {
				factory.hasVariant = true
			}
			return true
		}
		isElsewhere = isElsewhere || s.byPath[factory.node.File.Path].isolated == ""
	}
	return !isElsewhere || c.Scope == consumerScope
}
