// Package http is the connector for any REST service: one task sends one request, as its model says, with references to secrets,
// limits per target, and an outcome that is never guessed. Its job type and fields are those of Camunda's REST connector, so that
// its element templates work; "http.request" is the same under our own name.
//
// # Requests
//
// A context in body is sent as JSON, and ignoreNullValues leaves out its null fields at every depth. With the Content-Type
// application/x-www-form-urlencoded it is a form. With multipart/form-data it has one part for each field or list item, and a file is
// {name, fileName, contentType, content}, with its content in base64.
//
// A string is sent as it is, in the declared charset, and is labelled application/json unless a type is declared. Only a POST, PUT or
// PATCH has a body. Requests use HTTP/1.1, and have no default Accept. queryParameters are added to those of the URL. An empty bearer
// token raises an incident. connectors.http.hosts applies to an OAuth token endpoint too.
//
// # Responses
//
// A body that is a JSON object or array is parsed, whatever its Content-Type. Any other is a string, an empty one is null, and one over
// 16 MiB fails the job. Headers have the service's spelling, and Set-Cookie is a list. In errorExpression, error.code is the HTTP status,
// and error.variables.response is the response.
//
// # Differences from Camunda
//
// A test replays tasks that were recorded with Camunda's connector runtime 8.8.7. The requests and variables are the same, except for the
// order of fields, the spelling of escapes, and these cases:
//
//   - A 3xx. Camunda: completes the task. payhub: throws a BPMN error with the status as its code, so that a login page is never a
//     result.
//   - A 4xx. Camunda: fails the job. payhub: throws such an error too. A 408 or 425 counts as a 5xx, and a 429 waits without using a
//     retry.
//   - A 5xx or no response, after a request with an effect. Camunda: evaluates errorExpression, or sends again. payhub: treats the
//     outcome as unknown.
//   - storeResponse, or a document or intrinsic function in the body. Camunda: supports them. payhub: raises an incident, and lint warns.
//   - A list or context in a form, a context that is no file in a multipart body, a line break in a header. Camunda: sends something
//     else, or nothing. payhub: raises an incident.
//   - No URL, an unknown method. Camunda: raises an incident. payhub: throws InvalidInput.
//   - No method, HEAD, a stray %, or a blank with skipEncoding. Camunda: fails. payhub: sends the request. It never changes an escape, so
//     it needs no skipEncoding.
//   - Timeouts. Camunda: apply to connecting and to each read, and 0 is unlimited. payhub: one applies to the whole call. 0 is the
//     default, and more than 300 s is InvalidInput.
//   - A null header, query parameter or OAuth audience. Camunda: sends its name. payhub: omits it.
//   - An input that the task does not map, such as body. Camunda: uses a process variable of that name. payhub: ignores that variable.
//   - Further headers. payhub: sends traceparent, and Idempotency-Key with a request that has an effect.
//   - OAuth tokens. Camunda: fetches one for each task. payhub: keeps one until it expires.
//   - Numbers. Camunda: rounds them to floats. payhub: keeps every digit.
//   - A response with a declared charset or a byte order mark. Camunda: reads UTF-8. payhub: decodes it.
//   - Text after a response's first JSON value. Camunda: drops it. payhub: returns the whole body as a string.
//   - Response headers over HTTPS through a proxy. Camunda: have the service's spelling. payhub: have canonical names.
//   - response.body in the errorExpression of a task that maps its result. Camunda: is null. payhub: is the body.
//   - error.message and error.type. Camunda: the status line's text, and a Java class. payhub: a sentence, and the outcome.
//   - bpmnError with only a code. Camunda: is null. payhub: throws the error.
//   - jobError without retries. Camunda: raises an incident. payhub: uses up one retry.
//
// This package is not part of the supported API, and may change in any release.
package http
