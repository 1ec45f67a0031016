// Package render writes a result for people and for programs. It asks only the result: a report
// can be drawn again from its JSON, and `report` and --report give the same bytes. So a result
// also holds what a reader wants to know of the scenario (its text, what was overridden, the
// faults that have a time), the histogram of every distribution, and time lines on one grid.
//
// What happened comes first, in a few lines: openings (words.go) lists who has something to
// say, and sections (report.go) what stands below. How the worst came about is told of one run,
// which `run` and `merge` simulate once more (reports/replay), and is part of the result.
//
// A report is first a document of sections, which is then written as HTML or as Markdown: both
// say the same. A page is one file without a script. Its figures are SVG whose colours are CSS
// variables, so that they follow light and dark; each text has the width that it was laid out
// for, whatever font a browser takes; values are titles of transparent rectangles. Figures are
// 380 points wide: a telephone shows one as large as it is, a desktop two side by side.
// TestPagesInABrowser (cmd/kafkasim) shows every kind of page to chromium, 400 and 1280 wide.
package render
