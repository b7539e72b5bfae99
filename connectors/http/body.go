package http

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"mime"
	"mime/multipart"
	nethttp "net/http"
	"net/textproto"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/ianaindex"
)

// object is a decoded JSON object.
type object = map[string]any

// content returns a request's body as it is sent, and its Content-Type. declared is the type that the task's headers give, if any.
func content(in Request, declared string) (raw []byte, contentType string, err error) {
	raw = bytes.TrimSpace(in.Body)
	hasBody := slices.Contains([]string{nethttp.MethodPost, nethttp.MethodPut, nethttp.MethodPatch}, in.method())
	if len(raw) == 0 || string(raw) == "null" || !hasBody {
		return nil, declared, nil
	}
	var value any
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.UseNumber()
	if err := decoder.Decode(&value); err != nil {
		return nil, "", errors.New("body is not JSON")
	}
	if err := prepareValue(value, in.IgnoreNullValues); err != nil {
		return nil, "", err
	}
	mediaType, parameters, _ := mime.ParseMediaType(declared) // a type that cannot be parsed is sent as it is
	fields, isObject := value.(object)
	text, isText := value.(string)
	switch {
	case isObject && mediaType == "application/x-www-form-urlencoded":
		raw, err = formBody(fields)
		return raw, declared, err
	case isObject && mediaType == "multipart/form-data":
		return multipartBody(fields, declared, parameters["boundary"])
	case isText:
		raw = []byte(text)
	case in.IgnoreNullValues:
		raw, _ = json.Marshal(value) // it was JSON before
	}
	if charset := charsetOf(declared); charset != nil {
		if raw, err = charset.NewEncoder().Bytes(raw); err != nil {
			return nil, "", errors.New("body has a character that the charset of its Content-Type lacks")
		}
	}
	return raw, cmp.Or(declared, "application/json"), nil
}

// charsetOf returns the encoding that a Content-Type names; nil if it names none that is known.
func charsetOf(contentType string) encoding.Encoding {
	_, parameters, _ := mime.ParseMediaType(contentType)
	charset, _ := ianaindex.MIME.Encoding(parameters["charset"])
	return charset
}

// prepareValue removes null fields at every depth if asked to. It rejects the objects that Camunda's runtime would replace.
func prepareValue(value any, dropNulls bool) error {
	children, _ := value.([]any)
	if fields, isObject := value.(object); isObject {
		for _, marker := range []string{"camunda.document.type", "camunda.function.type"} {
			if _, found := fields[marker]; found {
				return fmt.Errorf("body has a %s, and payhub implements neither Camunda's documents nor its intrinsic functions", marker)
			}
		}
		maps.DeleteFunc(fields, func(_ string, field any) bool { return dropNulls && field == nil })
		children = slices.Collect(maps.Values(fields))
	}
	for _, child := range children {
		if err := prepareValue(child, dropNulls); err != nil {
			return err
		}
	}
	return nil
}

func formBody(fields object) ([]byte, error) {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		switch value := fields[name].(type) {
		case nil:
			pairs = append(pairs, url.QueryEscape(name))
		case object, []any:
			return nil, fmt.Errorf("body.%s is a list or a context, which a form cannot hold: convert it to a string", name)
		default:
			pairs = append(pairs, url.QueryEscape(name)+"="+url.QueryEscape(fmt.Sprint(value)))
		}
	}
	return []byte(strings.Join(pairs, "&")), nil
}

// multipartBody makes a part of each field, or of each item of a field that is a list.
func multipartBody(fields object, declared, boundary string) (raw []byte, contentType string, err error) {
	var body bytes.Buffer
	w := multipart.NewWriter(&body)
	contentType = w.FormDataContentType()
	if boundary != "" {
		contentType = declared
		if err := w.SetBoundary(boundary); err != nil {
			return nil, "", fmt.Errorf("the header Content-Type: %w", err)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		items, isList := fields[name].([]any)
		if !isList {
			items = []any{fields[name]}
		}
		for _, item := range items {
			if err := writePart(w, name, item); err != nil {
				return nil, "", fmt.Errorf("body.%s: %w", name, err)
			}
		}
	}
	err = w.Close()
	return body.Bytes(), contentType, err
}

func writePart(w *multipart.Writer, name string, value any) error {
	switch value.(type) {
	case nil:
		return nil
	case object, []any:
		return writeFile(w, value)
	}
	return w.WriteField(name, fmt.Sprint(value))
}

func writeFile(w *multipart.Writer, value any) error {
	var file struct {
		Name, FileName, ContentType string
		Content                     []byte
	}
	text, _ := json.Marshal(value) // it was JSON before
	err := json.Unmarshal(text, &file)
	if err != nil || file.Name == "" || file.Content == nil || strings.ContainsAny(file.ContentType, "\r\n") {
		return errors.New("a part must be a string, a number, a boolean, or a file with name, fileName, contentType and content in base64")
	}
	part, err := w.CreatePart(textproto.MIMEHeader{
		"Content-Disposition": {multipart.FileContentDisposition(file.Name, file.FileName)},
		"Content-Type":        {cmp.Or(file.ContentType, "application/octet-stream")},
	})
	if err == nil {
		_, err = part.Write(file.Content)
	}
	return err
}
