// Package dependency finds the Kafka client libraries that a folder's application uses, and their
// versions, in the files of its package manager. formats.go has the syntax of each file, and
// packages.go has the packages that contain a client.
package dependency

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// A Client is a Kafka client library that an application depends on.
type Client struct {
	Library kafkaconfig.ClientLibrary
	Package string // the declared package, which may be a binding or a framework
	// Location is the line that declares the package.
	configfile.Location
	Versions        Range               // the versions of Library that the files allow
	VersionSource   configfile.Location // the line that determines Versions, which may be in a lock file
	IsBundled       bool                // VersionSource has a framework's version
	HasSeveralFiles bool                // other manifests in the folder declare it too, perhaps for other programs
	// Doubt says why the application may not use the library itself; "" if it does.
	Doubt string

	framework framework
}

// A framework is a declared package that changes the library's defaults.
type framework struct{ name, defaults string }

// Version returns the version whose defaults apply, or the zero value for the newest release. Of
// several allowed versions, a package manager installs the newest. isGuess reports that an older one
// has other defaults.
func (c *Client) Version() (v kafkaconfig.LibraryVersion, isGuess bool) {
	if c.Library == kafkaconfig.Java && c.Versions == (Range{}) { // A parent outside the files pins it.
		return v, false
	}
	releases := c.Library.ReleasesWithNewDefaults()
	// The defaults of librdkafka last changed in 2021, so an open range does not suggest the earlier ones.
	if c.Library == kafkaconfig.Librdkafka && !c.Versions.IsBefore(releases[len(releases)-1]) {
		return v, false
	}
	v = c.Versions.Min
	for _, release := range releases {
		if release != c.Versions.Min && c.Versions.contains(release) {
			v = release
			isGuess = true
		}
	}
	if v == (kafkaconfig.LibraryVersion{}) {
		v = previous(c.Versions.Below)
	}
	return v, isGuess
}

// DefaultAcks returns the acks of a producer that does not set them.
func (c *Client) DefaultAcks() kafkaconfig.Acks {
	version, _ := c.Version()
	settings := c.Library.WithVersionDefaults(kafkaconfig.ProducerScope, version,
		c.FrameworkDefaults(kafkaconfig.ProducerScope))
	config, _ := kafkaconfig.DecodeProducerConfig(c.Library, settings, nil) // Defaults do not conflict.
	return config.Acks
}

// AsImported returns the client for source code that imports the library. The code shows that the library is used,
// and whether a framework changes its defaults.
func (c *Client) AsImported() Client {
	imported := *c
	imported.Doubt = ""
	imported.framework = framework{}
	return imported
}

// HasFramework reports whether a declared package changes the library's defaults.
func (c *Client) HasFramework() bool { return c.framework.name != "" }

// FrameworkDefaults returns the settings that a framework gives the library's producers or consumers.
func (c *Client) FrameworkDefaults(scope kafkaconfig.SettingScope) (settings []kafkaconfig.Setting) {
	for pair := range strings.FieldsSeq(c.framework.defaults) {
		name, value, _ := strings.Cut(pair, "=")
		if scope.DefinesSetting(name) || c.Library.Catalog(scope, kafkaconfig.LibraryVersion{}).IsModelled(name) {
			settings = append(settings, kafkaconfig.Setting{Name: name, Value: value, DefaultSource: c.framework.name})
		}
	}
	return settings
}

// A Finder reads the dependency files of a repository. It reads each file at most once.
type Finder struct {
	Cache *Cache // may be nil

	read          func(name string) string
	namesByFolder map[string][]string
	projects      map[string]*project
}

// NewFinder returns a Finder. read returns the text of a file, or "" if it does not exist. names lists
// the files if they are known. Without it, only files with the usual names are found.
func NewFinder(names []string, read func(name string) string) *Finder {
	f := &Finder{read: read, namesByFolder: map[string][]string{}, projects: map[string]*project{}}
	for _, name := range names {
		f.namesByFolder[path.Dir(name)] = append(f.namesByFolder[path.Dir(name)], path.Base(name))
	}
	return f
}

// ClientsOf returns the clients of the application that a folder belongs to, and the application's
// root: the nearest folder at or above it that has a manifest, such as go.mod. root is "" if there is none.
func (f *Finder) ClientsOf(folder string) (clients []Client, root string) {
	folders := withParents(folder)
	i := slices.IndexFunc(folders, func(folder string) bool { return f.project(folder).hasManifest })
	if i < 0 {
		return nil, ""
	}
	p := f.project(folders[i])
	if !p.isResolved {
		p.clients = f.resolve(folders[i:])
		p.isResolved = true
	}
	return slices.Clone(p.clients), folders[i]
}

// resolve returns the clients of the application whose root is the first folder.
func (f *Finder) resolve(folders []string) (clients []Client) {
	declared := slices.Clone(f.project(folders[0]).entries(manifest))
	declared = slices.DeleteFunc(declared, func(e entry) bool { return e.pkg.onlySetsVersion })
	if slices.ContainsFunc(declared, func(e entry) bool { return !e.isIndirect }) {
		declared = slices.DeleteFunc(declared, func(e entry) bool { return e.isIndirect })
	}
	slices.SortStableFunc(declared, func(a, b entry) int {
		return cmp.Or(cmp.Compare(a.pkg.ecosystem, b.pkg.ecosystem), cmp.Compare(a.pkg.rank, b.pkg.rank))
	})
	for _, e := range declared {
		k := slices.IndexFunc(clients, func(c Client) bool { return c.Library == e.pkg.library })
		if k < 0 {
			k = len(clients)
			clients = append(clients, f.newClient(&e, folders))
		}
		clients[k].HasSeveralFiles = clients[k].HasSeveralFiles || e.at.File != clients[k].File
		if e.pkg.defaults != "" {
			clients[k].framework = framework{e.pkg.name, e.pkg.defaults}
		}
	}
	return clients
}

// ClientsOfSettings returns the clients of the application that a settings file configures. A
// .properties file further down in a project of another language usually belongs to one of Kafka's tools.
func (f *Finder) ClientsOfSettings(file string) []Client {
	clients, root := f.ClientsOf(path.Dir(file))
	if path.Ext(file) == ".properties" && root != configfile.ApplicationDir(file) && root != path.Dir(file) {
		return slices.DeleteFunc(clients, func(c Client) bool { return c.Library != kafkaconfig.Java })
	}
	return clients
}

// withParents returns a folder and those above it, as far as its path names them.
func withParents(folder string) []string {
	folders := []string{path.Clean(folder)}
	for last := folders[0]; last != "." && last != "/"; last = path.Dir(last) {
		folders = append(folders, path.Dir(last))
	}
	return folders
}

// newClient resolves the version of a declared package. folders starts with the application's root.
func (f *Finder) newClient(declared *entry, folders []string) Client {
	c := Client{
		Library: declared.pkg.library, Package: declared.pkg.name, Location: declared.at, VersionSource: declared.at,
	}
	if declared.isIndirect {
		c.Doubt = path.Base(declared.at.File) + " lists " + c.Package + " only as an indirect dependency"
	}
	c.Versions = declared.pkg.libraryVersions(Range{})
	for _, p := range packagesOf(declared.pkg.ecosystem) {
		if p.library != c.Library || (p.name != c.Package && !p.setsVersion && !p.onlySetsVersion) {
			continue
		}
		allowed, at := f.findVersions(p.name, declared.pkg.ecosystem, folders)
		if p.libraryVersions(allowed) != (Range{}) && at.File != "" {
			c.Versions = p.libraryVersions(allowed)
			c.VersionSource = at
			c.IsBundled = p.toLibrary != nil
			break
		}
	}
	return c
}

// findVersions returns the versions of a package that an application may get, and the line that
// determines them. A lock file wins. One in a parent folder belongs to a workspace, in which other
// applications may need other versions, so it counts only if the manifest allows its version.
func (f *Finder) findVersions(name string, system ecosystem, folders []string) (allowed Range, at configfile.Location) {
	for i, folder := range folders {
		if at.File != "" || (i > 0 && system != jvm) { // Only Maven and Gradle modules inherit versions.
			break
		}
		for _, v := range f.versionsIn(name, folder, manifest, folders) {
			if at.File == "" || v.allowed.IsExact() {
				allowed = v.allowed
				at = v.at
			}
		}
	}
	for i, folder := range folders {
		locked := f.versionsIn(name, folder, lock, folders)
		k := slices.IndexFunc(locked, func(v statedVersion) bool { return allowed.contains(v.allowed.Min) })
		if k >= 0 {
			return locked[k].allowed, locked[k].at
		}
		if i == 0 && len(locked) > 0 {
			return locked[0].allowed, locked[0].at
		}
	}
	return allowed, at
}

// A statedVersion is the versions that one line of a dependency file allows.
type statedVersion struct {
	allowed Range
	at      configfile.Location
}

// versionsIn returns the versions that one kind of file in a folder states for a package.
func (f *Finder) versionsIn(name, folder string, kind fileKind, folders []string) (stated []statedVersion) {
	for _, e := range f.project(folder).entries(kind) {
		if e.pkg.name != name {
			continue
		}
		if r := ParseRange(f.expand(e.requirement, folders)); r != (Range{}) {
			stated = append(stated, statedVersion{r, e.at})
		}
	}
	return stated
}

// expand returns the value of a requirement that names a variable, such as ${kafka.version}. It
// returns any other requirement unchanged.
func (f *Finder) expand(requirement string, folders []string) string {
	name := strings.Trim(requirement, "${}() ")
	if name == "" || !isLetter(name[0]) || (name[0] == 'v' && strings.IndexAny(name, "0123456789") == 1) {
		return requirement
	}
	for _, folder := range folders {
		for _, file := range f.project(folder).files {
			if value := file.variable(name); value != "" {
				return value
			}
		}
	}
	return ""
}

func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }

// A project holds the dependency files of one folder.
type project struct {
	files       []*file
	hasManifest bool
	clients     []Client
	isResolved  bool
}

func (f *Finder) project(folder string) *project {
	if p := f.projects[folder]; p != nil {
		return p
	}
	p := &project{}
	f.projects[folder] = p
	texts := map[string]string{}
	for _, form := range formats {
		for _, name := range form.namesIn(path.Base(folder), f.namesByFolder[folder]) {
			if _, isRead := texts[name]; !isRead {
				texts[name] = f.read(path.Join(folder, name))
			}
			if texts[name] != "" {
				p.files = append(p.files, &file{
					format: form, name: path.Join(folder, name), text: texts[name], cache: f.Cache,
				})
				p.hasManifest = p.hasManifest || form.kind == manifest
			}
		}
	}
	return p
}

// entries returns the entries in the project's files of one kind.
func (p *project) entries(kind fileKind) (all []entry) {
	for _, f := range p.files {
		if f.kind == kind {
			all = append(all, f.entries()...)
		}
	}
	return all
}
