package repository

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/release"
	"github.com/kafkasim/kafkasim/internal/scanner/repository/render"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file reports the parts of builds and releases that are skipped. Each gets a note. The note prevents a pass
// if the build or release concerns durability, unless the part is of a kind that has no settings for Kafka.

// An omission is a part of a build that is skipped.
type omission struct {
	at     configfile.Location
	text   string
	blocks condition
}

// A condition determines whether an omission may hide a finding.
type condition int

const (
	never        condition = iota
	ifPatched              // a patch has a durability setting, and no other file defines a cluster or topic
	ifDurability           // any file of the build concerns durability
	always
)

var accessoryRegex = regex.Lazy(`(?i)operator|crds?\b|exporter|secret|sops|decrypt|vault|-ui\b|/releases/|/install\b`)

// isAccessory reports whether a name is that of something which is installed beside Kafka, and defines no cluster.
func isAccessory(name string) bool { return accessoryRegex().MatchString(name) }

// omitMissing describes a reference that is not among the files. It is not quoted, because it may contain a token.
func omitMissing(at configfile.Location, r render.Reference) omission {
	o := omission{at, "not built: this file or folder is missing, or outside the given paths", ifDurability}
	if r.IsRemote() {
		o.text = "not built: remote bases and files are not downloaded; to include this one, " +
			"pass the output of `kustomize build`"
	}
	switch {
	case r.Role == render.SecretData:
		o.blocks = never
	case isAccessory(r.Path):
		o.blocks = ifPatched
	case clue.ContainsAny(strings.ToLower(r.Path), "kafka", "topic"):
		o.blocks = always
	}
	return o
}

func omitUnreadable(name string, r render.Reference, err error) omission {
	o := omission{configfile.Location{File: name}, "not read: " + err.Error(), ifDurability}
	if r.Role == render.Resource { // The scan has searched the file for settings.
		o.blocks = ifPatched
	}
	return o
}

func omitPlugin(at configfile.Location, plugin render.File) omission {
	o := omission{at, "not built: this generator or transformer needs a plugin", ifDurability}
	if mayDecideDurability(plugin) {
		o.blocks = always
	} else if isAccessory(plugin.Text) {
		o.blocks = never
	}
	return o
}

// addHelmCharts reports the patches of a kustomization that has a chart for Kafka in it or below it. Such charts are
// rendered as releases of their own. charts and patches are the counts from before the kustomization was added.
func (in *buildInputs) addHelmCharts(own render.File, k render.Kustomization, charts, patches int) {
	for _, c := range k.HelmCharts {
		folder := path.Dir(own.Path)
		text := c.Name + "\n" + c.InlineValues
		files := slices.Clone(in.Below(path.Join(folder, "charts", c.Name)))
		for _, name := range c.ValuesFiles {
			files = append(files, path.Join(folder, name))
		}
		if !isAccessory(c.Name) && (clue.ConcernsKafka(text) || slices.ContainsFunc(files, in.mentionsKafka)) {
			in.kafkaCharts++
			in.concernsKafka = true
		}
	}
	if in.kafkaCharts == charts || !k.HasPatches {
		return
	}
	o := omission{
		own.Locate(0),
		"not applied: patches do not change the output of helmCharts; to include them, " +
			"pass the output of `kustomize build`",
		never,
	}
	if slices.ContainsFunc(in.patches[patches:], func(f render.File) bool {
		return mayPatchDurability(withoutHelmCharts(f.Text))
	}) {
		o.blocks = always
	}
	in.omitted = append(in.omitted, o)
}

func (s *resolution) mentionsKafka(name string) bool { return clue.ConcernsKafka(s.Text(name)) }

var helmChartsSectionRegex = regex.Lazy(`(?m)^helmCharts:.*(\n([ #-].*)?$)*`)

// withoutHelmCharts removes that field from the text of a kustomization.
func withoutHelmCharts(text string) string {
	return helmChartsSectionRegex().ReplaceAllString(text, "")
}

// mayPatchDurability reports whether patches for unknown manifests may change a setting, a count or a volume.
func mayPatchDurability(text string) bool {
	return clue.MayDecideDurability(text) ||
		clue.ContainsAny(text, "replicas", "emptyDir", "ephemeral", "volumeClaimTemplates")
}

// noteOmissions reports what a build has skipped, and why it has failed.
func (in *buildInputs) noteOmissions(entry string, out *render.Output, r *result) {
	all := slices.Clone(in.omitted)
	for _, f := range out.Failures {
		if !in.hasInvalidFile { // That file has a note already.
			all = append(all, omission{
				cmp.Or(f.Location, configfile.Location{File: entry}), "not built: " + f.Reason, ifDurability,
			})
		}
	}
	if len(all) == 0 {
		return
	}
	hasTarget := slices.ContainsFunc(in.files, func(f render.File) bool {
		return clue.DefinesResource(f.Text) &&
			!slices.ContainsFunc(in.patches, func(patch render.File) bool { return patch.Path == f.Path })
	})
	isTrue := map[condition]bool{
		ifPatched:    !hasTarget && slices.ContainsFunc(in.patches, mayDecideDurability),
		ifDurability: slices.ContainsFunc(in.files, mayDecideDurability),
		always:       true,
	}
	for _, o := range all {
		r.note(o.at, isTrue[o.blocks], o.text)
	}
}

// noteHelmFailures reports a chart that does not render, or else its failed templates.
func noteHelmFailures(rel *release.Release, files []render.File, out *render.Output, r *result) {
	if len(out.Failures) == 0 {
		return
	}
	concernsDurability := chartMayDecideDurability(files) || out.IsOverLimit ||
		(out.IsFailed && inventory.IsNamedAfterBrokers(path.Base(rel.Chart)))
	hasAcks := slices.ContainsFunc(files, func(f render.File) bool { return !f.IsUntraced && setsAcks(f) })
	for _, failure := range out.Failures {
		text := "not rendered: " + failure.Reason
		if out.IsFailed {
			text = "the chart of the release " + rel.Name + " is " + text
		}
		isHarmless := !out.IsFailed && slices.ContainsFunc(files, func(f render.File) bool {
			return f.Path == failure.File && hasNoKafkaSettings(f, hasAcks)
		})
		mayInstallKafka := rel.IsParent && slices.ContainsFunc(files, func(f render.File) bool {
			return f.Path == failure.File && render.IsGitOpsManifest(f.Text) && clue.ConcernsKafka(f.Text)
		})
		mayHideFinding := (concernsDurability && !isHarmless) || mayInstallKafka
		r.notes = inventory.AppendNote(r.notes,
			rel.NoteAbout(cmp.Or(failure.Location, rel.Location), text, mayHideFinding))
	}
}

// chartMayDecideDurability judges the files of a release. Many charts may share a values file, and other systems have
// a replication factor too, so such a setting counts only if the chart itself mentions Kafka.
func chartMayDecideDurability(files []render.File) bool {
	isForKafka := slices.ContainsFunc(files, func(f render.File) bool {
		return !f.IsUntraced && f.Origins == nil && clue.ConcernsKafka(f.Text)
	})
	return slices.ContainsFunc(files, func(f render.File) bool {
		return (!f.IsUntraced &&
			((isForKafka && mayDecideDurability(f)) || setsAcks(f) || clue.DefinesResource(f.Text))) ||
			(strings.Contains(f.Text, "kind: StatefulSet") && clue.ConcernsKafka(f.Text)) ||
			(path.Ext(f.Path) == ".tgz" && clue.NamesKafka(path.Base(f.Path)))
	})
}

func setsAcks(f render.File) bool {
	return slices.ContainsFunc(clue.Settings(f.Text), func(setting clue.Setting) bool {
		return setting.Name == clue.Acks
	})
}

var (
	kindLineRegex     = regex.Lazy(`(?m)^kind:(.*)`)
	kafkaWordRegex    = regex.Lazy(`(?i)kafka|broker|zookeeper`)
	harmlessKindRegex = regex.Lazy(
		`^(Ingress|\w*Route|Service|ServiceAccount|\w*Role(Binding)?|\w+Policy|\w+Monitor|PrometheusRule|Certificate|Issuer|KafkaUser|` +
			`\w*Secret|PodDisruptionBudget|HorizontalPodAutoscaler|VirtualService|Namespace|PersistentVolume(Claim)?)$`,
	)
)

// hasNoKafkaSettings reports whether a template plainly has only resources that cannot change durability. An
// application's Deployment can do so only if its chart sets acks.
func hasNoKafkaSettings(template render.File, hasAcks bool) bool {
	kinds := kindLineRegex().FindAllStringSubmatch(template.Text, -1)
	isApplication := !hasAcks && !kafkaWordRegex().MatchString(path.Base(template.Path)) &&
		!inventory.IsNamedAfterBrokers(path.Base(strings.Split(template.Path, "/templates/")[0])) &&
		!strings.Contains(strings.ToLower(template.Text), "advertised")
	isOnlyChecks := len(kinds) == 0 &&
		!clue.ContainsAny(template.Text, "kind:", "include", "template ", "toYaml", "tpl ", ".Files") &&
		strings.Contains(template.Text, "fail ")
	return (len(kinds) > 0 || isOnlyChecks) && !mayDecideDurability(template) &&
		!slices.ContainsFunc(kinds, func(kind []string) bool {
			name := strings.Trim(kind[1], " \r\"'")
			return (!isApplication || (name != "Deployment" && name != "DaemonSet")) &&
				!harmlessKindRegex().MatchString(name)
		})
}

// condense returns one note for each file whose skipped parts may hide a finding. The other skipped parts get one note
// together, and do not count as unread.
func condense(notes []inventory.Note) (condensed []inventory.Note) {
	var groups [][]inventory.Note
	for _, n := range notes {
		i := slices.IndexFunc(groups, func(g []inventory.Note) bool {
			return g[0].IsUnread == n.IsUnread && g[0].AffectsDurability == n.AffectsDurability &&
				((n.AffectsDurability && g[0].File == n.File) ||
					(!n.AffectsDurability && (n.IsUnread || g[0].Text == n.Text)))
		})
		if i < 0 {
			groups = append(groups, []inventory.Note{n})
		} else {
			groups[i] = inventory.AppendNote(groups[i], n)
		}
	}
	for _, group := range groups {
		n := group[0]
		isHarmless := n.IsUnread && !n.AffectsDurability
		switch {
		case isHarmless && len(group) > 1:
			n.Text = fmt.Sprintf("the first of %d skipped parts that seem not to affect Kafka", len(group))
		case isHarmless:
			n.Text += "; the files suggest no effect on brokers, topics or durability settings"
		case len(group) > 1:
			n.Text += fmt.Sprintf(" (the first of %d skipped parts)", len(group))
		}
		n.IsUnread = n.IsUnread && !isHarmless
		condensed = append(condensed, n)
	}
	return condensed
}

// notePostRenderers reports the patches that Flux applies to the output of a release.
func (s *resolution) notePostRenderers(releases []release.Release, manifests []inventory.File, r *result) {
	for _, f := range manifests {
		if !strings.Contains(f.Text, "postRenderers") {
			continue
		}
		for _, n := range s.parse(f) {
			patches := n.Get("spec", "postRenderers")
			at := n.Location()
			if len(patches.ItemsOrNil()) > 0 &&
				slices.ContainsFunc(releases, func(rel release.Release) bool { return rel.Location == at }) {
				text := render.GenerateFile("", selectFields(n.Get("spec"), []string{"postRenderers"})).Text
				r.note(patches.Location(), mayPatchDurability(strings.ReplaceAll(text, `":`, ":")),
					"not applied: the postRenderers of the release")
			}
		}
	}
}

// noteUnusedInputs reports the risky lines of the deployments whose output has nothing about Kafka.
func (r *Repository) noteUnusedInputs(resolved []inventory.File) (notes []inventory.Note) {
	used := inventory.PathsOnDisk(resolved)
	for _, f := range r.files {
		if _, isUsed := slices.BinarySearch(used, f.Path); isUsed {
			continue
		}
		for _, s := range clue.RiskySettings(f.Path, f.Text) {
			notes = append(notes, inventory.NoteRiskyLine(f.Path, s))
		}
	}
	return notes
}
