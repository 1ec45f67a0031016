package main

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/browser"
)

// updatePictures takes a new screenshot for each picture images/NAME.png of a page whose commands wrote NAME.html to
// dir.
func (p docPage) updatePictures(t *testing.T, dir string) {
	t.Helper()
	for _, picture := range regexp.MustCompile(`\(images/([a-z-]+)\.png\)`).FindAllStringSubmatch(p.text, -1) {
		report := filepath.Join(dir, picture[1]+".html")
		if _, err := os.Stat(report); err != nil {
			continue
		}
		page := browser.New(t)
		page.Resize(1280, 1500) // the summary and the first charts
		page.Open("file://" + report)
		page.WaitFor("svg")
		page.SaveScreenshot(filepath.Join(repoRoot, "docs", "images", picture[1]+".png"))
	}
}
