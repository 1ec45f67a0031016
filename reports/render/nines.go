package render

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// ninesSection shows the yearly result that `run --nines` has added to a result. It repeats no warning of that result.
func ninesSection(set *result.Set) section {
	s := section{id: "nines", title: "Durability over a year"}
	yearly := set.Yearly
	if yearly == nil {
		return s
	}
	v := resultVerdict(yearly, collectFindings(yearly))
	tables := yearlyModelSection(yearly)
	tables.visibility = inFullOutputAndPages
	tables.isCollapsed = true
	warnings := slices.DeleteFunc(slices.Clone(yearly.Warnings), func(w diag.Warning) bool {
		isAboutMainResult := w.Kind == diag.ScheduledFaultsIgnored || w.Kind == diag.RecoveryNotReported ||
			w.Kind == diag.WindowsNotReported
		return isAboutMainResult || slices.Contains(diag.Texts(set.Warnings), w.Text)
	})
	basis := "These figures come from random failures, without the scheduled faults."
	if hasGroupFailover(set) {
		basis += " Groups do not fail over in the yearly model, but wait for their own cluster."
	}
	s.blocks = []block{
		plainParagraph(joinNonEmpty([]string{v.headline, v.details}, " ")),
		buildSummary(yearly, []summaryLineBuilder{summarizeYearlyModelResult}),
		bullets(styleWarning, diag.Texts(warnings)...),
		faintParagraph(basis),
		tables,
	}
	return s
}

// withYearlyNines returns the key figures of a result, followed by the durability of its yearly result if it has one.
func withYearlyNines(set *result.Set, figures []keyFigure) []keyFigure {
	if set.Yearly == nil {
		return figures
	}
	hasAckedProducers, _ := set.Yearly.ProducerAckModes()
	nines, isKnown := ninesKeyFigure(set.Yearly)
	if !isKnown || !hasAckedProducers {
		return figures
	}
	nines.note += ", over a year" + describeOmittedRegionLoss(set.Yearly.Years)
	return append(figures[:min(len(figures), maxKeyFigures-1)], nines)
}

// describeOmittedRegionLoss returns a phrase for nines that leave out the loss of a region, or else "". They can appear
// next to the RPO of such a loss.
func describeOmittedRegionLoss(y *result.YearlyResult) string {
	for _, scope := range y.LeftOut {
		switch {
		case scope.Failure != result.RegionLoss:
		case len(scope.Clusters) == 0:
			return ", without the loss of a region"
		default:
			return ", without the loss of region " + strings.Join(scope.Clusters, " or ")
		}
	}
	return ""
}
