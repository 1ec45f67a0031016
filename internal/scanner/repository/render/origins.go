package render

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// Neither tool reports where a value comes from. A tracer first gives each line of the output the most
// similar line of the input. For the settings that matter to Kafka, it then changes the literals that could
// be their source, and renders again. Each number gets another value, so one rendering tests many of them.

// separator precedes each manifest in the output.
const separator = "---\n"

type tracer struct {
	job       Job
	documents []document
	lines     []*line         // of the documents
	origins   map[*line]*line // the input line for each of lines; nil if there is none

	concernsKafka []bool // for each document

	fileIndex map[string]int
	isSource  []bool                // whether a file is the source of a document
	byValue   map[[2]string][]*line // by key and value
	byFile    map[keyInFile][]*line
	byLiteral map[string][]site
	// copiesValues reports whether the tool may write a value under another key than it has in the input.
	copiesValues bool
}

type keyInFile struct {
	key  string
	file int
}

// A site is a literal in an input.
type site struct {
	*line
	literal literal
}

// A target is a line of the output whose origin is to be confirmed.
type target struct {
	*line
	id         string
	candidates []site // the most similar first
}

func newTracer(job Job, documents []document) *tracer {
	t := &tracer{
		job:          job,
		documents:    documents,
		lines:        readDocuments(documents),
		origins:      map[*line]*line{},
		fileIndex:    map[string]int{},
		isSource:     make([]bool, len(job.Files)),
		copiesValues: job.Helm != nil || job.Kustomize.Variables != "",
		byValue:      map[[2]string][]*line{},
		byFile:       map[keyInFile][]*line{},
		byLiteral:    map[string][]site{},
	}
	for i, f := range job.Files {
		t.fileIndex[f.Path] = i
		if f.IsUntraced || path.Ext(f.Path) == ".tgz" {
			continue
		}
		t.copiesValues = t.copiesValues ||
			clue.ContainsAny(f.Text, "replacements:", "ReplacementTransformer", "objref:")
		for _, l := range readLines(i, f.Text) {
			t.byFile[keyInFile{l.key, i}] = append(t.byFile[keyInFile{l.key, i}], l)
			if l.value != "" {
				t.byValue[[2]string{l.key, l.value}] = append(t.byValue[[2]string{l.key, l.value}], l)
			}
			for _, lit := range l.literals {
				t.byLiteral[lit.text] = append(t.byLiteral[lit.text], site{l, lit})
			}
		}
	}
	for i, d := range documents {
		t.concernsKafka = append(t.concernsKafka, clue.ConcernsKafka(d.Text) || strings.Contains(d.Text, "zookeeper"))
		if source := t.sourceOf(i); source >= 0 {
			t.isSource[source] = true
		}
	}
	t.guessOrigins()
	return t
}

// guessOrigins gives each line of the output the most similar line of the input. It searches once for all lines
// that findSimilar cannot tell apart, because a dashboard repeats its lines hundreds of times.
func (t *tracer) guessOrigins() {
	type features struct {
		resource                *resource
		key, value, label, path string
		words                   wordSet
		literalCount            int
	}
	found := map[features]*line{}
	for i, l := range t.lines {
		if i > 0 && l.file != t.lines[i-1].file {
			clear(found)
		}
		f := features{l.resource, l.key, l.value, l.label, l.path, l.words, len(l.literals)}
		origin, isKnown := found[f]
		if !isKnown {
			origin = t.findSimilar(l, t.byValue[[2]string{l.key, l.value}])
			found[f] = origin
		}
		t.origins[l] = origin
	}
}

func readDocuments(documents []document) (lines []*line) {
	for i, d := range documents {
		lines = append(lines, readLines(i, exponentRegex().ReplaceAllStringFunc(d.Text, yamltree.WithoutExponent))...)
	}
	for _, l := range lines {
		l.words = l.words.with(l.resource.name)
	}
	return lines
}

// exponentRegex matches a large number as Helm prints it. The values have it written out.
var exponentRegex = regex.Lazy(`\d(\.\d+)?e\+\d+`)

// sourceOf returns the index of the file that a document comes from, or -1.
func (t *tracer) sourceOf(document int) int {
	if i, found := t.fileIndex[t.documents[document].Source]; found {
		return i
	}
	return -1
}

// isOtherResource reports whether an input line defines another resource than that of an output line. A
// ConfigMap or a kustomization can supply values to any resource.
func (t *tracer) isOtherResource(in, out *line, source int) bool {
	switch kind, name := in.resource.kind, in.resource.name; {
	case !t.isSource[in.file] || kind == "" || kind == "Kustomization" || kind == "Component" || kind == "List":
		return false
	case in.file != source:
		return kind != "ConfigMap" || t.job.Helm != nil
	default:
		return (kind != out.resource.kind && !strings.Contains(kind, "{")) ||
			(!strings.Contains(out.resource.name, name) && !strings.Contains(name, "{"))
	}
}

// Weights of the evidence for an origin, in shared words. A template's own line outweighs an equal line
// elsewhere, which outweighs a line of the source that has another literal.
const (
	weightOfEqualValue = 100
	weightOfSource     = 60
	weightOfAction     = 50
	weightOfContext    = 10
)

// findSimilar returns the line that most resembles an output line, among those of its source and
// some others. It may return nil.
func (t *tracer) findSimilar(out *line, others []*line) (best *line) {
	source := t.sourceOf(out.file)
	bestScore := 0
	for _, in := range slices.Concat(t.byFile[keyInFile{out.key, source}], others) {
		isEqual := in.value == out.value
		hasAction := strings.Contains(in.value, "{")
		isPlausible := isEqual || hasAction || len(out.literals) == 0
		if !isPlausible || (in.label != out.label && !strings.Contains(in.label, "{")) ||
			t.isOtherResource(in, out, source) {
			continue
		}
		score := in.words.countShared(&out.words) + weigh(isEqual, weightOfEqualValue) +
			weigh(in.file == source, weightOfSource) +
			weigh(hasAction && !isEqual, weightOfAction) + weigh(in.path == out.path, weightOfContext) +
			weigh(in.resource.name == out.resource.name, weightOfContext)
			// A later file has precedence.
		if best == nil || score > bestScore || (score == bestScore && in.file > best.file) {
			best = in
			bestScore = score
		}
	}
	return best
}

func weigh(isTrue bool, weight int) int {
	if isTrue {
		return weight
	}
	return 0
}

// isSetting reports whether a line of a manifest that concerns Kafka may be the subject of a finding. The
// values of a release are rendered again, so any of their numbers may become a setting.
func isSetting(l *line) bool {
	if len(l.literals) == 0 {
		return false
	}
	_, _, isNumber := splitNumber(l.literals[0].text)
	if isNumber && clue.ContainsAny(l.path, ".values", ".substitute") {
		return true
	}
	text := strings.ToLower(l.label + l.text)
	return !clue.ContainsAny(l.path, "Probe", ".securityContext") && clue.ContainsAny(text,
		"replica", "partition", "acks", "insync", "in.sync", "isr", "unclean", "idempot", "retries", "commit",
		"retention", "flight", "linger", "bytes",
		"batch", "poll", "timeout.ms", "timeout_ms", "timeout-ms", "auto.create", "auto_create", "size:", "storage",
		"ephemeral")
}

// identify calls visit for each line with literals, with an ID that stays the same when the literals change.
func identify(documents []document, lines []*line, visit func(id string, l *line)) {
	counts := map[string]int{}
	for _, l := range lines {
		if len(l.literals) > 0 {
			shape := documents[l.file].Source + l.shape()
			counts[shape]++
			visit(shape+"\n"+strconv.Itoa(counts[shape]), l)
		}
	}
}

// maxCandidates is the number of literals that are tested for one line.
const maxCandidates = 24

// findCandidates returns the literals in the input that are equal to one in an output line.
func (t *tracer) findCandidates(out *line) (best []site) {
	source := t.sourceOf(out.file)
	words := out.words
	if similar := t.origins[out]; similar != nil {
		words = words.with(similar.text) // It names the values that a template uses.
	}
	var scores []int
	for _, lit := range out.literals {
		for _, s := range t.byLiteral[lit.text] {
			if t.isOtherResource(s.line, out, source) {
				continue
			}
			score := s.words.countShared(&words) + weigh(s.key == out.key && s.label == out.label, 2)
			// A later file wins a tie.
			i, _ := slices.BinarySearchFunc(scores, score, func(a, b int) int { return cmp.Compare(b, a) })
			if i < maxCandidates {
				scores, best = slices.Insert(scores, i, score), slices.Insert(best, i, s)
				scores = scores[:min(len(scores), maxCandidates)]
				best = best[:min(len(best), maxCandidates)]
			}
		}
	}
	return best
}

// findCertain returns the origin of a line if it needs no test, or else nil. Without replacements, Kustomize takes
// a value from the resource's own file, unless a patch names its key.
func (t *tracer) findCertain(out *line, candidates []site) *line {
	if t.copiesValues || len(candidates) == maxCandidates {
		return nil
	}
	var own, patches []*line
	for _, s := range candidates {
		switch isOwn := s.file == t.sourceOf(out.file); {
		case isOwn && hasField(s.line, out):
			own = append(own, s.line)
		case !isOwn && mayPatch(s.line, out):
			patches = append(patches, s.line)
		}
	}
	switch {
	case len(patches) == 1 && *patches[0].resource == *out.resource && hasField(patches[0], out):
		return patches[0]
	case len(patches) > 0 || len(own) == 0:
		return nil
	case slices.Contains(own, t.origins[out]):
		return t.origins[out]
	case len(slices.Compact(own)) == 1:
		return own[0]
	}
	return nil
}

// hasField reports whether an input line is at the path of an output line, or has that path in a flow map.
func hasField(in, out *line) bool {
	if strings.Contains(in.value, "{") {
		return strings.HasPrefix(out.path+".", in.path+"."+in.key+".") && strings.Contains(in.value, out.key)
	}
	return in.path == out.path && in.key == out.key && in.label == out.label && in.value == out.value
}

// mayPatch reports whether an input line may set an output line. In a strategic merge patch, it
// must be at the same path.
func mayPatch(in, out *line) bool {
	if strings.HasPrefix(in.path, ".spec") && !strings.Contains(in.text, "{") && in.path != out.path {
		return false
	}
	return clue.ContainsAny(in.label+in.text, out.key, "count")
}

// confirm replaces the origins of settings with the literals that change them. A setting that no literal changes
// gets a line of its own source, so that a guess never points at another file.
func (t *tracer) confirm(render func(Job) response) {
	var targets []target
	identify(t.documents, t.lines, func(id string, l *line) {
		if !t.concernsKafka[l.file] || !isSetting(l) {
			return
		}
		candidates := t.findCandidates(l)
		if certain := t.findCertain(l, candidates); certain != nil {
			t.origins[l] = certain
		} else {
			t.origins[l] = t.findSimilar(l, nil)
			targets = append(targets, target{l, id, candidates})
		}
	})
	// The second round changes few literals, in case the first has changed the structure of the output.
	for round, width := range []int{6, 1, maxCandidates} {
		changes := chooseChanges(targets, round, width)
		if len(changes) == 0 || t.job.IsUnconfirmed {
			continue
		}
		result := render(t.apply(changes))
		if result.IsOverLimit {
			return
		}
		changed := map[string]*line{}
		identify(result.Documents, readDocuments(result.Documents), func(id string, l *line) { changed[id] = l })
		targets = slices.DeleteFunc(targets, func(target target) bool {
			return t.confirmTarget(target, changed[target.id], changes)
		})
	}
}

// chooseChanges returns the new text for some candidates. Each number grows by another step, so that a value
// which is computed from it matches no other. A boolean or keyword can switch whole blocks, so a round changes
// only one for each target.
func chooseChanges(targets []target, round, width int) map[site]string {
	changes := map[site]string{}
	for _, target := range targets {
		for i, s := range target.candidates {
			_, _, isNumber := splitNumber(s.literal.text)
			if changes[s] == "" && ((isNumber && i < width) || (!isNumber && i == round)) {
				changes[s] = changeLiteral(s.literal.text, len(changes)+1)
			}
		}
	}
	return changes
}

// apply returns the job with changed literals.
func (t *tracer) apply(changes map[site]string) Job {
	sites := make([][]site, len(t.job.Files))
	for s := range changes { // order: the sites are sorted below
		sites[s.file] = append(sites[s.file], s)
	}
	job := t.job
	job.Files = slices.Clone(job.Files)
	for i := range job.Files {
		slices.SortFunc(sites[i], func(a, b site) int {
			return cmp.Compare(a.offset+a.literal.offset, b.offset+b.literal.offset)
		})
		var out strings.Builder
		text := job.Files[i].Text
		from := 0
		for _, s := range sites[i] {
			start := s.offset + s.literal.offset
			out.WriteString(text[from:start] + changes[s])
			from = start + len(s.literal.text)
		}
		job.Files[i].Text = out.String() + text[from:]
	}
	return job
}

// confirmTarget sets the origin of a target if its line now has the new value of a candidate. after may be nil.
func (t *tracer) confirmTarget(target target, after *line, changes map[site]string) bool {
	if after == nil || len(after.literals) != len(target.literals) {
		return false
	}
	for i, lit := range target.literals {
		for _, s := range target.candidates {
			if s.literal.text == lit.text && changes[s] == after.literals[i].text {
				t.origins[target.line] = s.line
				return true
			}
		}
	}
	return false
}

// output returns the text of the documents, and the origin of each line. A line without one gets the line
// that gives the kind of its resource.
func (t *tracer) output() (string, []configfile.Location) {
	var text strings.Builder
	var origins []configfile.Location
	heads := make([]configfile.Location, len(t.documents))
	for i, d := range t.documents {
		heads[i] = t.locate(t.sourceOf(i), 0)
		text.WriteString(separator + d.Text)
	}
	for _, l := range t.lines {
		if in := t.origins[l]; in != nil && l.key == "kind" && l.path == "" {
			heads[l.file] = t.locate(in.file, in.number)
		}
	}
	starts := make([]int, len(t.documents))
	for i, d := range t.documents {
		starts[i] = len(origins)
		origins = append(origins, slices.Repeat(heads[i:i+1], 1+strings.Count(d.Text, "\n"))...)
	}
	for _, l := range t.lines {
		if in := t.origins[l]; in != nil {
			origins[starts[l.file]+l.number] = t.locate(in.file, in.number)
		}
	}
	return text.String(), origins
}

// locate returns the location on disk of a line of an input. file may be -1, and number 0.
func (t *tracer) locate(file, number int) configfile.Location {
	if file < 0 {
		return configfile.Location{}
	}
	return t.job.Files[file].Locate(number)
}
