package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// InEffect is a setting as it is simulated, and where it comes from.
type InEffect struct {
	Name  string // Kafka's, or the client's own
	Value string // as Kafka writes it
	From  string // where it is written, as in server.properties:3; "": nowhere
	// Default is whose default it is; "" of what is written, and of what follows from other settings.
	Default string
	Status  kafkaconfig.SettingStatus
	Reason  string // why the setting is harmless or invalid, or what it would change; "" if it is modelled
}

// SettingsOf are the settings of a cluster, a topic, a client or a group, or of several that are alike: first those
// that somebody has written.
type SettingsOf struct {
	Paths    []string // as --set has them: producers.playback
	Whose    string   // defaults they have where nobody says anything
	Settings []InEffect
}

// kafkasDefault is what InEffect calls a default of Kafka, and of its client of Java.
const kafkasDefault = "Kafka"

// InEffect lists the settings of all clusters, topics, producers and groups, those that are alike once.
func (s *Spec) InEffect() []SettingsOf {
	var all []SettingsOf
	found := make(map[string]int)
	s.eachOwner(func(o *owner) {
		settings := o.inEffect(s)
		key := fmt.Sprint(o.place, settings)
		if i, alike := found[key]; alike {
			all[i].Paths = append(all[i].Paths, o.path)
			return
		}
		found[key] = len(all)
		all = append(all, SettingsOf{[]string{o.path}, o.whose, settings})
	})
	return all
}

// An owner is whose settings are listed.
type owner struct {
	place    kafkaconfig.Scope
	path     string
	settings [][]Setting // as written: config, client_options, and what is beside them
	above    []Setting   // of a topic: what its cluster gives to all
	whose    string      // the defaults are
	// rules are of what is simulated, and of defaults.
	rules func() (simulated, usual []kafkaconfig.Rule)
}

func (s *Spec) eachOwner(visit func(*owner)) {
	for i := range s.Clusters {
		c := &s.Clusters[i]
		path := "cluster"
		if c.Name != "" {
			path = "clusters." + c.Name
		}
		visit(&owner{kafkaconfig.BrokerScope, path, [][]Setting{c.Settings, c.Others}, nil, kafkasDefault, func() ([]kafkaconfig.Rule, []kafkaconfig.Rule) {
			usual := kafkaconfig.DefaultBrokerConfig()
			return kafkaconfig.BrokerRules(&c.Config), kafkaconfig.BrokerRules(&usual)
		}})
	}
	for i := range s.Topics {
		t := &s.Topics[i]
		visit(&owner{kafkaconfig.TopicScope, "topics." + t.Name, [][]Setting{t.Settings, t.Others}, s.Clusters[t.Cluster].Settings, kafkasDefault, func() ([]kafkaconfig.Rule, []kafkaconfig.Rule) {
			usual := kafkaconfig.DefaultTopicConfig()
			return kafkaconfig.TopicRules(&t.Config), kafkaconfig.TopicRules(&usual)
		}})
	}
	for i := range s.Producers {
		visit(s.Producers[i].owner())
	}
	for i := range s.Groups {
		g := &s.Groups[i]
		visit(&owner{kafkaconfig.ConsumerScope, "consumers." + g.Name, [][]Setting{g.Settings, g.Options, g.Others}, nil, whoseDefaults(g.Client), g.rules})
		if g.Writer != nil {
			visit(g.Writer.owner())
		}
	}
}

func (p *Producer) owner() *owner {
	return &owner{kafkaconfig.ProducerScope, "producers." + p.Name, [][]Setting{p.Settings, p.Options, p.Others}, nil, whoseDefaults(p.Client), p.rules}
}

// whoseDefaults says whose defaults a client has.
func whoseDefaults(c Client) string {
	if c == FranzGo {
		return "franz-go"
	}
	return kafkasDefault
}

func (p *Producer) rules() (simulated, usual []kafkaconfig.Rule) {
	otherwise := kafkaconfig.DefaultProducerConfig(p.Client)
	simulated, usual = kafkaconfig.ProducerRules(&p.Config), kafkaconfig.ProducerRules(&otherwise)
	if p.Client != FranzGo {
		return simulated, usual
	}
	return append(kafkaconfig.ProducerScope.FranzGoSupports(simulated), kafkaconfig.FranzGoProducerOptions(&p.Config)...), append(usual, kafkaconfig.FranzGoProducerOptions(&otherwise)...)
}

func (g *Group) rules() (simulated, usual []kafkaconfig.Rule) {
	otherwise := kafkaconfig.DefaultConsumerConfig(g.Client, g.Protocol)
	simulated, usual = kafkaconfig.ConsumerRules(g.Protocol, &g.Config), kafkaconfig.ConsumerRules(g.Protocol, &otherwise)
	if g.Protocol == ConsumerProtocol {
		simulated = slices.DeleteFunc(simulated, func(r kafkaconfig.Rule) bool {
			return len(kafkaconfig.CheckBrokerControlled([]Setting{{Name: r.Name}})) > 0
		})
	}
	if g.Client != FranzGo {
		return simulated, usual
	}
	return append(kafkaconfig.ConsumerScope.FranzGoSupports(simulated), kafkaconfig.FranzGoConsumerOptions(&g.Config)...), append(usual, kafkaconfig.FranzGoConsumerOptions(&otherwise)...)
}

// inEffect lists what is written, then the rest.
func (o *owner) inEffect(s *Spec) []InEffect {
	var all []InEffect
	there := make(map[string]bool)
	for _, written := range o.settings {
		for i := range written {
			if w := &written[i]; !there[w.Name] {
				there[w.Name] = true
				all = append(all, InEffect{w.Name, w.Value, s.whereIs(w), w.By, w.Status, w.Reason})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b InEffect) int {
		return cmp.Or(cmp.Compare(a.Status, b.Status), cmp.Compare(a.Reason, b.Reason))
	})
	rules, defaults := o.rules()
	for _, rule := range rules {
		if there[rule.Name] {
			continue
		}
		usual, _ := kafkaconfig.FindRule(defaults, rule.Name)
		e := InEffect{Name: rule.Name, Value: o.valueOf(rule), Default: o.whose}
		given := givesTopics(o.above, rule.Name)
		switch {
		case given != nil:
			e.From, e.Default = s.whereIs(given), given.By
		case e.Value != o.valueOf(usual):
			e.Default = ""
		case e.Value == "" || rule.Default == "" && o.place.Defines(rule.Name): // it is off unless somebody gives it
			continue
		}
		all = append(all, e)
	}
	return all
}

// valueOf is what a rule has stored, or the default that people read of.
func (o *owner) valueOf(rule kafkaconfig.Rule) string {
	if rule.Get != nil {
		return rule.Get()
	}
	if value := kafkaconfig.FranzGoDefault(rule.Name); value != "" && o.whose != kafkasDefault {
		return value
	}
	return rule.Default
}

// givesTopics is the setting of a cluster that gives a topic's its default; nil if there is none.
func givesTopics(cluster []Setting, topics string) *Setting {
	for _, name := range append([]string{topics}, kafkaconfig.BrokerSynonyms(topics)...) {
		if i := slices.IndexFunc(cluster, func(s Setting) bool { return s.Name == name }); i >= 0 {
			return &cluster[i]
		}
	}
	return nil
}

// whereIs says where a setting is written: in which line of which file, or in --set.
func (s *Spec) whereIs(w *Setting) string {
	switch {
	case w.By != "":
		return ""
	case w.Within != "":
		if line := TrimPositionSuffix(w.Within); TrimPositionSuffix(line) != line {
			return line // a manifest's has its column behind it
		}
		return w.Within
	case w.Line < 0:
		return "--set"
	}
	return fmt.Sprintf("%s:%d", s.Source, w.Line)
}

// Basis says in one line how many settings were taken from where, and whether any are from other files.
func (s *Spec) Basis() (words string, files bool) {
	seen, count := make(map[Setting]bool), make(map[string]int)
	var sources []string
	kafkas := true
	s.eachOwner(func(o *owner) {
		kafkas = kafkas && o.whose == kafkasDefault
		for _, w := range slices.Concat(o.settings...) {
			switch {
			case w.By != "":
				kafkas = false
			case !seen[w] && w.Status == kafkaconfig.Modelled:
				seen[w], files = true, files || w.Within != ""
				source := s.sourceOf(&w)
				if count[source]++; count[source] == 1 {
					sources = append(sources, source)
				}
			}
		}
	})
	var parts []string
	for _, source := range sources {
		parts = append(parts, fmt.Sprintf("%d from %s", count[source], source))
	}
	rest := "defaults"
	if kafkas {
		rest = "Kafka's defaults"
	}
	if parts == nil {
		return "all settings are " + rest, false
	}
	return strings.Join(append(parts, "the rest are "+rest), ", "), files
}

// TrimPositionSuffix cuts the last :NUMBER off a place.
func TrimPositionSuffix(place string) string {
	if i := strings.LastIndexByte(place, ':'); i > 0 && i < len(place)-1 && strings.Trim(place[i+1:], "0123456789") == "" {
		return place[:i]
	}
	return place
}

// sourceOf is the file that a setting is from.
func (s *Spec) sourceOf(w *Setting) string {
	source := TrimPositionSuffix(s.whereIs(w))
	if source == s.Source {
		return "this scenario"
	}
	return source
}
