package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (s *resolver) faults() {
	s.added = s.addBrokers()
	var files []*fileFault
	for i := range s.file.faults.is {
		if v := &s.file.faults.is[i]; v.known {
			s.spec.Faults, files = append(s.spec.Faults, s.fault(v)), append(files, &v.is)
		}
	}
	s.orderMoves(files)
	s.fleets()
}

func (s *resolver) fault(v *value[fileFault]) scenario.Fault {
	f := &v.is
	out := scenario.Fault{
		At: f.at.is, Kind: f.kind.is, Duration: f.duration.or(scenario.Forever), Line: max(0, v.node.at.line),
		Delay: f.delay.is, Jitter: f.jitter.is, Loss: f.loss.is, Factor: f.factor.is, Share: f.share.is, Pause: f.pause.is, Topic: -1,
	}
	s.faultTime(f, v.node)
	cluster, good := s.clusterOf(&f.cluster)
	if !f.kind.known || !good {
		return out
	}
	if out.Kind == scenario.RollingRestart && out.Duration == scenario.Forever {
		out.Duration = 0 // a restart begins at once; Forever would never go on to the next broker
	}
	rule := f.kind.is.Traits().Rule
	s.faultKeys(f, v.node, rule)
	if f.delay.known && f.jitter.known && f.jitter.is > f.delay.is {
		s.problem(f.jitter.node.at, "jitter: %s is more than the delay of %s; a delay cannot be negative", quantity.FormatDuration(f.jitter.is), quantity.FormatDuration(f.delay.is))
	}
	if f.isRandom() {
		out.Process = s.faultProcess(f, v.node, rule, cluster)
		if cluster >= 0 {
			out.Target = scenario.Target{Kind: scenario.TargetCluster, Cluster: cluster}
		}
		return out
	}
	s.loneFault(v.node)
	if f.kind.is == scenario.ConfigChange {
		s.configChange(&out, v, cluster)
		return out
	}
	if f.kind.is == scenario.AddPartitions {
		s.addPartitions(&out, v, cluster)
		return out
	}
	if f.kind.is.Moves() {
		s.move(&out, v, rule, cluster)
		return out
	}
	out.Between = s.sides(f, cluster)
	out.Target = s.faultTarget(v, rule, cluster)
	if f.kind.is == scenario.RollingRestart {
		s.migration(&out, f)
	}
	if f.kind.is == scenario.Evacuation {
		s.evacuation(&out, f)
	}
	if f.kind.is == scenario.GroupSwitch {
		s.groupSwitch(&out, f)
	}
	return out
}

func (s *resolver) faultTime(f *fileFault, at *node) {
	random := f.isRandom()
	switch {
	case !f.at.given() && !random:
		s.problem(at.at, "at is missing in a fault; add when it begins, as in at: 30 s, or a process that makes it random")
	case f.at.given() && random:
		s.problem(f.at.node.at, "at does not go with process, mtbf and each; a fault begins at a time or at random")
	case f.at.known && s.file.duration.known && f.at.is >= s.spec.Duration:
		s.problem(f.at.node.at, "at: %s is not before the end of the scenario, whose duration is %s; the fault would never happen", quantity.FormatDuration(f.at.is), quantity.FormatDuration(s.spec.Duration))
	}
	if f.random.given() && !random {
		s.problem(f.random.node.at, "duration: a random one belongs to a random fault (process: exponential); write one time, as in 20 s")
	}
}

// faultKeys checks that a fault has the keys of its kind and no other's.
func (s *resolver) faultKeys(f *fileFault, at *node, rule scenario.FaultRule) {
	kind := f.kind.is
	for _, key := range []string{"between", "delay", "jitter", "loss", "factor", "share", "config", "topic", "partitions", "pause", "protocol", "to", "topics", "count", "throttle", "offsets", "every"} {
		given := at.get(key)
		switch {
		case given == nil && key == "between" && f.target.given(): // faultTarget says that it stands in its place
		case given == nil && key == "to" && kind == scenario.Reassign:
			s.problem(at.at, "to is missing in a reassign; add the brokers that are to have the replicas, as in to: [4, 5, 6]")
		case given == nil && slices.Contains(rule.RequiredKeys, key):
			s.problem(at.at, "%s is missing in %s; add %s", key, faultKindWithArticle(kind), exampleOf(key))
		case given == nil || slices.Contains(rule.RequiredKeys, key) || slices.Contains(rule.OptionalKeys, key):
		case key == "between" && rule.AllowsBetween:
		default:
			s.problem(given.at, "%s does not belong to %s; remove it (%s)", key, faultKindWithArticle(kind), homeOf(key))
		}
	}
}

func exampleOf(key string) string {
	switch key {
	case "between":
		return "between: [[broker 1], [broker 2, broker 3]]"
	case "delay":
		return "delay: 50 ms"
	case "loss":
		return "loss: 5 %"
	case "factor":
		return "factor: 10"
	case "share":
		return "share: 10 %"
	case "topic":
		return "topic: NAME"
	case "partitions":
		return "partitions: 24, the number that the topic has then"
	case "count":
		return "count: 3"
	case "to":
		return "to: cluster NAME"
	default:
		return "config: {min.insync.replicas: 1}"
	}
}

// homeOf names the kinds that a key belongs to.
func homeOf(key string) string {
	var kinds []string
	for _, w := range faultKinds() {
		rule := w.is.Traits().Rule
		if slices.Contains(rule.RequiredKeys, key) || slices.Contains(rule.OptionalKeys, key) || key == "between" && rule.AllowsBetween {
			kinds = append(kinds, w.text)
		}
	}
	return "it belongs to " + strings.Join(kinds, ", ")
}

// faultTarget resolves the target and checks that it fits the kind.
func (s *resolver) faultTarget(v *value[fileFault], rule scenario.FaultRule, cluster int) scenario.Target {
	f := &v.is
	kind := f.kind.is
	switch {
	case kind == scenario.NetworkPartition && f.target.given():
		s.problem(f.target.node.at, "target: a partition is between two sides and has no target; write %s", exampleOf("between"))
	case f.between.given() && f.target.given():
		s.problem(f.target.node.at, "target and between are both given; keep one")
	case f.target.known:
		return s.fittingTarget(f, rule, cluster)
	case f.target.given() || f.between.given() || kind == scenario.NetworkPartition:
	case rule.TargetOptional:
		if cluster < 0 && len(s.spec.Clusters) > 1 {
			s.problem(v.node.at, "target is missing in %s; with several clusters add cluster: NAME", faultKindWithArticle(kind))
		}
		return scenario.Target{Kind: scenario.TargetEach, Cluster: max(0, cluster)}
	default:
		sides := ""
		if rule.AllowsBetween {
			sides = ", or two sides, as in " + exampleOf("between")
		}
		s.problem(v.node.at, "target is missing in %s; add one of %s%s", faultKindWithArticle(kind), listKinds(rule.Targets), sides)
	}
	return scenario.Target{}
}

func (s *resolver) fittingTarget(f *fileFault, rule scenario.FaultRule, cluster int) scenario.Target {
	at := f.target.node.at
	text := f.target.is
	if _, named := s.producersNamed[text]; named && f.kind.is == scenario.ProducerCrash {
		text = "producer " + text // nothing else can be meant
	}
	if f.kind.is.Traits().Hits == scenario.Services && !strings.Contains(strings.TrimSpace(text), " ") {
		text = "service " + text
	}
	if f.kind.is == scenario.Evacuation {
		text = s.clusterWords(text)
	}
	target, err := s.target(text, cluster)
	switch {
	case err != nil:
		s.problem(at, "target: %s %v", quantity.Quote(f.target.is), err)
		return scenario.Target{} // its indexes refer to nothing
	case !slices.Contains(rule.Targets, target.Kind):
		s.problem(at, "target: %s cannot hit %s; it hits one of %s", faultKindWithArticle(f.kind.is), quantity.Quote(f.target.is), listKinds(rule.Targets))
	case cluster >= 0 && target.Kind != scenario.TargetClients && target.Cluster != cluster:
		s.problem(at, "target: %s is not in the cluster that the fault names", quantity.Quote(f.target.is))
	}
	return target
}

func listKinds(kinds []scenario.TargetKind) string {
	words := make([]string, 0, len(kinds)+1)
	for _, k := range kinds {
		words = append(words, k.String())
		if k == scenario.TargetMember {
			words = append(words, "members of GROUP")
		}
	}
	return strings.Join(words, ", ")
}

// sides resolves between.
func (s *resolver) sides(f *fileFault, cluster int) (sides [2][]scenario.Target) {
	if !f.between.known {
		return sides
	}
	if len(f.between.is) != 2 {
		s.problem(f.between.node.at, "between has %s; it needs two sides, as in %s", quantity.FormatCount(len(f.between.is), "list"), exampleOf("between"))
		return sides
	}
	for i := range f.between.is {
		side := &f.between.is[i]
		if side.known && len(side.is) == 0 {
			s.problem(side.node.at, "between: one side is empty; name at least one target on each, as in %s", exampleOf("between"))
		}
		for j := range side.is {
			text := &side.is[j]
			if !text.known {
				continue
			}
			target, err := s.target(text.is, cluster)
			switch {
			case err != nil:
				s.problem(text.node.at, "between: %s %v", quantity.Quote(text.is), err)
			case target.Kind == scenario.TargetEach || target.Kind == scenario.TargetRandomBroker:
				s.problem(text.node.at, "between: %s does not say which; name the brokers", quantity.Quote(text.is))
			case slices.Contains(sides[0], target) || slices.Contains(sides[1], target):
				s.problem(text.node.at, "between: %s is named twice; it can be on one side only", text.is)
			default:
				sides[i] = append(sides[i], target)
			}
		}
	}
	return sides
}

// configChange resolves the topic, as topic: NAME or target: topic NAME, and
// checks the settings.
func (s *resolver) configChange(out *scenario.Fault, v *value[fileFault], cluster int) {
	f := &v.is
	name, at := f.topic.is, f.topic.node
	switch {
	case f.topic.given() && f.target.given():
		s.problem(f.target.node.at, "target and topic are both given; keep one")
		return
	case f.target.known:
		words := strings.Fields(f.target.is)
		if len(words) != 2 || words[0] != "topic" {
			s.problem(f.target.node.at, "target: a config_change cannot hit %s; it hits topic NAME", quantity.Quote(f.target.is))
			return
		}
		name, at = words[1], f.target.node
	case !f.topic.given() && !f.target.given():
		s.problem(v.node.at, "topic is missing in a config_change; add topic: NAME")
		return
	case !f.topic.known:
		return
	}
	topic, err := s.topic(name, cluster)
	if err != nil {
		s.problem(at.at, "topic: %s %v", quantity.QuoteName(name), err)
		return
	}
	out.Topic, out.Target.Cluster = topic, s.spec.Topics[topic].Cluster
	if !s.tooMany() {
		_, problems := kafkaconfig.DecodeTopicConfig(s.spec.Topics[topic].Config, f.config.is)
		s.adopt(f.config.node, problems)
	}
	for _, setting := range f.config.is {
		out.Change = append(out.Change, scenario.ConfigChangeValue{Name: setting.Name, Value: setting.Value})
	}
	if f.config.known && len(f.config.is) == 0 {
		s.problem(f.config.node.at, "config has no entry; add what changes, as in %s", exampleOf("config"))
	}
}

// addPartitions resolves the topic and checks that it grows.
func (s *resolver) addPartitions(out *scenario.Fault, v *value[fileFault], cluster int) {
	f := &v.is
	if f.target.given() {
		s.problem(f.target.node.at, "target: add_partitions has none; write topic: NAME")
	}
	if duration := v.node.get("duration"); duration != nil {
		s.problem(duration.at, "duration: partitions cannot be taken away again; remove it")
	}
	if !f.topic.known {
		return
	}
	topic, err := s.topic(f.topic.is, cluster)
	if err != nil {
		s.problem(f.topic.node.at, "topic: %s %v", quantity.QuoteName(f.topic.is), err)
		return
	}
	out.Topic, out.Target.Cluster, out.Partitions = topic, s.spec.Topics[topic].Cluster, f.partitions.is
	has := s.spec.Topics[topic].Partitions
	for i := range s.spec.Faults {
		if before := &s.spec.Faults[i]; before.Kind == scenario.AddPartitions && before.Topic == topic && before.At <= out.At {
			has = max(has, before.Partitions)
		}
	}
	if f.partitions.known && f.partitions.is <= has {
		s.problem(f.partitions.node.at, "partitions: %s has %d by then; it is the number afterwards, and must be larger", f.topic.is, has)
	}
}

// faultKindWithArticle is a fault of this kind in a sentence: an evacuation.
func faultKindWithArticle(k scenario.FaultKind) string {
	word := k.String()
	if strings.ContainsRune("aeiou", rune(word[0])) {
		return "an " + word
	}
	return "a " + word
}

// faultKinds are the kinds as a file writes them.
func faultKinds() []word[scenario.FaultKind] {
	var words []word[scenario.FaultKind]
	for i, t := range scenario.AllFaultTraits() {
		words = append(words, word[scenario.FaultKind]{t.Name, scenario.FaultKind(i + 1)})
	}
	return words
}
