package audit

import (
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A patchTarget is an environment that a patch may affect.
type patchTarget struct {
	name         string
	isProduction bool
	uses         func(path string) bool
	deployment   *deployment
}

// A patchState is what the rules find in an environment with some edits.
type patchState struct {
	patchTarget
	findings     []Finding
	settings     map[string]scenario.EffectiveSetting // like those of an inspector
	clusterFiles []string
	size         int // the number of topics and clients

	hasFinding map[problem]bool
	// defects holds what an edit must not cause: a critical finding, a guess, an unread or ineffective setting, or a
	// topic that rejects all writes with acks=all.
	defects map[problem]bool
}

// A problem is a rule or another kind of defect, with its subject.
type problem struct{ kind, subject string }

// guessDefect is the kind of a problem whose subject is the path of a guess.
const guessDefect = "guess"

func newPatchState(t patchTarget, in *inspector) *patchState {
	setup := in.Setup
	s := &patchState{
		patchTarget:  t,
		findings:     slices.Clone(in.findings),
		settings:     in.settings,
		clusterFiles: setup.Definition.Files,
		hasFinding:   map[problem]bool{},
		defects:      map[problem]bool{},
	}
	for i := range s.findings {
		f := &s.findings[i]
		for _, p := range problemsOf(f) {
			s.hasFinding[p] = true
			if p.subject != "" { // Writes that stop with a zone are an improvement on writes that stop with any broker.
				p.kind = "critical"
			}
			s.defects[p] = s.defects[p] || f.Severity == Critical
		}
	}
	for _, n := range setup.Notes {
		if n.AffectsDurability {
			s.defects[problem{"unread", n.File}] = true
		}
	}
	for i := range setup.Definition.Ineffective {
		s.defects[problem{"ineffective", strconv.Itoa(i)}] = true // Any further one is a new defect.
	}
	lacksReplicas := in.defaultMinISR() > in.cluster.Config.OffsetsReplicationFactor
	s.defects[problem{"unwritable", "__consumer_offsets"}] = lacksReplicas
	log := in.transactionLog()
	s.defects[problem{"unwritable", transactionTopic}] = log.minISR > log.replicas || in.lacksBrokersFor(log.replicas)
	for _, spec := range in.specs {
		s.addScenario(spec)
	}
	return s
}

func (s *patchState) addScenario(spec *scenario.Spec) {
	s.size += len(spec.Topics) + len(spec.Producers) + len(spec.Groups)
	for _, g := range spec.DecisiveGuesses() { // More replicas than brokers also leave a guess.
		s.defects[problem{guessDefect, g.Path}] = true
	}
	for i := range spec.Topics {
		topic := &spec.Topics[i]
		s.defects[problem{"unwritable", topic.Name}] = topic.Config.MinInsyncReplicas > topic.ReplicationFactor
	}
}

func (s *patchState) hasApplied(changes []change) bool {
	return !slices.ContainsFunc(changes, func(c change) bool {
		value := s.settings[c.owner+" "+c.name].Value
		return value == c.oldValue && value != c.value
	})
}

func problemsOf(f *Finding) (all []problem) {
	for _, subject := range f.Subjects {
		all = append(all, problem{f.Rule, subject})
	}
	if len(all) == 0 {
		return []problem{{kind: f.Rule}}
	}
	return all
}

// has reports whether some subject of a finding still has a finding of its rule.
func (s *patchState) has(f *Finding) bool {
	return slices.ContainsFunc(problemsOf(f), func(p problem) bool { return s.hasFinding[p] })
}

func (s *patchState) addNewDefects(harm map[problem]bool, before *patchState) {
	for p, isDefect := range s.defects { // order: only a set is filled
		if isDefect && !before.defects[p] {
			harm[p] = true
		}
	}
}
