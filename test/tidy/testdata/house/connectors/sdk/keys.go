package sdk

// OnceKey is an idempotency key.
type OnceKey struct{ API, Key string }

const apiDirect = "direct"

type order struct{ namespace string }

func keyIn(namespace string) OnceKey { return OnceKey{API: namespace, Key: "no namespace"} }

func returned() string {
	return "returned" // offends: namespaces
}

// Keys uses namespaces in each way that the rule follows.
func Keys(kind string) []OnceKey {
	o := order{"field"} // offends: namespaces
	keys := []OnceKey{
		{API: apiDirect},        // offends: namespaces
		keyIn("argument"),       // offends: namespaces
		keyIn("joined." + kind), // offends: namespaces
		keyIn("listed"),
		keyIn(o.namespace),
		keyIn(returned()),
	}
	for _, namespace := range []string{"ranged"} { // offends: namespaces
		keys[0].API = namespace
	}
	return keys
}
