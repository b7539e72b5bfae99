/** The server behind both contracts. Adapters do not use it directly, and it may change. */
package payhub.adapter.server;
