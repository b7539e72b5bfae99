/** Write payhub connectors in Java: declare a {@link Handler} and pass it to {@link Worker#run}. */
package payhub.connector;
