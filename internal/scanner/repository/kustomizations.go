package repository

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/repository/render"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

type parsedKustomization struct {
	render.Kustomization
	err error
}

// A build is one run of Kustomize.
type build struct {
	folder, entry string
	names         []string // further names of the variant
	// the fields that Flux or Argo CD adds to the kustomization; it has no text if there are none
	overlay   render.File
	variables render.File      // of Flux's postBuild; it has no path without one
	unapplied []yamltree.Entry // the other fields, which may change the output
}

// A plannedBuild is a build with its inputs.
type plannedBuild struct {
	build
	related    *buildInputs // without the branches that have nothing to do with Kafka
	used       *buildInputs // what Kustomize gets
	isDeferred bool
}

func (b *plannedBuild) job() render.Job {
	return render.Job{
		Files:      b.used.files,
		IsDeferred: b.isDeferred,
		Kustomize:  &render.KustomizeJob{Folder: b.folder, Overlay: b.overlay.Path, Variables: b.variables.Path},
	}
}

// maxUnprunedFiles is the size above which only a part of a kustomization is built. Kustomize's time grows with
// the square of the number of resources.
const maxUnprunedFiles = 80

// buildKustomizations runs the builds that concern Kafka. If one is large or fails, only the branches that mention
// Kafka are built, so that another team's mistake does not hide them.
func (s *resolution) buildKustomizations(ctx context.Context, nested []inventory.File) (r result, err error) {
	r.consumed = slices.DeleteFunc(slices.Clone(s.Below(".")), func(name string) bool {
		return !s.isKustomization(name)
	})
	var builds []plannedBuild
	var jobs []render.Job
	for _, p := range s.findBuilds(r.consumed, s.findGitOpsBuilds(slices.Concat(s.files, nested))) {
		if !p.used.concernsKafka {
			continue
		}
		if isPruned := s.findUnrelatedBranches(p.used); len(isPruned) > 0 {
			p.related = s.collectInputs(p.build, isPruned)
		}
		if len(p.used.files) > maxUnprunedFiles {
			p.used = p.related
		}
		builds = append(builds, p)
		jobs = append(jobs, p.job())
	}
	outputs, err := s.renderer.Render(ctx, jobs)
	isRetried := false
	for i, out := range outputs {
		if b := &builds[i]; out.IsFailed && b.used != b.related {
			b.used = b.related
			isRetried = true
			jobs[i] = b.job()
		}
	}
	if isRetried {
		outputs, err = s.renderer.Render(ctx, jobs) // The other jobs are cached.
	}
	for i, out := range outputs {
		s.addBuild(&builds[i], out, &r)
	}
	return r, err
}

// isKustomization reports whether a file is a kustomization, and not a Flux resource or a template with its name.
func (s *resolution) isKustomization(name string) bool {
	return render.IsKustomization(name) &&
		!strings.Contains("\n"+s.Text(name), "\napiVersion: kustomize.toolkit.fluxcd.io")
}

func (s *resolution) kustomizationIn(folder string) string {
	for _, base := range render.KustomizationNames {
		if name := path.Join(folder, base); folder != "" && s.Exists(name) && s.isKustomization(name) {
			return name
		}
	}
	return ""
}

func (s *resolution) readKustomization(name string) parsedKustomization {
	text, err := s.Read(name)
	k, found := s.kustomizations[inputText{name, text}]
	if !found {
		k.Kustomization, k.err = render.ReadKustomization(text)
		k.err = cmp.Or(err, k.err)
		s.kustomizations[inputText{name, text}] = k
	}
	return k
}

// buildInputs are the files of a build, with bases before their overlays.
type buildInputs struct {
	*resolution
	files  []render.File
	isSeen map[string]bool
	// whether a file of the current kustomization, or of one that it includes, mentions Kafka
	concernsKafka  bool
	isUnrelated    map[string]bool // the kustomizations for which none does
	patches        []render.File   // the kustomizations, and their files other than resources
	omitted        []omission
	hasInvalidFile bool            // whether a kustomization cannot be parsed, which makes the build fail
	kafkaCharts    int             // the number of helmCharts that concern Kafka
	isPruned       map[string]bool // the kustomizations that are left out on purpose
}

func (s *resolution) collectInputs(b build, isPruned map[string]bool) *buildInputs {
	in := &buildInputs{resolution: s, isSeen: map[string]bool{}, isUnrelated: map[string]bool{}, isPruned: isPruned}
	if name := s.kustomizationIn(b.folder); name != "" {
		in.addKustomization(name)
	} else {
		generated := s.generateKustomization(b.folder, b.entry)
		k, _ := render.ReadKustomization(generated.Text) // It is generated, and so is valid.
		in.addReferences(generated, b.folder, k.References)
	}
	if b.overlay.Text != "" {
		k, _ := render.ReadKustomization(b.overlay.Text) // It is generated, and so is valid.
		in.addReferences(b.overlay, b.folder, k.References)
	}
	for _, e := range b.unapplied {
		in.omitted = append(in.omitted, omission{e.Value.Location(), "not applied: " + e.Key, ifDurability})
	}
	if b.variables.Path != "" {
		in.files = append(in.files, b.variables)
	}
	return in
}

func (in *buildInputs) addKustomization(name string) {
	if in.isSeen[name] || in.isPruned[name] {
		in.concernsKafka = in.concernsKafka || (!in.isUnrelated[name] && !in.isPruned[name])
		return
	}
	in.isSeen[name] = true
	text := in.Text(name)
	k := in.readKustomization(name)
	own := render.File{Path: name, Text: text}
	before := in.concernsKafka
	charts := in.kafkaCharts
	patches := len(in.patches)
	in.concernsKafka = false
	if k.err != nil { // Its references are guesses, so only those that exist count.
		in.omitted = append(in.omitted, omission{own.Locate(0), "not built: " + k.err.Error(), ifDurability})
		in.hasInvalidFile = true
		k.References = slices.DeleteFunc(slices.Clone(k.References), func(r render.Reference) bool {
			return !in.Exists(r.Resolve(path.Dir(name))) && in.kustomizationIn(r.Resolve(path.Dir(name))) == ""
		})
	}
	in.addReferences(own, path.Dir(name), k.References)
	in.addHelmCharts(own, k.Kustomization, charts, patches)
	isUnknown := k.err != nil && text == ""
	in.isUnrelated[name] = !in.concernsKafka && !k.IsComponent && !isUnknown
	in.concernsKafka = in.concernsKafka || before
}

// addReferences adds the files that a kustomization in a folder names, and then the kustomization itself.
func (in *buildInputs) addReferences(own render.File, folder string, references []render.Reference) {
	for _, reference := range references {
		target := reference.Resolve(folder)
		if name := in.kustomizationIn(target); name != "" {
			in.addKustomization(name)
			continue
		}
		if !in.Exists(target) {
			in.omitted = append(in.omitted, omitMissing(own.Locate(reference.Line), reference))
			continue
		}
		text, err := in.Read(target)
		f := render.File{Path: target, Text: text}
		in.concernsKafka = in.concernsKafka || clue.ConcernsKafka(text)
		switch {
		case err != nil:
			in.omitted = append(in.omitted, omitUnreadable(target, reference, err))
		case render.IsPlugin(reference, text):
			in.omitted = append(in.omitted, omitPlugin(own.Locate(reference.Line), f))
		case !in.isSeen[target]:
			in.isSeen[target] = true
			in.files = append(in.files, f)
			if reference.Role != render.Resource {
				in.patches = append(in.patches, f)
			}
		}
	}
	in.files = append(in.files, own)
	in.patches = append(in.patches, own)
	in.concernsKafka = in.concernsKafka || clue.ConcernsKafka(own.Path+own.Text)
}

// findUnrelatedBranches returns the kustomizations without Kafka that are included only next to one with Kafka.
// The base of an overlay that adds Kafka's settings is not among them.
func (s *resolution) findUnrelatedBranches(in *buildInputs) map[string]bool {
	if slices.ContainsFunc(in.patches, setsAcks) { // Such a patch may make any workload a producer.
		return nil
	}
	isBranch := map[string]bool{}
	isBase := map[string]bool{}
	for _, f := range in.files {
		if f.Origins != nil || !render.IsKustomization(f.Path) || in.isUnrelated[f.Path] {
			continue
		}
		var unrelated []string
		kind := isBase
		for _, reference := range s.readKustomization(f.Path).References {
			switch name := s.kustomizationIn(reference.Resolve(path.Dir(f.Path))); {
			case name == "" || reference.Role != render.Resource:
			case in.isUnrelated[name]:
				unrelated = append(unrelated, name)
			default:
				kind = isBranch
			}
		}
		for _, name := range unrelated {
			kind[name] = true
		}
	}
	maps.DeleteFunc(isBranch, func(name string, _ bool) bool { return isBase[name] })
	return isBranch
}

func (s *resolution) addBuild(b *plannedBuild, out *render.Output, r *result) {
	b.related.noteOmissions(b.entry, out, r)
	if out.IsFailed {
		return
	}
	in := b.used
	r.consumed = append(r.consumed, pathsOnDisk(slices.DeleteFunc(slices.Clone(in.files), hasOnlyAlertRules))...)
	r.add(inventory.File{Text: out.Text, Rendering: &inventory.Rendering{
		Tool: "Kustomize", Entry: b.entry, Base: findBase(b.folder, in.files), Names: b.names,
		Inputs: sortedSet(append(pathsOnDisk(in.files), b.entry)), Origins: out.Origins, OtherDigest: out.OtherDigest,
	}}, s.files)
}

// hasOnlyAlertRules reports whether a file has nothing but PrometheusRule resources. Such a file is read as it
// is, because a scenario can only refer to rules on disk.
func hasOnlyAlertRules(f render.File) bool {
	count := strings.Count("\n"+f.Text, "\nkind: PrometheusRule")
	return count > 0 && count == strings.Count("\n"+f.Text, "\nkind:")
}

// findBase returns the folder that a build shares with its other variants. That is the folder outside its own
// whose file is most likely to define Kafka.
func findBase(folder string, files []render.File) string {
	base := folder
	best := 0
	for _, f := range files {
		if f.Origins != nil || folder == "." || strings.HasPrefix(f.Path, folder+"/") ||
			render.IsKustomization(f.Path) {
			continue
		}
		rank := 1
		for _, isTrue := range []bool{
			clue.ConcernsKafka(f.Text), mayDecideDurability(f), strings.Contains(f.Text, "kind: Kafka\n"),
		} {
			if isTrue {
				rank++
			}
		}
		if rank > best {
			base = path.Dir(f.Path)
			best = rank
		}
	}
	return base
}
