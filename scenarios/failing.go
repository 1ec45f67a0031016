package scenarios

import (
	"slices"
	"time"
)

// OnFailure is what a member does with a record whose processing has failed.
type OnFailure uint8

// What it may do.
const (
	Block      OnFailure = iota + 1 // it processes the record again, and no later one of its partition before
	Skip                            // it goes on, and nobody processes the record
	DeadLetter                      // it puts the record aside, where people look at it
	RetryTopic                      // it writes the record to a topic, from which the group reads it again later
)

// String is the word for it in a file.
func (o OnFailure) String() string {
	for _, w := range onFailures() {
		if w.is == o {
			return w.text
		}
	}
	return "unknown"
}

func onFailures() []word[OnFailure] {
	return []word[OnFailure]{{"block", Block}, {"skip", Skip}, {"dead_letter", DeadLetter}, {"retry_topic", RetryTopic}}
}

// Failing is which records a group fails to process, and what its members do then.
type Failing struct {
	Share  float64         // of all records, beside those for which a service does not answer
	Lasts  time.Duration   // from the first try on each fails; Forever: nobody will ever process them
	Then   OnFailure       // at the first failure
	Pauses []time.Duration `json:",omitempty"` // before each further try; none: it is made at once, and so are all after it
	Last   OnFailure       `json:",omitempty"` // when the try after the last pause has failed
	Writer *Producer       `json:",omitempty"` // with which each member writes to the group's retry topic; nil: there is none
	// Backoff follows from the group's framework. It is not part of the hash, so that stored scenarios keep theirs.
	Backoff Backoff `json:"-"`
}

type fileFailures struct {
	share value[float64]
	lasts value[time.Duration]
}

func failuresShape(f *fileFailures) shape {
	return shape{"failures", []field{
		{"share", "of the records, as in 0.5 %", true, ratioForm(&f.share, 0, 1)},
		{"lasts", "for how long from the first try on each try fails, as in 20 s; forever: nobody can ever process them", true, lastingForm(&f.lasts)},
	}}
}

// lastingForm is a duration, or forever.
func lastingForm(dst *value[time.Duration]) form {
	limited := durationForm(dst, 0)
	return form{
		schema: func() *schema {
			s := limited.schema()
			s.OneOf = append(s.OneOf, &schema{Enum: []string{"forever"}})
			return s
		},
		read: func(r *reader, what string, n *node) {
			if n.kind == scalarNode && n.text == "forever" {
				dst.set(n, Forever)
				return
			}
			limited.read(r, what, n)
		},
	}
}

type fileRetries struct {
	after value[[]value[time.Duration]]
	then  value[OnFailure]
}

// mostRetries is how many pauses there may be: each has its own part of a retry topic.
const mostRetries = 50

func retriesShape(f *fileRetries) shape {
	return shape{"retries", []field{
		{"after", "the pause before each further try, as in [10 s, 1 min]", true, listForm(&f.after, mostRetries, func(d *value[time.Duration]) form { return durationForm(d, 0) })},
		{"then", "what becomes of a record that has failed at all of them", true, wordForm(&f.then, onFailures()[:RetryTopic-1]...)},
	}}
}

// failing is what a file says of records that fail; nil: none does.
func (s *resolver) failing(f *fileProcessing) *Failing {
	if !f.failures.given() && !(f.calls.given() && (f.onFailure.given() || f.retries.given())) {
		for _, key := range []*node{f.onFailure.node, f.retries.node} {
			if key != nil {
				s.problem(key.at, "this is about records whose processing fails, and none does; add failures: {share: 0.5 %%, lasts: 20 s}, or remove it")
			}
		}
		return nil
	}
	out := &Failing{Share: f.failures.is.share.is, Lasts: f.failures.is.lasts.is, Then: f.onFailure.or(Block)}
	again := out.Then == Block || out.Then == RetryTopic
	switch r := &f.retries; {
	case r.given() && !again:
		s.problem(r.node.at, "retries: with on_failure: %s a record is not tried again; remove it, or write on_failure: block or retry_topic", out.Then)
	case out.Then == RetryTopic && !r.given():
		s.problem(f.onFailure.node.at, "on_failure: retry_topic needs to know when to try again; add retries: {after: [10 s, 1 min], then: dead_letter}")
	case r.known:
		for _, pause := range r.is.after.is {
			out.Pauses = append(out.Pauses, pause.is)
		}
		out.Last = r.is.then.is
		if len(out.Pauses) == 0 && r.is.after.known {
			s.problem(r.is.after.node.at, "after: it is empty; write the pause before each further try, as in [10 s, 1 min]")
		}
	}
	if out.Then == Block && out.Last == Block && len(out.Pauses) > 0 && slices.Max(out.Pauses) == 0 {
		out.Pauses, out.Last = nil, 0 // at once, for ever: as without retries
	}
	return out
}

// Insists says whether a member repeats a call to a service until it succeeds, so that no try fails by it.
func (f *Failing) Insists() bool { return f == nil || f.Then == Block && len(f.Pauses) == 0 }

// aside says whether such a group puts records somewhere else than where it would forward them to.
func (f *Failing) aside() bool {
	return f != nil && (f.Then == DeadLetter || f.Then == RetryTopic || f.Last == DeadLetter)
}
