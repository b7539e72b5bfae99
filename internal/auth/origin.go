package auth

import "context"

type originKey struct{}

// WithOperator returns a context for work that an operator has ordered, and that runs outside the operator's request.
func WithOperator(ctx context.Context, name string) context.Context {
	return context.WithValue(ctx, originKey{}, "operator:"+name)
}

// Origin names the caller that has ordered the work of a context, such as key:payroll. It is "anonymous" without authentication.
func Origin(ctx context.Context) string {
	if origin, ok := ctx.Value(originKey{}).(string); ok {
		return origin
	}
	if a, ok := FromContext(ctx); ok {
		return a.Origin()
	}
	return "anonymous"
}

// Origin returns the [Origin] of the subject's requests.
func (s *Subject) Origin() string {
	if s.Via == "key" { // its name has the prefix
		return s.Name
	}
	return s.Via + ":" + s.Name
}

// KeyOrigin returns the [Origin] of the requests that were made with the API keys of a name.
func KeyOrigin(name string) string { return KeyPrefix + name }

// KeyPrefix begins the name of every subject that is an API key.
const KeyPrefix = "key:"
