// Package counter is a test job in Python with state, the checker of its output, and the PyFlink that runs it.
package counter
