package main

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
)

// redacted replaces etcd keys and possible credentials in a support bundle.
const redacted = "REDACTED"

var (
	// These fields are free-form, so a user may have put a credential there.
	freeFormFields = []string{"command", "args", "volumeAttributes", "options", "mountOptions", "parameters"}
	// By the name of the enclosing field.
	confidentialFields = map[string][]string{
		"env":         {"value"},
		"httpHeaders": {"value"},
		"keys":        {"key", "prefix", "range", "names"},
		"permissions": {"key", "prefix", "range"},
		"prefixes":    {"prefix"},
		"fullest":     {"prefix"},
	}
	// Other tools keep credentials, or whole copies of the object, in annotations.
	harmlessAnnotation = regexp.MustCompile(`^((helm\.)?quorate\.dev|meta\.helm\.sh|(pv|volume|storageclass)\.kubernetes\.io)/`)

	// Operator 0.4 quotes the values of spec.pod in the description of an update. They can contain any delimiter.
	changedPodField = regexp.MustCompile(`(It changes (?:.*?, )??pod\b\S* ).*`)

	// A request in the JSON or console log of Quorate or etcd. A truncated line has no closing quote.
	logField = regexp.MustCompile(`("(?:request|request content|key|range[-_]end|token|variable-value)": ?")(?:[^"\\\n]|\\.)*`)
	// A key can contain any delimiter, so the rest of the line goes too.
	keyInSentence = regexp.MustCompile(`(largest prefixes are |quota exceeded for prefix |range_begin:|\{key:|\bkey:\\*").*`)
	logSubject    = regexp.MustCompile(`"(?:cluster|object|backup|restore|task)": ?"([a-z0-9-]+)/`)
	urlUser       = regexp.MustCompile(`(://)[^/\s"]+@`)
	urlQuery      = regexp.MustCompile(`(https?://[^\s"?]+\?)[^\s"\\]+`)
)

// redactText redacts a log, an event or a status message.
func redactText(text string) string {
	for _, pattern := range []*regexp.Regexp{logField, keyInSentence, changedPodField, urlQuery} {
		text = pattern.ReplaceAllString(text, "${1}"+redacted)
	}
	return urlUser.ReplaceAllString(text, "${1}"+redacted+"@")
}

// withoutOtherNamespaces drops the lines of the operator's log that are about another namespace's object.
func withoutOtherNamespaces(log []byte, namespace string) []byte {
	var kept []byte
	for line := range bytes.Lines(log) {
		if subject := logSubject.FindSubmatch(line); subject == nil || string(subject[1]) == namespace {
			kept = append(kept, line...)
		}
	}
	return kept
}

// redactValue redacts decoded JSON, in place where it can. field is the name under which the value stands.
func redactValue(field string, value any) any {
	switch value := value.(type) {
	case string:
		if field == "servedSpec" {
			return redactRecord(value)
		}
		return redactText(value)
	case []any:
		for i, item := range value {
			value[i] = redactValue(field, item)
		}
	case map[string]any:
		isServer := field == "containers" && value["name"] == serverContainer // the operator writes its arguments
		for name, inner := range value {
			switch {
			case field == "annotations":
				value[name] = redactAnnotation(name, inner)
			case slices.Contains(confidentialFields[field], name), slices.Contains(freeFormFields, name) && !isServer:
				value[name] = redacted
			default:
				value[name] = redactValue(name, inner)
			}
		}
	}
	return value
}

// redactAnnotation also looks into the copies of specs and statuses that the operator records as JSON.
func redactAnnotation(name string, value any) string {
	text, _ := value.(string)
	if name == queryAnnotation || !harmlessAnnotation.MatchString(name) {
		return redacted
	}
	if !strings.HasPrefix(text, "{") && !strings.HasPrefix(text, "[") {
		return redactText(text)
	}
	return redactRecord(text)
}

// redactRecord redacts a string that contains JSON.
func redactRecord(text string) string {
	var record any
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber() // member IDs have 64 bits
	if decoder.Decode(&record) != nil {
		return redacted
	}
	encoded, _ := json.Marshal(redactValue("", record))
	return string(encoded)
}
