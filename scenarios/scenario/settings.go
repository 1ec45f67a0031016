package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// An EffectiveSetting is the value of a setting that the simulation uses, and its origin.
type EffectiveSetting struct {
	Name  string // Kafka setting name, or the name of a franz-go client option
	Value string // the setting's value in Kafka's syntax
	// OwnName and OwnValue are the setting as the client library writes it. They equal Name and Value
	// unless the library has its own names.
	OwnName, OwnValue string
	SourceLocation    string // where the setting is written, such as server.properties:3; "" for a default
	// DefaultSource names the software, such as "Kafka" or "franz-go", that supplies this value as
	// its default. It is empty for a value that is set explicitly or derived from other settings.
	DefaultSource string
	Status        kafkaconfig.SettingStatus
	StatusReason  string // explains Status to the user; "" if the setting is modelled
	Remark        string // see KeyValue.Remark
	IsScenarioKey bool   // whether this is a scenario key such as brokers, and not a Kafka setting
	Guess         Guess  // the zero value unless the value is a guess
}

// ComponentSettings holds the effective settings of a cluster, topic, producer or consumer group.
// Components with identical settings share one ComponentSettings. Explicit settings are listed
// first.
type ComponentSettings struct {
	// the clusters, topics or clients with these settings, as --set paths such as producers.playback
	ComponentPaths []string
	DefaultsSource string // software whose defaults apply to unset settings, such as "Kafka" or "franz-go"
	Settings       []EffectiveSetting
}

// kafkaDefaultsName labels the defaults of Kafka and of its Java client in an EffectiveSetting.
const kafkaDefaultsName = "Kafka"

// EffectiveSettings returns the settings of all clusters, topics, producers and consumer groups.
// Those with identical settings share one entry.
func (s *Spec) EffectiveSettings() []ComponentSettings {
	var all []ComponentSettings
	found := make(map[string][]int) // indexes in all, by the scope and the sources of the settings
	values := make(map[string][]KeyValue)
	for i := range s.KeyValues {
		values[s.KeyValues[i].Owner] = append(values[s.KeyValues[i].Owner], s.KeyValues[i])
	}
	s.forEachSettingsOwner(func(o *settingsOwner) {
		settings := append(s.settingsOfKeys(values[o.overridePath]), o.effectiveSettings(s)...)
		settings = o.withOwnNames(settings)
		s.markGuesses(o, settings)
		sources := fmt.Append(nil, o.scope)
		for i := range settings {
			sources = append(append(sources, settings[i].SourceLocation...), settings[i].Guess.Path...)
		}
		key := string(sources)
		for _, i := range found[key] {
			if slices.Equal(all[i].Settings, settings) {
				all[i].ComponentPaths = append(all[i].ComponentPaths, o.overridePath)
				return
			}
		}
		found[key] = append(found[key], len(all))
		all = append(all, ComponentSettings{[]string{o.overridePath}, o.defaultsSource, settings})
	})
	return all
}

// A settingsOwner is a cluster, topic, producer or consumer group whose settings are listed.
type settingsOwner struct {
	scope        kafkaconfig.SettingScope
	overridePath string
	// settings that the scenario sets explicitly, in lists such as config and client_options
	explicitSettingLists [][]Setting
	clusterSettings      []Setting // for a topic, the cluster settings that supply its defaults
	clusterPath          string    // for a topic, the path of its cluster
	defaultsSource       string    // software whose defaults apply, such as "Kafka" or "franz-go"
	// actualAndDefaultRules returns two lists of setting rules. The first reads values from the simulated config,
	// and the second from a config that has only defaults.
	actualAndDefaultRules func() (simulated, usual []kafkaconfig.SettingRule)
	client                Client // 0 for a cluster or topic
	clientVersion         kafkaconfig.LibraryVersion
}

// withOwnNames adds the library's own names to settings. It omits the defaults and implied values of
// settings that the library's version does not have.
func (o *settingsOwner) withOwnNames(settings []EffectiveSetting) []EffectiveSetting {
	for i := range settings {
		settings[i].OwnName = settings[i].Name
		settings[i].OwnValue = settings[i].Value
	}
	if !o.client.HasOwnNames() {
		return settings
	}
	catalog := o.client.Catalog(o.scope, o.clientVersion)
	for i := range settings {
		e := &settings[i]
		e.OwnName, e.OwnValue = catalog.Own(e.Name, e.Value)
	}
	return slices.DeleteFunc(settings, func(e EffectiveSetting) bool {
		return e.Status == kafkaconfig.Modelled && o.scope.DefinesSetting(e.Name) && !catalog.IsModelled(e.Name)
	})
}

func (s *Spec) forEachSettingsOwner(visit func(*settingsOwner)) {
	for i := range s.Clusters {
		c := &s.Clusters[i]
		visit(&settingsOwner{
			kafkaconfig.BrokerScope, c.OverridePath(),
			[][]Setting{c.Settings, c.OtherSettings},
			nil, "",
			kafkaDefaultsName, func() ([]kafkaconfig.SettingRule, []kafkaconfig.SettingRule) {
				defaults := kafkaconfig.DefaultBrokerConfig()
				simulated := c.withoutUnusedTieredRules(kafkaconfig.BrokerSettingRules(&c.Config))
				if !s.HasShareGroup() {
					simulated = slices.DeleteFunc(simulated, func(r kafkaconfig.SettingRule) bool {
						return kafkaconfig.IsShareSetting(r.Name)
					})
				}
				return simulated, kafkaconfig.BrokerSettingRules(&defaults)
			}, 0,
			kafkaconfig.LibraryVersion{},
		})
	}
	for i := range s.Topics {
		t := &s.Topics[i]
		visit(&settingsOwner{
			kafkaconfig.TopicScope, "topics." + t.Name,
			[][]Setting{t.Settings, t.OtherSettings},
			s.Clusters[t.Cluster].Settings, s.Clusters[t.Cluster].OverridePath(), kafkaDefaultsName,
			func() ([]kafkaconfig.SettingRule, []kafkaconfig.SettingRule) {
				defaults := kafkaconfig.DefaultTopicConfig()
				return s.Clusters[t.Cluster].withoutUnusedTieredRules(kafkaconfig.TopicSettingRules(&t.Config)),
					kafkaconfig.TopicSettingRules(&defaults)
			}, 0,
			kafkaconfig.LibraryVersion{},
		})
	}
	for i := range s.Producers {
		visit(s.Producers[i].settingsOwner())
	}
	for i := range s.Groups {
		g := &s.Groups[i]
		visit(&settingsOwner{
			kafkaconfig.ConsumerScope, "consumers." + g.Name,
			[][]Setting{g.Settings, g.ClientOptions, g.OtherSettings},
			nil, "",
			clientDefaultsName(g.Client), g.settingRules, g.Client, g.ClientVersion,
		})
		if g.Writer != nil {
			visit(g.Writer.settingsOwner())
		}
	}
}

func (p *Producer) settingsOwner() *settingsOwner {
	return &settingsOwner{
		kafkaconfig.ProducerScope, "producers." + p.Name,
		[][]Setting{p.Settings, p.Options, p.OtherSettings},
		nil, "",
		clientDefaultsName(p.Client), p.settingRules, p.Client, p.ClientVersion,
	}
}

// clientDefaultsName returns the name of the software whose defaults a client uses.
func clientDefaultsName(c Client) string {
	if c != Java {
		return c.DisplayName()
	}
	return kafkaDefaultsName
}

func (p *Producer) settingRules() (simulated, defaults []kafkaconfig.SettingRule) {
	defaultConfig := kafkaconfig.DefaultProducerConfig(p.Client)
	simulated = p.Client.ProducerRules(&p.Config)
	defaults = p.Client.ProducerRules(&defaultConfig)
	if p.Client != FranzGo {
		return simulated, defaults
	}
	return append(kafkaconfig.ProducerScope.FilterFranzGoRules(simulated),
			kafkaconfig.FranzGoProducerOptionRules(&p.Config)...),
		append(defaults, kafkaconfig.FranzGoProducerOptionRules(&defaultConfig)...)
}

func (g *Group) settingRules() (simulated, defaults []kafkaconfig.SettingRule) {
	defaultConfig := kafkaconfig.DefaultConsumerConfig(g.Client, g.Protocol)
	simulated = g.Client.ConsumerRules(g.Protocol, &g.Config)
	defaults = g.Client.ConsumerRules(g.Protocol, &defaultConfig)
	simulated = slices.DeleteFunc(simulated, func(r kafkaconfig.SettingRule) bool {
		if g.IsShareGroup() {
			return kafkaconfig.IsRejectedByShareConsumer(r.Name)
		}
		return kafkaconfig.IsShareSetting(r.Name) ||
			(g.Protocol == ConsumerProtocol && kafkaconfig.IsBrokerControlledSetting(r.Name))
	})
	if g.Client != FranzGo {
		return simulated, defaults
	}
	return append(kafkaconfig.ConsumerScope.FilterFranzGoRules(simulated),
			kafkaconfig.FranzGoConsumerOptionRules(&g.Config)...),
		append(defaults, kafkaconfig.FranzGoConsumerOptionRules(&defaultConfig)...)
}

// effectiveSettings returns the explicit settings of a cluster, topic or client, followed by the
// modelled settings that it does not set.
func (o *settingsOwner) effectiveSettings(s *Spec) []EffectiveSetting {
	var all []EffectiveSetting
	listed := make(map[string]bool)
	rules, defaults := o.actualAndDefaultRules()
	for _, written := range o.explicitSettingLists {
		for i := range written {
			if w := &written[i]; !listed[w.Name] {
				listed[w.Name] = true
				all = append(all, EffectiveSetting{
					Name: w.Name, Value: o.simulatedValue(w, rules), SourceLocation: s.settingLocation(w),
					DefaultSource: w.DefaultSource, Status: w.Status, StatusReason: w.Reason,
				})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b EffectiveSetting) int {
		return cmp.Or(cmp.Compare(a.Status, b.Status), cmp.Compare(a.StatusReason, b.StatusReason))
	})
	for _, rule := range rules {
		if listed[rule.Name] || (kafkaconfig.IsCompactionSetting(rule.Name) && !s.HasCompactedTopic()) {
			continue
		}
		defaultRule, _ := kafkaconfig.FindRule(defaults, rule.Name)
		e := EffectiveSetting{Name: rule.Name, Value: o.settingValue(rule), DefaultSource: o.defaultsSource}
		inherited := findTopicDefault(o.clusterSettings, rule.Name)
		switch {
		case inherited != nil:
			e.SourceLocation = s.settingLocation(inherited)
			e.DefaultSource = inherited.DefaultSource
		case e.Value != o.settingValue(defaultRule):
			e.DefaultSource = ""
		case e.Value == "" || (rule.Default == "" && o.scope.DefinesSetting(rule.Name)):
			// Omit a setting that has no default and is not set.
			continue
		}
		all = append(all, e)
	}
	return all
}

// simulatedValue returns a setting as it is written, unless a library with its own names replaces the value.
func (o *settingsOwner) simulatedValue(w *Setting, rules []kafkaconfig.SettingRule) string {
	rule, _ := kafkaconfig.FindRule(rules, w.Name)
	if !o.client.HasOwnNames() || rule.Get == nil {
		return w.Value
	}
	asWritten, _ := kafkaconfig.FindRule(o.client.Rules(o.scope), w.Name)
	if asWritten.Set(w.Value) != nil || asWritten.Get() == rule.Get() {
		return w.Value
	}
	return rule.Get()
}

// settingValue returns the current value of a rule's setting, or the documented default if the rule has
// no getter.
func (o *settingsOwner) settingValue(rule kafkaconfig.SettingRule) string {
	if rule.Get != nil {
		return rule.Get()
	}
	if value := kafkaconfig.FranzGoDefault(rule.Name); value != "" && o.defaultsSource == FranzGo.Name() {
		return value
	}
	return rule.Default
}

// findTopicDefault returns the cluster setting that supplies the default for a topic setting, or
// nil if there is none.
func findTopicDefault(cluster []Setting, topicSetting string) *Setting {
	for _, name := range append([]string{topicSetting}, kafkaconfig.BrokerSynonyms(topicSetting)...) {
		if i := slices.IndexFunc(cluster, func(s Setting) bool { return s.Name == name }); i >= 0 {
			return &cluster[i]
		}
	}
	return nil
}

// settingLocation returns where a setting is written: FILE:LINE or "--set". It returns "" for a
// framework's default.
func (s *Spec) settingLocation(w *Setting) string {
	switch {
	case w.DefaultSource != "":
		return ""
	case w.ImportLocation != "":
		if line := TrimPositionSuffix(w.ImportLocation); TrimPositionSuffix(line) != line {
			return line // Drop the column number that a location in a manifest has after its line number.
		}
		return w.ImportLocation
	case w.Line < 0:
		return "--set"
	}
	return cmp.Or(s.sourceInComment(w.Line), fmt.Sprintf("%s:%d", s.Source, w.Line))
}

// SummarizeSettingSources returns one line that states how many settings came from each source, and
// reports whether any came from an imported file.
func (s *Spec) SummarizeSettingSources() (summary string, hasImportedFiles bool) {
	seen := make(map[Setting]bool)
	count := make(map[string]int)
	var sources []string
	onlyKafkaDefaults := true
	s.forEachSettingsOwner(func(o *settingsOwner) {
		onlyKafkaDefaults = onlyKafkaDefaults && o.defaultsSource == kafkaDefaultsName
		for _, w := range slices.Concat(o.explicitSettingLists...) {
			switch {
			case w.DefaultSource != "":
				onlyKafkaDefaults = false
			case !seen[w] && w.Status == kafkaconfig.Modelled:
				seen[w] = true
				hasImportedFiles = hasImportedFiles || w.ImportLocation != ""
				source := s.settingSourceFile(&w)
				count[source]++
				if count[source] == 1 {
					sources = append(sources, source)
				}
			}
		}
	})
	var parts []string
	const maxSources, namedSources = 6, 3
	remaining := len(seen)
	for i, source := range sources {
		if len(sources) > maxSources && i == namedSources {
			parts = append(parts, fmt.Sprintf("%d from %d other sources", remaining, len(sources)-i))
			break
		}
		parts = append(parts, fmt.Sprintf("%d from %s", count[source], source))
		remaining -= count[source]
	}
	rest := "defaults"
	if onlyKafkaDefaults {
		rest = "Kafka's defaults"
	}
	if parts == nil {
		return "all settings are " + rest, false
	}
	return strings.Join(append(parts, "the rest are "+rest), ", "), hasImportedFiles
}

// TrimPositionSuffix removes the last :NUMBER from a location such as FILE:LINE.
func TrimPositionSuffix(location string) string {
	i := strings.LastIndexByte(location, ':')
	if i > 0 && i < len(location)-1 && strings.Trim(location[i+1:], "0123456789") == "" {
		return location[:i]
	}
	return location
}

// settingSourceFile returns the name of the file that a setting comes from.
func (s *Spec) settingSourceFile(w *Setting) string {
	if w.ImportLocation == "" && w.Line > 0 && s.sourceInComment(w.Line) == "" {
		return "this scenario"
	}
	return TrimPositionSuffix(s.settingLocation(w))
}
