// Package auditpage writes the report of `kafkasim audit` as text, Markdown, HTML, SARIF and GitHub annotations.
package auditpage
