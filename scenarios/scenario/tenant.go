package scenario

import "slices"

// A Tenant is topics with all who write and read them or share a quota with those, and nothing that anybody else uses:
// what could have a cluster of its own.
type Tenant struct {
	Name                      string // of its first topic
	Topics, Producers, Groups []int
}

// Tenants are those of a scenario that write something, in the order of their topics.
func (s *Spec) Tenants() []Tenant {
	joined := make([]int, len(s.Topics)) // by topic: an earlier one of its tenant, or itself
	for t := range joined {
		joined[t] = t
	}
	first := func(t int) int {
		for joined[t] != t {
			t = joined[t]
		}
		return t
	}
	ofUser := map[string]int{}
	join := func(topics []int, q *Quota) {
		if known, has := ofUser[q.Of]; has && q.Of != "" {
			topics = append(slices.Clip(topics), known)
		}
		for _, t := range topics {
			a, b := first(topics[0]), first(t)
			joined[max(a, b)] = min(a, b)
		}
		ofUser[q.Of] = topics[0]
	}
	for i := range s.Producers {
		join(s.Producers[i].Writes(), &s.Producers[i].Config.Quota)
	}
	for i := range s.Groups {
		g := &s.Groups[i]
		if join(g.Topics, &g.Config.Quota); g.Forward != nil {
			join([]int{g.Topics[0], *g.Forward}, &Quota{})
		}
	}
	all := make([]Tenant, len(s.Topics))
	for t := range s.Topics {
		all[first(t)].Topics, all[t].Name = append(all[first(t)].Topics, t), s.Topics[t].Name
	}
	for i := range s.Producers {
		x := &all[first(s.Producers[i].Topic)]
		x.Producers = append(x.Producers, i)
	}
	for i := range s.Groups {
		x := &all[first(s.Groups[i].Topics[0])]
		x.Groups = append(x.Groups, i)
	}
	return slices.DeleteFunc(all, func(t Tenant) bool { return len(t.Producers) == 0 })
}

// HasQuotas reports whether a client has one.
func (s *Spec) HasQuotas() bool { return s.WithoutQuotas().SHA256 != s.SHA256 }

// WithoutQuotas is the scenario in which brokers hold nobody back.
func (s *Spec) WithoutQuotas() *Spec {
	free := *s
	free.Producers, free.Groups = slices.Clone(s.Producers), slices.Clone(s.Groups)
	unlimited := func(p *Producer) *Producer {
		if p == nil {
			return nil
		}
		own := *p
		own.Config.Quota = Quota{}
		return &own
	}
	for i := range free.Producers {
		free.Producers[i].Config.Quota = Quota{}
	}
	for i := range free.Groups {
		g := &free.Groups[i]
		g.Config.Quota, g.Writer = Quota{}, unlimited(g.Writer)
		if g.Processing.Failing != nil {
			own := *g.Processing.Failing
			own.Writer, g.Processing.Failing = unlimited(own.Writer), &own
		}
	}
	free.SHA256 = free.ComputeHash()
	return &free
}

// Alone is the scenario without quotas in which only one tenant writes. The others' topics stay empty and their groups
// idle, so that all names, faults and random numbers are what they were.
func (s *Spec) Alone(t *Tenant) *Spec {
	alone := s.WithoutQuotas()
	for i := range alone.Producers {
		if !slices.Contains(t.Producers, i) {
			alone.Producers[i].Rate = Curve{Shape: ConstantRate, Weekend: 1}
		}
	}
	alone.SHA256 = alone.ComputeHash()
	return alone
}
