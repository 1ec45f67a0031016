package audit

import "slices"

// WithPaths returns a copy of the report for printing. An audit names files relative to the repository's root. toPath
// converts such a name to the user's path, and inText converts all names in a message.
func (r *Report) WithPaths(toPath, inText func(string) string) *Report {
	convert := func(f *Finding) {
		f.nameInRepository = f.File
		f.File = toPath(f.File)
		f.AlsoChange = convertAll(f.AlsoChange, inText)
		for _, text := range []*string{&f.Title, &f.Evidence, &f.Fix, &f.Omission, &f.statement, &f.doubt} {
			*text = inText(*text)
		}
	}

	c := *r
	c.Summary = inText(r.Summary)
	for _, list := range []*[]string{&c.Undecided, &c.Assumptions, &c.Notes, &c.ActionNotes, &c.PatchAdvice} {
		*list = convertAll(*list, inText)
	}
	c.Findings = slices.Clone(r.Findings)
	for i := range c.Findings {
		convert(&c.Findings[i])
	}
	c.Accepted = slices.Clone(r.Accepted)
	for i := range c.Accepted {
		convert(&c.Accepted[i].Finding)
		c.Accepted[i].AcceptedAt = inText(c.Accepted[i].AcceptedAt)
	}
	c.Environments = convertAll(r.Environments, func(e Environment) Environment {
		e.Path = toPath(e.Path)
		e.Summary = inText(e.Summary)
		e.DevelopmentPaths = convertAll(e.DevelopmentPaths, toPath)
		return e
	})
	c.Unread = convertAll(r.Unread, func(u Unread) Unread {
		u.File = toPath(u.File)
		u.Reason = inText(u.Reason)
		return u
	})
	return &c
}

// convertAll returns a converted copy of a list. It keeps the difference between nil and empty, which JSON shows.
func convertAll[T any](all []T, convert func(T) T) []T {
	all = slices.Clone(all)
	for i := range all {
		all[i] = convert(all[i])
	}
	return all
}
