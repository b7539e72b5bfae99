// Package camunda runs Camunda's Java client, Camunda Process Test and Camunda's Python client against payhub dev. The tests themselves
// are the JUnit classes in testdata, and python/walk.py. They need a JDK, Maven, and Python with venv.
package camunda
