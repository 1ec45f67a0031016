package kafkasim

import (
	"os"
	"runtime/debug"
	"strings"
	"testing"
)

func TestVersionNamesTheTagOrCommit(t *testing.T) {
	t.Parallel()
	next := strings.TrimSpace(versionFile)
	for _, c := range []struct{ recorded, want string }{
		{"v1.2.0", "1.2.0"},
		{"v1.2.0-rc.1", "1.2.0-rc.1"},
		{"v1.2.0+dirty", "1.2.0-dirty"},
		{"v0.0.0-20261230164842-40f4ff0b1234", next + "-dev.g40f4ff0"},
		{"v0.1.1-0.20261230164842-40f4ff0b1234", next + "-dev.g40f4ff0"},
		{"v1.2.1-0.20261230164842-40f4ff0b1234+dirty", "1.2.1-dev.g40f4ff0.dirty"},
		{"v1.2.0-rc.1.0.20261230164842-40f4ff0b1234", "1.2.0-dev.g40f4ff0"},
		{"(devel)", next + "-dev"},
		{"", next + "-dev"},
	} {
		own := debug.Module{Path: modulePath, Version: c.recorded}
		other := debug.Module{Path: "example.com/shop", Version: "v9.0.0"}
		replaced := debug.Module{Path: modulePath, Version: "v8.0.0", Replace: &debug.Module{Version: c.recorded}}
		for role, info := range map[string]*debug.BuildInfo{
			"main module":         {Main: own, Deps: []*debug.Module{&other}},
			"dependency":          {Main: other, Deps: []*debug.Module{&own}},
			"replaced dependency": {Main: other, Deps: []*debug.Module{&replaced}},
		} {
			if got := versionOfBuild(info); got != c.want {
				t.Errorf("%q as the %s gives %q, want %q", c.recorded, role, got, c.want)
			}
		}
	}
}

func TestChangelogStartsWithThisVersion(t *testing.T) {
	t.Parallel()
	changelog, err := os.ReadFile("CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}

	_, sections, _ := strings.Cut(string(changelog), "\n## ")
	if want := strings.TrimSpace(versionFile); !strings.HasPrefix(sections, want) {
		t.Errorf("the first section of the changelog is %.20q, want %s", sections, want)
	}
}
