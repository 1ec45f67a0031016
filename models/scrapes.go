package models

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// runAndAnnotateScrapes simulates one run and returns its Prometheus scrapes, annotated with
// whether a disk filled up, records were dropped or the cluster was overloaded.
func runAndAnnotateScrapes(ctx context.Context, r modelRunner, number int) (result.Replication, *scrape.Run, error) {
	out, run, err := r.RunWithScrapes(ctx, number)
	if err != nil {
		return out, run, err
	}
	for i := range out.Observations {
		switch o := &out.Observations[i]; {
		case !o.Observed:
		case o.Name == metricname.DiskFullAfter:
			run.DiskFullAt = max(time.Duration(o.Value*float64(time.Second)), 1)
		case o.Name == metricname.RecordsLostBuffer, o.Name == metricname.RecordsLostExpired:
			run.HasDroppedRecords = run.HasDroppedRecords || o.Value > 0
		}
	}
	run.HasOverloadedBroker = diag.Index(out.TypedWarnings, diag.BrokersOverloaded, diag.UnsimulatedOverload) >= 0 ||
		slices.ContainsFunc(run.Nodes, func(n scrape.Node) bool { return hasBusyThreads(&n, run.ScrapeCount) })
	return out, run, nil
}

// hasBusyThreads reports whether a broker's I/O or network threads had too little idle time twice
// in a row. It checks about 100 evenly spaced scrapes of the run.
func hasBusyThreads(n *scrape.Node, scrapes int) bool {
	const minIdleRatio = 0.3 // Kafka's "Monitoring" documentation recommends thread idle ratios above 0.3.
	const samples = 100
	wasBusy := false
	for k := 1; n.IsBroker && k < scrapes; k += 1 + scrapes/samples {
		isBusy := n.UpSeries.At(k) == 1 &&
			(n.RequestHandlerIdleFraction.At(k) < minIdleRatio || n.NetworkThreadIdleFraction.At(k) < minIdleRatio)
		if isBusy && wasBusy {
			return true
		}
		wasBusy = isBusy
	}
	return false
}
