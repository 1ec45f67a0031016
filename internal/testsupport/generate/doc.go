// Package generate writes scenarios that combine the features and faults of the scenario language,
// for tests. features.yaml lists the features; the values of enums and the alternative names of
// keys come from the JSON schema. TestEveryKeyAndEnumValueIsGenerated fails when the schema gains a
// key or a value that no valid generated scenario contains.
package generate
