package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (s *resolver) resolveUsers() {
	names := make([]*yamlValue[string], len(s.file.users.val))
	s.userQuotas = make(map[string]scenario.Quota, len(names))
	for i := range s.file.users.val {
		v := &s.file.users.val[i]
		f := &v.val
		names[i] = &f.name
		if v.valid && !f.name.isSet() {
			s.errorf(v.node.Position, "name is missing in a user; add a name, or import KafkaUser resources with from")
		}
		q := scenario.Quota{Of: userQuotaPrefix + f.name.val}
		rules := kafkaconfig.QuotaSettingRules(&q)
		s.addProblems(f.config.node, kafkaconfig.ApplyRules(f.config.val, rules, func(x scenario.Setting) diag.Problem {
			what := "quota " + quantity.Quote(x.Name)
			message := kafkaconfig.UnknownKeyMessage(what, x.Name, kafkaconfig.RuleNames(rules))
			return kafkaconfig.ProblemAtName(x, "%s", message)
		}))
		if f.name.valid {
			s.userQuotas[f.name.val] = q
			s.userNames = append(s.userNames, f.name.val)
		}
	}
	s.checkUniqueNames("user", names)
}

// resolveQuota determines the quota of a client. A quota set in the client's own config is marked
// as belonging to that client. Otherwise the client shares the quota of the user that it logs in
// as.
func (s *resolver) resolveQuota(q *scenario.Quota, client string, user *yamlValue[string]) {
	if *q != (scenario.Quota{}) {
		q.Of = client
	}
	shared, known := s.userQuotas[user.val]
	switch {
	case !user.valid || s.invalidNames[user.val]:
	case !known && len(s.userNames) == 0:
		s.errorf(
			user.node.Position,
			"user: the scenario defines no users; add users: [{name: %s, config: {producer_byte_rate: 10 MB/s}}], "+
				"or import KafkaUser resources with users: [{from: FILE}]", user.val,
		)
	case !known:
		s.errorf(user.node.Position, "user: %s does not exist; %s",
			quantity.QuoteName(user.val),
			s.suggestName(user.val, s.userNames[:min(len(s.userNames), maxSuggestionCandidates)], "users"))
	case !shared.LimitsProducers() && !shared.LimitsConsumers():
	case q.Of != "":
		s.errorf(user.node.Position, "user: both %s and the config of %s set quotas; set them in only one place",
			user.val, client)
	default:
		*q = shared
	}
}

type rawUser struct {
	name, manifestPath yamlValue[string]
	config             yamlValue[[]scenario.Setting]
}

func userDecoder(dst *yamlValue[rawUser]) decoder {
	return mapDecoder(dst, func(f *rawUser) mapSchema {
		return mapSchema{"a user", []mapField{
			{"name", "the name that producers and consumers refer to with user", nameDecoder(&f.name)},
			{
				"config",
				"the quotas that all of the user's clients share, " +
					"such as {producer_byte_rate: 10 MB/s} (default: none)",
				settingsDecoder(&f.config),
			},
			{
				"from",
				"a file with Strimzi KafkaUser resources, each of which becomes a user; " +
					"keys next to from override the file",
				stringDecoder(&f.manifestPath),
			},
		}}
	})
}

// userQuotaPrefix starts Quota.Of if the quota belongs to a user.
const userQuotaPrefix = "user "

// warnAboutUnusedQuotas warns about quotas that have no effect, because they are set on the wrong
// type of client or no client uses them.
func (s *resolver) warnAboutUnusedQuotas() {
	used := false
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		if q := &p.Config.Quota; strings.HasPrefix(q.Of, userQuotaPrefix) {
			used = true
		} else if q.Fetch > 0 {
			s.warnCaveat(diag.QuotaUnused, s.file.producers.val[i].node.Position,
				"consumer_byte_rate has no effect on producer %s; move it to the config of a consumer group", p.Name)
		}
	}
	for i := range s.spec.Groups {
		g := &s.spec.Groups[i]
		if q := &g.Config.Quota; strings.HasPrefix(q.Of, userQuotaPrefix) {
			used = true
		} else if q.Produce > 0 && g.Writer == nil && g.Processing.Failing == nil {
			s.warnCaveat(diag.QuotaUnused, s.file.consumers.val[i].node.Position,
				"producer_byte_rate has no effect on group %s, which writes nothing; "+
					"move it to the config of a producer", g.Name)
		}
	}
	limited := slices.IndexFunc(s.userNames, func(name string) bool {
		q := s.userQuotas[name]
		return q.LimitsProducers() || q.LimitsConsumers()
	})
	if !used && limited >= 0 {
		s.warnCaveat(diag.QuotaUnused, s.file.users.node.Position,
			"these quotas have no effect, because no producer or group refers to a user that has one; "+
				"add user: %s to the clients of that user", s.userNames[limited])
	}
}
