package dialect

import (
	"bytes"
	"encoding/json"
	"net/url"
	"regexp"
	"strings"
	"time"
)

// Response rewrites a response of the operations API for the classes of Payment Hub EE's callers. They read amounts and times as numbers,
// an error as JSON text, and a batch's file as the URL of its result. origin is the scheme and host of the API.
func Response(response any, origin string) (any, error) {
	text, err := json.Marshal(response)
	if err != nil {
		return nil, err
	}
	var tree any
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	err = decoder.Decode(&tree)
	rewrite(tree, origin)
	return tree, err
}

func rewrite(node any, origin string) {
	list, _ := node.([]any)
	for _, item := range list {
		rewrite(item, origin)
	}
	object, _ := node.(map[string]any)
	for name, value := range object {
		rewrite(value, origin)
		if object[name] = rewritten(name, value); object[name] == nil && name == "errorInformation" {
			delete(object, name)
		}
	}
	if subBatches, isBatch := object["subBatches"].([]any); isBatch {
		id, _ := object["batchId"].(string)
		object["file"] = origin + "/api/v1/batches/" + url.PathEscape(id) + "/result.csv"
		object["totalSubBatches"], object["subBatchSummaryList"], object["subBatchList"] = len(subBatches), subBatches, subBatches
	}
}

var (
	amountName = regexp.MustCompile(`^amount$|Amount$|^paye[er]Fee$`)
	decimal    = regexp.MustCompile(`^(0|[1-9]\d*)(\.\d+)?$`)
)

func rewritten(name string, value any) any {
	text, isText := value.(string)
	_, isObject := value.(map[string]any)
	switch {
	case name == "errorInformation" && isObject:
		return jsonText(value)
	case name == "startedAt" || name == "completedAt":
		if at, err := time.Parse(time.RFC3339, text); err == nil {
			return at.UnixMilli()
		}
	case !isText || !amountName.MatchString(name):
	case !decimal.MatchString(text):
		return nil
	case strings.Contains(text, "."): // Some classes have integers, and fail on 10.00.
		return json.Number(strings.TrimSuffix(strings.TrimRight(text, "0"), "."))
	default:
		return json.Number(text)
	}
	return value
}
