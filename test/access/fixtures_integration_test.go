//go:build integration || slow

package access

import (
	"encoding/json"
	"net/http"
	"strings"
)

// openAPI is a decoded OpenAPI file.
type openAPI map[string]any

// at returns the object at a path below another, and follows references.
func (file openAPI) at(object map[string]any, path ...string) map[string]any {
	if reference, ok := object["$ref"].(string); ok {
		return file.at(file.at(file, strings.Split(reference, "/")[1:]...), path...)
	}
	if len(path) == 0 {
		return object
	}
	member, _ := object[path[0]].(map[string]any)
	return file.at(member, path[1:]...)
}

// eachDocumentedRequest visits the schema of every POST in the hub's OpenAPI files, with requestFor its route.
func (h *hub) eachDocumentedRequest(visit func(request string, file openAPI, schema map[string]any)) {
	for _, prefix := range []string{"", "/v1", "/api/v1"} {
		var file openAPI
		h.must(json.Unmarshal([]byte(h.want(http.StatusOK, h.as("viewer", "GET "+prefix+"/openapi.json", "")).body), &file))
		for path := range file.at(file, "paths") {
			schema := file.at(file, "paths", path, "post", "requestBody", "content", "application/json", "schema")
			visit(requestFor(prefix+strings.TrimPrefix(path, prefix)), file, schema)
		}
	}
}
