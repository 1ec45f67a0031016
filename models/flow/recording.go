package flow

import (
	"context"

	"github.com/kafkasim/kafkasim/models/flow/scraping"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
)

// A Recording holds the state of a run over time.
type Recording = scraping.Recording

// RecordScene is like Run, but also returns the run's state over time.
func (r *Runner) RecordScene(ctx context.Context, number int) (result.Replication, *Recording, error) {
	runner, s := *r, &scraping.SceneRecorder{}
	runner.scraper = &scraping.Scraper{SceneRecorder: s}
	out, err := runner.Run(ctx, number)
	if err != nil {
		return out, nil, err
	}
	return out, s.Finish(&out), nil
}

// RunWithScrapes is like Run but also returns the metrics that Prometheus would have scraped.
func (r *Runner) RunWithScrapes(ctx context.Context, number int) (result.Replication, *scrape.Run, error) {
	runner := *r
	runner.scraper = &scraping.Scraper{}
	out, err := runner.Run(ctx, number)
	return out, &runner.scraper.ScrapedMetrics, err
}
