package gate

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A project is a generated folder of scenario files. Values come from small sets, so that topics and
// clients often look alike.
type project struct {
	random *rand.Rand
	files  []*testFile
	serial int
}

type testFile struct {
	source, name, comment   string
	racks, duration, warmup int   // times in seconds
	faults                  []int // when a broker crashes
	objectives              []string
	topics                  []*testTopic
	added                   bool
}

type testTopic struct {
	name                         string
	partitions, replicas, minISR int
	retentionMS, retentionBytes  int
	policy                       string
	unclean, added               bool
	producers, groups            []*testClient
}

type testClient struct {
	name    string
	load    int
	setting string // a producer's config, or a group's commit mode
	reset   string
	maxLag  int // seconds in a group's objective; 0 for none
	added   bool
}

func oneOf[T any](p *project, values ...T) T { return values[p.random.IntN(len(values))] }

// newName returns a name that has nothing in common with any other.
func (p *project) newName() string {
	p.serial++
	return fmt.Sprintf("x%c%c", 'a'+p.serial/26, 'a'+p.serial%26)
}

const safeProducer, safeGroup = "acks: all", "after_each_poll"

func (p *project) newProducer(setting string) *testClient {
	return &testClient{name: p.newName(), load: oneOf(p, 100, 200, 400), setting: setting}
}

func (p *project) newGroup(commit string) *testClient {
	return &testClient{name: p.newName(), load: oneOf(p, 2, 4), setting: commit, reset: "earliest", maxLag: 60}
}

func (p *project) newTopic() *testTopic {
	return &testTopic{
		name: p.newName(), partitions: oneOf(p, 6, 12), replicas: 3, minISR: 2, retentionMS: oneOf(p, 86400000, 604800000), retentionBytes: oneOf(p, -1, 1<<30),
		policy:    "delete",
		producers: []*testClient{p.newProducer(safeProducer), p.newProducer(oneOf(p, safeProducer, "acks: 1"))},
		groups:    []*testClient{p.newGroup(safeGroup), p.newGroup(oneOf(p, safeGroup, "before_processing"))},
	}
}

func (p *project) addFile(topics ...*testTopic) *testFile {
	f := &testFile{source: p.newName() + ".yaml", name: p.newName(), racks: 3, duration: 60, faults: []int{20, 40}, topics: topics}
	f.objectives = []string{"records.lost.acked == 0", "max(produce.stall) < 30 s"}
	p.files = append(p.files, f)
	return f
}

func newProject(seed uint64) *project {
	p := &project{random: rand.New(rand.NewPCG(seed, 1))}
	p.addFile(p.newTopic(), p.newTopic(), p.newTopic())
	p.addFile(p.newTopic(), p.newTopic())
	return p
}

func (f *testFile) text() string {
	var topics, producers, groups, faults []string
	for _, at := range f.faults {
		faults = append(faults, fmt.Sprintf("{at: %d s, kind: broker_crash, target: broker 1, duration: 5 s}", at))
	}
	objectives := slices.Clone(f.objectives)
	for _, t := range f.topics {
		topics = append(topics, fmt.Sprintf("{name: %s, partitions: %d, replication_factor: %d, config: {min.insync.replicas: %d, retention.ms: %d, retention.bytes: %d, unclean.leader.election.enable: %t, cleanup.policy: %q}}",
			t.name, t.partitions, t.replicas, t.minISR, t.retentionMS, t.retentionBytes, t.unclean, t.policy))
		for _, c := range t.producers {
			producers = append(producers, fmt.Sprintf("{name: %s, topic: %s, rate: %d/s, record_size: 1 KB, config: {%s}}", c.name, t.name, c.load, c.setting))
		}
		for _, c := range t.groups {
			groups = append(groups, fmt.Sprintf("{group: %s, topics: [%s], members: %d, processing: {time: 1 ms}, commit: %s, config: {auto.offset.reset: %s}}", c.name, t.name, c.load, c.setting, c.reset))
			if c.maxLag > 0 {
				objectives = append(objectives, fmt.Sprintf("max(lag.time{group=%s}) < %d s", c.name, c.maxLag))
			}
		}
	}
	const next = "\n  - "
	return fmt.Sprintf("# %s\nscenario: %s\nduration: %d s\nwarmup: %d s\ncluster: {brokers: 6, racks: %d, controllers: 3}\n", f.comment, f.name, f.duration, f.warmup, f.racks) +
		"faults: [" + strings.Join(faults, ", ") + "]\n" +
		"topics:" + next + strings.Join(topics, next) + "\nproducers:" + next + strings.Join(producers, next) +
		"\nconsumers:" + next + strings.Join(groups, next) + "\nobjectives:" + next + strings.Join(objectives, next) + "\n"
}

func mustParse(t *testing.T, text string) *scenario.Spec {
	t.Helper()
	spec, problems := scenarios.Parse("test.yaml", []byte(text), nil)
	if len(problems) > 0 {
		t.Fatal(parse.RenderProblems([]byte(text), problems))
	}
	return spec
}

// parse parses the files. Cache holds the results by text.
func (p *project) parse(t *testing.T, cache map[string]*scenario.Spec) []Current {
	t.Helper()
	var all []Current
	for _, f := range p.files {
		text := f.text()
		if cache[text] == nil {
			cache[text] = mustParse(t, text)
		}
		all = append(all, Current{f.source, cache[text]})
	}
	return all
}

func (p *project) file() *testFile {
	return oneOf(p, slices.DeleteFunc(slices.Clone(p.files), func(f *testFile) bool { return f.added })...)
}

// topic picks a topic that the baseline has, or a part of one.
func (p *project) topic() (*testFile, *testTopic) {
	f := p.file()
	return f, oneOf(p, slices.DeleteFunc(slices.Clone(f.topics), func(t *testTopic) bool { return t.added })...)
}

// client picks a producer or group of the baseline, or a part of one, that has the given setting.
func (p *project) client(setting string) *testClient {
	for {
		_, t := p.topic()
		if c := oneOf(p, slices.Concat(t.producers, t.groups)...); c.setting == setting && !c.added {
			return c
		}
	}
}

func (p *project) eachTopic(visit func(*testTopic)) {
	for _, f := range p.files {
		for _, t := range f.topics {
			visit(t)
		}
	}
}

func (p *project) rename(clients []*testClient) {
	for _, c := range clients {
		c.name = p.newName()
	}
}

// halve moves half of each client's load to a new client, and returns the new ones.
func (p *project) halve(clients []*testClient) []*testClient {
	var halves []*testClient
	for _, c := range clients {
		c.load /= 2
		half := *c
		half.name = p.newName()
		halves = append(halves, &half)
	}
	return halves
}

func (p *project) renameAll() {
	p.eachTopic(func(t *testTopic) { t.name = p.newName(); p.rename(t.producers); p.rename(t.groups) })
	for _, f := range p.files {
		f.source, f.name = p.newName()+".yaml", p.newName()
	}
}

func (p *project) reorder() {
	slices.Reverse(p.files)
	p.eachTopic(func(t *testTopic) { slices.Reverse(t.producers); slices.Reverse(t.groups) })
	for _, f := range p.files {
		slices.Reverse(f.topics)
		slices.Reverse(f.objectives)
	}
}

func (p *project) splitFile() {
	f := p.file()
	p.addFile(f.topics[0])
	f.topics = f.topics[1:]
}

type edit struct {
	name  string
	apply func(*project)
}

func onTopic(change func(*project, *testTopic)) func(*project) {
	return func(p *project) { _, t := p.topic(); change(p, t) }
}

func onTopics(change func(*project, *testTopic)) func(*project) {
	return func(p *project) { p.eachTopic(func(t *testTopic) { change(p, t) }) }
}

func cosmeticEdits() []edit {
	return []edit{
		{"add a comment", func(p *project) { p.file().comment = "a comment" }},
		{"reorder", (*project).reorder},
		{"rename producers", onTopics(func(p *project, t *testTopic) { p.rename(t.producers) })},
		{"rename groups", onTopics(func(p *project, t *testTopic) { p.rename(t.groups) })},
		{"rename topics", onTopics(func(p *project, t *testTopic) { t.name = p.newName() })},
		{"rename a scenario", func(p *project) { p.file().name = p.newName() }},
		{"rename a file", func(p *project) { p.file().source = "moved/" + p.newName() + ".yaml" }},
		{"rename everything", (*project).renameAll},
		{"rename and reorder everything", func(p *project) { p.renameAll(); p.reorder() }},
		{"split producers", onTopics(func(p *project, t *testTopic) { t.producers = append(t.producers, p.halve(t.producers)...) })},
		{"split and rename producers", onTopics(func(p *project, t *testTopic) {
			t.producers = append(t.producers, p.halve(t.producers)...)
			p.rename(t.producers)
		})},
		{"split groups", onTopics(func(p *project, t *testTopic) { t.groups = append(t.groups, p.halve(t.groups)...) })},
		{"split a topic", func(p *project) {
			f, t := p.topic()
			half := *t
			half.name, half.producers, half.groups = p.newName(), p.halve(t.producers), p.halve(t.groups)
			f.topics = append(f.topics, &half)
		}},
		{"split a file", (*project).splitFile},
		{"split a file and rename everything", func(p *project) { p.splitFile(); p.renameAll() }},
		{"merge files", func(p *project) {
			p.files[0].topics, p.files = append(p.files[0].topics, p.files[1].topics...), p.files[:1]
		}},
		{"add a producer", onTopic(func(p *project, t *testTopic) {
			t.producers = append(t.producers, &testClient{name: p.newName(), load: 30, setting: safeProducer, added: true})
		})},
		{"add a group", onTopic(func(p *project, t *testTopic) {
			t.groups = append(t.groups, &testClient{name: p.newName(), load: 1, setting: "after_processing", reset: "latest", added: true})
		})},
		{"add a weak topic", func(p *project) {
			f, t := p.file(), p.newTopic()
			t.replicas, t.minISR, t.retentionMS, t.added = 1, 1, 60000, true
			f.topics = append(f.topics, t)
		}},
		{"add a file", func(p *project) { p.addFile(p.newTopic()).added = true }},
		{"remove a producer", onTopic(func(_ *project, t *testTopic) { t.producers = t.producers[:1] })},
		{"reword objectives", func(p *project) {
			p.file().objectives = []string{"max(records.lost.acked)<=0", "max(produce.stall) < 0.5 min"}
		}},
		{"move the faults", func(p *project) { p.file().faults = []int{25, 45} }},
		{"a warm-up that ends before the faults", func(p *project) { p.file().warmup = 10 }},
		{"a shorter run with all faults", func(p *project) { p.file().duration = 55 }},
		{"tighten objectives", onTopics(func(_ *project, t *testTopic) { t.groups[0].maxLag = 30 })},
	}
}

func weakeningEdits() []edit {
	producer := func(setting string) func(*project) {
		return func(p *project) { p.client(safeProducer).setting = setting }
	}
	return []edit{
		{"acks=1", producer("acks: 1")},
		{"acks=0", producer("acks: 0")},
		{"no idempotence", producer("acks: all, enable.idempotence: false")},
		{"a new producer with acks=0", onTopic(func(p *project, t *testTopic) { t.producers = append(t.producers, p.newProducer("acks: 0")) })},
		{"fewer replicas", onTopic(func(_ *project, t *testTopic) { t.replicas = 2 })},
		{"lower min.insync.replicas", onTopic(func(_ *project, t *testTopic) { t.minISR = 1 })},
		{"unclean elections", onTopic(func(_ *project, t *testTopic) { t.unclean = true })},
		{"shorter retention", onTopic(func(_ *project, t *testTopic) { t.retentionMS = 60000 })},
		{"smaller retention", onTopic(func(_ *project, t *testTopic) { t.retentionBytes = 1 << 20 })},
		{"compaction", onTopic(func(_ *project, t *testTopic) { t.policy = "compact" })},
		{"compaction with deletion", onTopic(func(_ *project, t *testTopic) { t.policy = "compact,delete" })},
		{"split off a topic that no group reads", func(p *project) {
			f, t := p.topic()
			half := *t
			half.name, half.producers, half.groups = t.name+"-eu", p.halve(t.producers), nil
			f.topics = append(f.topics, &half)
		}},
		{"a warm-up that hides a fault", func(p *project) { p.file().warmup = 30 }},
		{"a run that ends before a fault", func(p *project) { f := p.file(); f.duration, f.faults = 30, f.faults[:1] }},
		{"remove the faults", func(p *project) {
			for _, f := range p.files {
				f.faults = nil
			}
		}},
		{"fewer racks", func(p *project) { p.file().racks = 2 }},
		{"commit before processing", func(p *project) { p.client(safeGroup).setting = "before_processing" }},
		{"auto.offset.reset=latest", func(p *project) { p.client(safeGroup).reset = "latest" }},
		{"remove an objective", func(p *project) { f := p.file(); f.objectives = f.objectives[1:] }},
		{"loosen an objective", func(p *project) {
			p.file().objectives = []string{"records.lost.acked < 5", "max(produce.stall) < 30 s"}
		}},
		{"remove a group's objective", func(p *project) { p.client(safeGroup).maxLag = 0 }},
		{"loosen a group's objective", func(p *project) { p.client(safeGroup).maxLag = 61 }},
		{"delete a file", func(p *project) {
			f := p.file()
			p.files = slices.DeleteFunc(p.files, func(o *testFile) bool { return o == f })
		}},
	}
}

// check returns the failures and the notes of a check without runs.
func check(before, after []Current) (failures, notes []string) {
	var stored []Stored
	for _, c := range before {
		stored = append(stored, Stored{&Entry{Name: c.Spec.Name, Source: c.Source}, c.Spec})
	}
	changes, deleted := Match(stored, after)
	for _, c := range changes {
		if c != nil {
			failures, notes = slices.Concat(failures, c.Lost, c.Untested), append(notes, c.Notes...)
		}
	}
	for _, s := range deleted {
		if c, fails := Deleted(s); fails {
			failures = append(failures, c.Findings[0].Words)
		}
	}
	return failures, notes
}

func TestCosmeticChangesPassAndHideNothing(t *testing.T) {
	t.Parallel()
	for seed := range uint64(effort.Choose(1, 2, 20)) {
		cache := map[string]*scenario.Spec{}
		before := newProject(seed).parse(t, cache)
		for _, cosmetic := range cosmeticEdits() {
			p := newProject(seed)
			cosmetic.apply(p)
			if failures, _ := check(before, p.parse(t, cache)); len(failures) > 0 {
				t.Errorf("seed %d: %q fails: %q", seed, cosmetic.name, failures)
			}
			for _, weakening := range weakeningEdits() {
				p := newProject(seed)
				cosmetic.apply(p)
				weakening.apply(p)
				if failures, notes := check(before, p.parse(t, cache)); len(failures) == 0 {
					t.Errorf("seed %d: %q hides %q; notes: %q", seed, cosmetic.name, weakening.name, notes)
				}
			}
		}
	}
}
