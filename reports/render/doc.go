// Package render formats simulation results for people and for programs. It reads only the result,
// so a report can be rendered again from the result's JSON, and the `report` command and the
// --report flag produce the same bytes. For that reason a result also holds the scenario details
// that a report shows (its text, its overrides and its scheduled faults), the histogram of every
// distribution, and time series on a common grid.
//
// A report starts with a short summary. The function summarizers (summary.go) lists the functions
// that contribute to the summary, and sectionBuilders (report.go) lists the sections below it. The
// root cause of the worst outcome is stored in the result. It comes from a single run, which the
// `run` and `merge` commands replay (reports/replay).
//
// A report is first built as a document of sections and then written as HTML or Markdown, so both
// formats have the same content. An HTML report is a single file without scripts. Its figures are
// SVG with CSS variables as colours, so that they follow the light or dark theme. Each text in a
// figure keeps the width that it was laid out for, whichever font the browser picks, and tooltips
// are the titles of transparent rectangles. Figures are 380 points wide: a phone shows one at full
// size, and a desktop shows two side by side. TestReportsRenderInBrowser (cmd/kafkasim) opens every
// kind of page in Chromium at widths of 400 and 1280 pixels.
package render
