// Package render formats simulation results for people and for programs. It reads only the result,
// so a report can be rendered again from the result's JSON, and the `report` command and the
// --report flag produce the same bytes. For that reason a result also holds the scenario details
// that a report shows (its text, its overrides and its scheduled faults), the histogram of every
// distribution, and time series on a common grid.
//
// Every report is first built as a document (document.go): a verdict, key figures, a lead chart and
// sections of blocks. terminal.go, markdown.go and html.go write any document, and contain no
// knowledge of Kafka. A section's visibility selects the outputs that include it. Each command builds its
// own documents in its own package, from the blocks in document.go and with the functions in builder.go.
//
// The report of a result (report.go) is its summary, followed by sections that --full and the folds of a page show.
// Those add tables and charts, and continue the summary's lists, but do not word its facts again. The summary
// (summary.go) is the same in every output, and each of its lists has a fixed limit:
//
//   - The verdict (verdict.go) and the lead chart come from a ranked list of findings (findings.go).
//   - The tables of topics and groups (overview*.go) have the main figures.
//   - Each other finding gets a line.
//   - The objectives (objectives.go) precede the causes and their fixes (causes.go, fix.go), which the result stores.
//   - The notes (notes.go), the worst path of a pipeline and the warnings come last.
//
// waits.go shows where the time of a lag, stall or latency went, with the labels and colours of plot.StyleOfReason.
//
// An HTML report is a single file whose only script is the replay (package player). Its figures are
// SVG with CSS variables as colours, so that they follow the light or dark theme. Each text in a
// figure keeps the width that it was laid out for, whichever font the browser picks, and tooltips
// are the titles of transparent rectangles. Figures are 380 points wide: a phone shows one at full
// size, and a desktop shows two side by side. TestReportsRenderInBrowser (cmd/kafkasim) opens every
// kind of page in Chromium at widths of 400 and 1280 pixels.
//
// day.go has the first charts of runs of an hour or more, and lead_chart.go chooses that of shorter ones.
package render
